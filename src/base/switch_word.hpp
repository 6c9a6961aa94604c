// Reads metadata that switches a feature on or off, such as dns.sync and dhcp.sync. This code does
// no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "base/ascii.hpp"
#include "base/text.hpp"

namespace base {

// Returns whether the value is one of the words for "off", in any letter case.
inline bool means_off(std::string_view value) {
  constexpr std::array<std::string_view, 5> words = {"off", "false", "no", "0", "disabled"};
  return std::ranges::any_of(words, [trimmed = trim(value)](std::string_view word) {
    return equal_ignoring_case(trimmed, word);
  });
}

// Does the same for the words for "on".
inline bool means_on(std::string_view value) {
  constexpr std::array<std::string_view, 5> words = {"on", "true", "yes", "1", "enabled"};
  return std::ranges::any_of(words, [trimmed = trim(value)](std::string_view word) {
    return equal_ignoring_case(trimmed, word);
  });
}

}  // namespace base
