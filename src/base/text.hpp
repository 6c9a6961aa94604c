// Parses, trims and splits strings. The functions work on bytes and do not depend on the locale.
// Every returned view points into the input string. This code does no I/O.
#pragma once

#include <algorithm>
#include <charconv>
#include <concepts>
#include <memory>
#include <optional>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/ascii.hpp"

namespace base {

inline constexpr std::string_view blanks = " \t";
inline constexpr std::string_view white_space = " \t\r\n";

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Parses the complete string as an integer. Returns nullopt if the string is not a number or does
// not fit into `Integer`. Leading zeros are accepted, and a minus sign is accepted for signed
// types. Spaces, "+" and "0x" are refused.
template <std::integral Integer>
std::optional<Integer> parse_integer(std::string_view text, int radix = 10) {
  Integer number = 0;
  const char* const end = std::to_address(text.end());
  const auto [stop, error] = std::from_chars(std::to_address(text.begin()), end, number, radix);
  if (error != std::errc() || stop != end) return std::nullopt;
  return number;
}

// Removes spaces and tabs from both ends.
constexpr std::string_view trim(std::string_view text) {
  while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
  while (text.ends_with(' ') || text.ends_with('\t')) text.remove_suffix(1);
  return text;
}

// Removes any of `characters` from both ends.
constexpr std::string_view trim(std::string_view text, std::string_view characters) {
  const auto is_removed = [characters](char c) { return characters.contains(c); };
  while (!text.empty() && is_removed(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_removed(text.back())) text.remove_suffix(1);
  return text;
}

// Returns the part before the first separator, and removes both from `text`. If there is no
// separator, it returns all of `text`. A loop over this function allocates no memory.
constexpr std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// Splits at each character that is one of `separators`. Empty parts are kept, so there is always
// one more part than there are separators in `text`.
inline std::vector<std::string_view> split(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (true) {
    const std::size_t end = text.find_first_of(separators);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

// Splits a list such as "a, b,". The items are trimmed, and empty ones are dropped.
inline std::vector<std::string_view> split_list(std::string_view text,
                                                std::string_view separators = ",") {
  std::vector<std::string_view> items;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of(separators));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    if (const std::string_view item = trim(part); !item.empty()) items.push_back(item);
  }
  return items;
}

}  // namespace base
