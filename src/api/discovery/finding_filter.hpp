// Applies a filter to an observed address. This code does no I/O.
#pragma once

#include "api/filter/filter.hpp"
#include "api/filter/finding.hpp"

namespace api {

// A filter treats an unallocated host like an allocation that has only an address.
inline bool admits_finding(const Filter& filter, const ipam::StateMachine& state,
                           const ipam::Network& network, const Finding& finding,
                           FindingStatus status) {
  const auto held = finding.allocation_id ? state.allocation(*finding.allocation_id) : std::nullopt;
  ipam::Allocation host = held.value_or(ipam::Allocation());
  host.network_id = network.id;
  host.first = host.last = finding.address;
  return filter.admits(Subject{.object = &host,
                               .network = &network,
                               .finding = &finding,
                               .finding_status = to_string(status)});
}

}  // namespace api
