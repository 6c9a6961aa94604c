// What a decision notes about the protections that it puts at risk, and the warnings for its
// client. The notes last for one command and are not stored. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/warning.hpp"

namespace ipam {

struct ProtectionNotes {
  // Addresses of `prefix` that may have lost their network or their reservation (gateways.hpp).
  struct ChangedRange {
    VrfId vrf = {};
    Prefix prefix = {};
    Address first = {};
    Address last = {};
    bool is_former_gateway = false;  // `first` was the gateway of `prefix`, which is gone.
  };
  // A DHCP pool that may have lost addresses, and their quarantine (pool_warnings.hpp).
  struct Pool {
    VrfId vrf = {};
    Address first = {};
    Address last = {};
    std::uint32_t quarantine_seconds = 0;
    bool may_be_leased = false;  // after that quarantine, although nobody has ruled that out
  };

  using Mark = std::array<std::size_t, 3>;
  Mark mark() const { return {ranges.size(), pools.size(), warnings.size()}; }
  void roll_back(const Mark& to) {
    ranges.resize(std::min(ranges.size(), to[0]));
    pools.resize(to[1]);
    warnings.erase(warnings.begin() + static_cast<std::ptrdiff_t>(to[2]), warnings.end());
  }

  std::vector<ChangedRange> ranges = {};  // Decision::finish_operation() empties it.
  std::vector<Pool> pools = {};
  std::vector<Warning> warnings = {};
};

}  // namespace ipam
