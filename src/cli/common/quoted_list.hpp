// Splits the value of an option like a row of CSV. A backslash cannot serve as an escape, because
// scripts may already pass values that end in one. This code does no I/O.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"

namespace cli {

// Drops empty items. Returns nullopt if a quoted item is malformed.
inline std::optional<std::vector<std::string>> split_quoted_list(std::string_view text) {
  std::vector<std::string> items;
  while (!(text = base::trim(text)).empty()) {
    std::string item;
    const bool is_quoted = text.starts_with('"');
    while (text.starts_with('"')) {
      const std::size_t close = text.find('"', 1);
      if (close == std::string_view::npos) return std::nullopt;
      item += text.substr(1, close - 1);
      text.remove_prefix(close + 1);
      if (text.starts_with('"')) item += '"';
    }
    const std::string_view rest = text.substr(0, text.find(','));
    text.remove_prefix(std::min(rest.size() + 1, text.size()));
    if (is_quoted && !base::trim(rest).empty()) return std::nullopt;
    item += base::trim(rest);
    if (!item.empty()) items.push_back(std::move(item));
  }
  return items;
}

}  // namespace cli
