// Lists the allocations of one revision for GET /allocations. Active allocations come from memory,
// and those that have ended or have since changed come from state.db. This code does no I/O.
#pragma once

#include "api/filter/filter.hpp"
#include "api/query/pages.hpp"

namespace api {

// `from` is the lowest address of the list, and `has_ended` includes inactive allocations.
// `expands` adds the networks as they were at `moment`, or else as they are now (expansion.hpp).
// A VRF-limited caller gets only the allocations of the networks that are now in its VRFs.
Body allocation_list(const Call& call, const Filter& filter, std::optional<ipam::Address> from,
                     bool has_ended, const PageRequest& page, std::optional<Moment> moment,
                     bool expands);

}  // namespace api
