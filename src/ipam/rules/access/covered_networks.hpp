// Lets a search in address order skip the networks that no grant of the caller can cover. This code
// does no I/O.
#pragma once

#include <optional>

#include "ipam/index/lookups/network_order.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the next position in the search order (NetworkRank) at which the caller may have the
// role. The search can skip all networks of this VRF between `network` and that position. Returns
// nullopt if the caller lacks the role in all later networks of the VRF.
// REQUIRES: the caller has grants, and lacks the role in `network`.
std::optional<NetworkRank> next_covered_rank(Decision& decision, Role role, const Network& network);

}  // namespace ipam
