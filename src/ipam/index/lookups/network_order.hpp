// The order in which `where` considers networks: IPv4 before IPv6, then by address, prefix length
// and VRF. This code does no I/O.
#pragma once

#include <utility>

#include "ipam/model/model.hpp"

namespace ipam {

using NetworkRank = std::pair<Prefix, VrfId>;

inline NetworkRank rank_of(const Network& network) { return {network.prefix, network.vrf}; }

// Compares ranks, and pointers to objects that have the member `network`.
struct ByNetworkRank {
  using is_transparent = void;

  static NetworkRank rank(const NetworkRank& given) { return given; }
  static NetworkRank rank(const auto* state) { return rank_of(state->network); }
  bool operator()(const auto& one, const auto& other) const { return rank(one) < rank(other); }
};

}  // namespace ipam
