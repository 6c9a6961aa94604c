// Builds the command with which releases up to 1.9.0 saved the provisional records of 1.0.0.
#pragma once

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/state_machine.hpp"

namespace unit {

// The batch has the records with the lowest ids.
inline ipam::SaveRecords next_unsaved_records(const ipam::StateMachine& state) {
  const ipam::Catalog& catalog = state.catalog();
  ipam::SaveRecords batch;
  const auto has_room = [&batch] {
    return batch.labels.size() + batch.vlans.size() < ipam::SaveRecords::batch_max;
  };
  catalog.labels().visit(ipam::LabelId(state.counters().next_label), [&](const ipam::Label& label) {
    batch.labels.push_back({label.kind, label.name});
    return has_room();
  });
  for (auto it = catalog.vlans().lower_bound(ipam::VlanId(state.counters().next_vlan));
       it != catalog.vlans().end() && has_room(); ++it)
    batch.vlans.push_back({it->second.group, it->second.vid});
  return batch;
}

}  // namespace unit
