// Counts how each part of a network is used, for the address map. The cost is the same for a /24
// and a /8. Pure.
#pragma once

#include <string>
#include <vector>

#include "ipam/index/address_plan.hpp"

namespace ipam {

// So many addresses of a part. The others are free, or never handed out (UsableRange).
struct PartUse {
  U128 allocated = 0;
  U128 delegated = 0;  // in child networks
  U128 kept_back = 0;  // the gateway, reserved or in quarantine: nobody has them

  friend bool operator==(const PartUse&, const PartUse&) = default;
};

// Of the parts of `size` addresses each that [first, last] has, the last one being what remains.
// O(parts * log n + children and quarantines there). REQUIRES: the network has all of them.
std::vector<PartUse> uses_of_parts(const AddressPlan& plan, const NetworkState& network, U128 first,
                                   U128 last, U128 size);

// A letter for each address of [first, last]: '.' free, 'a' allocated, 'd' in a child network,
// 'g' gateway, 'r' reserved, 'q' in quarantine, '-' never handed out. REQUIRES: as above.
std::string states_of_addresses(const AddressPlan& plan, const NetworkState& network, U128 first,
                                U128 last);

}  // namespace ipam
