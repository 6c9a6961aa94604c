// How many epochs go by where an operator makes a cluster out of one copy of its data (`ipam
// restore`, `ipam cluster recover`): so many that two who do so hardly ever draw the same, and that
// a few hundred million of them fit into the epoch.
#pragma once

#include <cstdint>
#include <random>

namespace server {

inline std::uint64_t random_epochs() {
  constexpr std::uint32_t epochs_max = 0x7fffffff;
  return 1 + std::random_device()() % epochs_max;
}

}  // namespace server
