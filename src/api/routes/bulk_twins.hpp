// The field whole_host of POST /bulk, which adds the twins of the selected hosts to the selection.
// This code does no I/O.
#pragma once

#include <set>
#include <vector>

#include "api/core/refusable.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// Returns the other addresses of these hosts, and warns of namesakes that are different hosts.
// Fails if a host is ambiguous.
Refusable<std::set<ipam::AllocationId>> twins_of_selection(
    const ipam::StateMachine& state, const std::set<ipam::AllocationId>& selected,
    std::vector<ipam::Warning>& warnings);

// Removes the metadata that describes one address from the edit of a twin.
void keep_values_of_address(ipam::UpdateAllocation& edit, const ipam::Allocation& twin);

}  // namespace api
