#include "api/import/netbox_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "api/import/import_rows.hpp"
#include "ipam/model/addresses/nat.hpp"

namespace api {

void withhold_netbox_ids(ImportPlan& plan, const Caller& caller) {
  if (caller.may_change_catalog()) return;  // All VRFs share the counters.
  bool has_ids = false;
  for (transfer::Row& row : plan.rows) {
    row.hints.is_only_prefix = false;
    if (std::exchange(row.netbox_id, std::nullopt)) has_ids = true;
  }
  if (has_ids)
    plan.warnings.push_back({0, "NetBox's IDs are not kept, so they may name other objects here. "
                                "Keeping them requires the role editor for the whole address "
                                "plan"});
}

void withhold_nat_rules(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  std::uint64_t count = 0;
  for (transfer::Row& row : plan.rows) {
    auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
    if (host == nullptr ||
        !(row.hints.derives("metadata.nat") || row.hints.derives("metadata.nat.netbox")))
      continue;
    const ipam::Vrf* const vrf = state.vrf(import_vrf_of(host->vrf));
    const auto held = vrf != nullptr && caller.may_see(vrf->id)
                          ? state.allocation_of(host->first, vrf->id)
                          : std::nullopt;
    if (!held) continue;
    const ipam::Metadata& stored = ipam::metadata_of(*held);
    if (!std::ranges::includes(ipam::nat_of(stored).entries, ipam::nat_of(host->metadata).entries))
      ++count;
    std::erase_if(host->metadata, [](const auto& entry) { return ipam::is_nat_key(entry.first); });
    for (const auto& entry : stored)
      if (ipam::is_nat_key(entry.first)) host->metadata.insert(entry);
  }
  if (count > 0) plan.ignored.push_back({"NAT rules of hosts that already exist", count});
}

void warn_of_shared_aggregates(ImportPlan& plan, const ipam::StateMachine& state,
                               const Caller& caller) {
  std::set<ipam::Prefix> reported;
  const auto warn = [&](const transfer::Row& row, const ipam::Prefix& aggregate,
                        const ipam::Prefix& used, const std::string& vrf) {
    const ipam::Reservation* const range = caller.may_see(ipam::vrf_default)
                                               ? state.reservation_of(used.base)
                                               : nullptr;
    const bool is_protected = (range != nullptr && used.last() <= range->last) ||
                              row.hints.has_compared_vrfs;
    if (is_protected || !reported.insert(aggregate).second) return;
    plan.warnings.push_back(
        {row.position,
         fmt::format("the aggregate {} contains {} of the VRF {}, but ipam does not count other "
                     "VRFs when it creates subnets. Reserve the space that they use in the "
                     "aggregate",
                     ipam::to_string(aggregate), ipam::to_string(used), vrf),
         row.source});
  };
  // NetBox does not let aggregates overlap. One that is also a prefix is recognized by its RIR.
  std::map<ipam::Prefix, const transfer::Row*> aggregates;
  for (const transfer::Row& row : plan.rows)
    if (const auto* network = std::get_if<transfer::NetworkRow>(&row.object))
      if (row.netbox_id && network->vrf.empty() &&
          (row.netbox_id->is_aggregate || network->metadata.contains("rir")))
        aggregates.emplace(network->prefix, &row);
  const auto check = [&](const ipam::Prefix& used, const std::string& vrf) {
    const auto above = aggregates.upper_bound(used);
    if (above == aggregates.begin()) return;
    const auto& [aggregate, row] = *std::prev(above);
    if (aggregate.contains(used)) warn(*row, aggregate, used, vrf);
  };
  for (const transfer::Row& row : plan.rows) {
    const auto* const used = std::get_if<transfer::NetworkRow>(&row.object);
    if (used == nullptr || !row.netbox_id || used->vrf.empty()) continue;
    check(used->prefix, used->vrf);
    if (!caller.may_see(ipam::vrf_default)) continue;
    state.for_each_network_containing(
        ipam::vrf_default, used->prefix, [&](const ipam::Network& around) {
          if (ipam::metadata_of(around).contains("rir"))
            warn(row, around.prefix, used->prefix, used->vrf);
        });
  }
  if (aggregates.empty()) return;
  state.for_each_network([&](const ipam::Network& used) {
    if (used.vrf != ipam::vrf_default && caller.may_see(used.vrf))
      check(used.prefix, state.vrf(used.vrf)->name);
  });
}

}  // namespace api
