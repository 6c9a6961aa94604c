// Lists the VRFs or the networks of one revision in id order. This code does no I/O.
#pragma once

#include "api/filter/filter.hpp"
#include "api/query/pages.hpp"

namespace api {

Body vrf_list(const Call& call, const PageRequest& page, std::optional<Moment> moment);

// What a list of networks adds to each row from the current state.
struct NetworkDetails {
  bool has_stats = false;
  std::size_t free_blocks_max = 0;  // It applies to each network that has children.
};
// The list is refused if a `vrf` parameter names a VRF that does not exist.
Body network_list(const Call& call, const Filter& filter, NetworkDetails details,
                  const PageRequest& page, std::optional<Moment> moment);

// Reads the parameter `stats`. Statistics are always current, so it is refused together with `at`.
Refusable<bool> read_has_stats(const Query& query);
// Reads the parameters `stats` and `free_blocks`.
Refusable<NetworkDetails> read_network_details(const Query& query);

}  // namespace api
