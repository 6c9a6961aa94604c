// Lists the VRFs or the networks of one revision in id order. This code does no I/O.
#pragma once

#include "api/filter/filter.hpp"
#include "api/query/pages.hpp"

namespace api {

Body vrf_list(const Call& call, const PageRequest& page, std::optional<Moment> moment);
// The list is refused if a `vrf` parameter names a VRF that does not exist.
Body network_list(const Call& call, const Filter& filter, bool has_stats, const PageRequest& page,
                  std::optional<Moment> moment);

// Reads the parameter `stats`. Statistics are always current, so it is refused together with `at`.
Refusable<bool> read_has_stats(const Query& query);

}  // namespace api
