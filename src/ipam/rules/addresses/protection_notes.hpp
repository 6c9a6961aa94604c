// What a decision notes about the protections that it puts at risk, and the warnings for its
// client. The notes last for one command and are not stored. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/vacated_range.hpp"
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
  // Addresses that may have entered a DHCP pool (vacating.hpp).
  struct Pooled {
    VrfId vrf = {};
    Address first = {};
    Address last = {};
  };
  // Addresses that are about to be vacated, or that carry that state to another VRF.
  struct GivenUp {
    VacatedRange range = {};
    bool is_new = true;
  };

  using Mark = std::array<std::size_t, 6>;
  Mark mark() const {
    return {ranges.size(),  pooled.size(),   given_up.size(),
            vacated.size(), warnings.size(), dropped.size()};
  }
  void roll_back(const Mark& to) {
    ranges.resize(std::min(ranges.size(), to[0]));
    pooled.resize(std::min(pooled.size(), to[1]));
    given_up.resize(std::min(given_up.size(), to[2]));
    vacated.resize(to[3]);
    warnings.erase(warnings.begin() + static_cast<std::ptrdiff_t>(to[4]), warnings.end());
    dropped.resize(to[5]);
  }

  // Decision::finish_operation() empties these three.
  std::vector<ChangedRange> ranges = {};
  std::vector<Pooled> pooled = {};
  std::vector<GivenUp> given_up = {};
  std::vector<VacatedRange> vacated = {};  // what the command has vacated so far
  std::vector<VacatedRange> dropped = {};  // what the limit on ranges has ended early
  std::vector<Warning> warnings = {};
};

}  // namespace ipam
