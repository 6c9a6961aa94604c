// Decides whether a long random test runs in full or only for a tenth of its rounds. It runs a
// tenth under a sanitizer, which is ten times slower and checks only memory and thread use. It also
// runs a tenth if IPAM_TEST_SHORT is set, as scripts/test.sh does by default and with --ci.
#pragma once

#include <cstdlib>

#ifdef __has_feature  // clang
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define IPAM_TEST_IS_SANITIZED
#endif
#elif defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define IPAM_TEST_IS_SANITIZED
#endif

namespace unit {

#ifdef IPAM_TEST_IS_SANITIZED
inline constexpr bool is_sanitized = true;
#else
inline constexpr bool is_sanitized = false;
#endif

inline const bool is_short = is_sanitized || std::getenv("IPAM_TEST_SHORT") != nullptr;

template <class Number>
Number rounds(Number all) {
  return is_short ? all / 10 : all;
}

// Returns how many clusters to simulate. A short run keeps a quarter, because the simulated
// clusters are its main purpose.
template <class Number>
Number of_clusters(Number all) {
  return is_sanitized ? all / 10 : is_short ? all / 4 : all;
}

}  // namespace unit
