// Chooses how far the epoch advances when `ipam restore` or `ipam cluster recover` creates a
// cluster from one copy of the data. The range is large enough that two such clusters almost never
// get the same epoch, and small enough that the epoch can advance a few hundred million times.
#pragma once

#include <cstdint>
#include <random>

namespace server {

inline std::uint64_t random_epochs() {
  constexpr std::uint32_t epochs_max = 0x7fffffff;
  return 1 + std::random_device()() % epochs_max;
}

}  // namespace server
