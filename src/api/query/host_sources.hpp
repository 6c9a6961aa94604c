// Translates a filter into what state.db can look up, for reads of ended allocations and of earlier
// revisions. The caller still checks each allocation against the filter. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"

namespace api {

// Returns a source for each condition that an index can serve, with the most promising one first.
// They stay valid for the revision `at` while others write. REQUIRES: the filter is resolved.
Task<std::vector<ipam::HostSource>> host_sources(Steps& steps, const Filter& filter,
                                                 const Caller& caller, ipam::Revision at);

// Returns how many allocations were active at `at` and match, or nullopt if only a walk can tell.
// It counts only in the networks that the caller may see now. REQUIRES: the filter is resolved.
Task<std::optional<std::uint64_t>> count_hosts_at(Steps& steps, const Filter& filter,
                                                  const Caller& caller, ipam::Revision at);

}  // namespace api
