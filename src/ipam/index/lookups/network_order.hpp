// Defines the order in which a request with a `where` filter tries the matching networks. IPv4
// comes before IPv6, and networks are then ordered by address, prefix length and VRF. This code
// does no I/O.
#pragma once

#include <utility>

#include "ipam/model/model.hpp"

namespace ipam {

using NetworkRank = std::pair<Prefix, VrfId>;

inline NetworkRank rank_of(const Network& network) { return {network.prefix, network.vrf}; }

// Compares by NetworkRank. Each argument is either a rank or a pointer to an object with a
// `network` member.
struct ByNetworkRank {
  using is_transparent = void;

  static NetworkRank rank(const NetworkRank& given) { return given; }
  static NetworkRank rank(const auto* state) { return rank_of(state->network); }
  bool operator()(const auto& one, const auto& other) const { return rank(one) < rank(other); }
};

}  // namespace ipam
