// Counts how each part of a network is used, for the address map. The cost is the same for a /24
// and a /8. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/index/address_plan.hpp"

namespace ipam {

// The address counts of one part of a network. The addresses that are not counted here are free or
// outside the UsableRange.
struct PartUse {
  U128 allocated = 0;
  // The number of addresses in child networks.
  U128 delegated = 0;
  // The number of gateway, reserved, quarantined and vacated addresses.
  U128 kept_back = 0;
  // The number of free addresses at which a host was recently seen.
  U128 observed = 0;

  friend bool operator==(const PartUse&, const PartUse&) = default;
};

// Divides [first, last] into parts of `size` addresses and counts how each part is used. The last
// part may be shorter. The cost is O(parts * log n + children and quarantines in the range).
// REQUIRES: the range is inside the network.
std::vector<PartUse> uses_of_parts(const AddressPlan& plan, const NetworkState& network, U128 first,
                                   U128 last, U128 size);

// Returns one letter for each address of [first, last]: '.' free, 'a' allocated, 'd' in a child
// network, 'g' gateway, 'r' reserved, 'q' in quarantine, 'v' vacated, '-' unusable.
// REQUIRES: the range is inside the network.
std::string states_of_addresses(const AddressPlan& plan, const NetworkState& network, U128 first,
                                U128 last);

}  // namespace ipam
