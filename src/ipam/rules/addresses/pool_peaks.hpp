// Keeps the peaks of DHCP pools that a write moves to another network. A peak counts all pools of a
// network together, so it cannot be divided or added to another one. This code does no I/O.
#pragma once

#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

class PoolPeaks {
 public:
  // Call this before a pool leaves the network.
  void note(const AddressPlan& plan, const NetworkState& state);
  // Gives the peaks of each noted network to the one that now has all of its pools and no others.
  void carry(Decision& decision) const;

 private:
  struct Source {
    PoolUse peaks;
    std::vector<ReservationId> pools;  // They are sorted by address.
  };

  std::vector<Source> sources_;
};

}  // namespace ipam
