// How much of a long random test runs: all of it, or a tenth. A tenth with a sanitizer, where it
// takes ten times as long and the question is how memory and threads are used; and where
// IPAM_TEST_SHORT is set, as by scripts/test.sh without --all.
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

// Simulated clusters are what a short run is for: only a sanitizer makes them fewer.
template <class Number>
constexpr Number of_clusters(Number all) {
  return is_sanitized ? all / 10 : all;
}

}  // namespace unit
