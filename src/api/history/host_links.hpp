// A move or an undo gives a host a new allocation, and only the audit log links it to the old one.
// A host is all allocations that such links connect. The links can fork, because the undo of a move
// restores an allocation that already has a successor. This code does no I/O.
#pragma once

#include <set>
#include <vector>

#include "api/core/steps/steps.hpp"
#include "api/history/history_filter.hpp"

namespace api {

// Each allocation of a host costs a query for each page of its history.
inline constexpr std::size_t host_allocations_max = 250;

// Sets the predecessors and successors, except those in VRFs that the caller may not read.
// REQUIRES: there are at most list_objects_max entries.
Task<> read_links(Steps& steps, const Caller& caller, const std::vector<HistoryEntry*>& entries);

// Returns the allocations of the host, or the host_allocations_max nearest ones. It follows no link
// if the caller may not read `start`.
Task<std::set<ipam::AllocationId>> allocations_of_host(Steps& steps, const Caller& caller,
                                                       ipam::AllocationId start);

}  // namespace api
