// The seeds of random tests are fixed, unless the environment overrides them.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace unit {

inline std::uint64_t first_seed() {
  const char* const text = std::getenv("IPAM_TEST_SEED");
  return text != nullptr ? std::stoull(text) : 1;
}

inline std::uint64_t seed_count(std::uint64_t by_default) {
  const char* const text = std::getenv("IPAM_TEST_SEEDS");
  return text != nullptr ? std::stoull(text) : by_default;
}

}  // namespace unit
