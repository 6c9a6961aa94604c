// Lets a search in address order skip the networks that no grant of the caller can cover. Pure.
#pragma once

#include <optional>

#include "ipam/index/lookups/network_order.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns a rank after this network such that the caller lacks the role in all networks of the same
// VRF between the two. Returns nullopt if it lacks the role in all later ones.
// REQUIRES: the caller has grants, and lacks the role in this network.
std::optional<NetworkRank> next_covered_rank(Decision& decision, Role role, const Network& network);

}  // namespace ipam
