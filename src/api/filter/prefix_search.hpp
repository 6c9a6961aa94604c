// Uses the prefix trees to find the networks that match a filter with `cidr`, `contains` or
// `within`. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"

namespace api {

// Returns the networks that may match and that the caller may see, sorted by id. Returns nullopt if
// the trees cannot narrow the search to `visits_max` networks. REQUIRES: the filter is resolved.
std::optional<std::vector<const ipam::Network*>> find_by_prefix(const ipam::StateMachine& plan,
                                                                const Filter& filter,
                                                                const Caller& caller,
                                                                std::size_t visits_max);

}  // namespace api
