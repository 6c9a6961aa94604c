#include "base/entropy.hpp"

#include <sys/random.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <system_error>

namespace base {
namespace {

template <std::size_t count>
std::array<std::uint64_t, count> fresh_words() {
  std::array<std::uint64_t, count> words{};
  // The kernel never truncates a request of at most 256 bytes (getrandom(2)).
  if (::getrandom(words.data(), sizeof words, 0) != static_cast<ssize_t>(sizeof words))
    throw std::system_error(errno, std::generic_category(), "getrandom");
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  words[0] += static_cast<std::uint64_t>(now.count());
  return words;
}

}  // namespace

std::uint64_t fresh_id() { return std::max<std::uint64_t>(fresh_words<1>()[0], 1); }

// The hash keeps one secret from revealing another that differs only in its time.
Sha256 fresh_secret() {
  const auto words = fresh_words<4>();
  return sha256({reinterpret_cast<const char*>(words.data()), sizeof words});
}

}  // namespace base
