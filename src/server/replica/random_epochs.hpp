// Chooses a random amount by which the cluster's epoch increases. `ipam restore` and `ipam cluster
// recover` use it when they create a cluster from one copy of the data. The range is large, so two
// clusters from the same copy almost never get the same epoch. See also raft/core/epoch.hpp.
#pragma once

#include <cstdint>

#include "base/entropy.hpp"

namespace server {

inline std::uint64_t random_epochs() {
  constexpr std::uint32_t epochs_max = 0x7fffffff;
  return 1 + base::fresh_id() % epochs_max;
}

}  // namespace server
