// Reads metadata that switches a feature on or off, such as dns.sync and dhcp.sync. This code does
// no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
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

// Reads an inherited switch that is on by default, and that "none" therefore turns on. Returns
// nullopt if the inherited value applies.
inline std::optional<bool> switch_setting(std::string_view value) {
  if (means_off(value)) return false;
  if (means_on(value) || equal_ignoring_case(trim(value), "none")) return true;
  return std::nullopt;
}

}  // namespace base
