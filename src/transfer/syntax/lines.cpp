#include "transfer/syntax/lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace transfer::devices {

bool Lines::next() {
  if (rest_.empty()) return false;
  text_ = rest_.substr(0, rest_.find('\n'));
  rest_.remove_prefix(std::min(text_.size() + 1, rest_.size()));
  ++number_;
  return true;
}

bool Lines::next(Findings& findings) {
  return !findings.is_over() && next() && check_statement_size(text_.size(), number_, findings);
}

bool check_statement_size(std::size_t bytes, std::uint64_t line, Findings& findings) {
  if (bytes <= statement_bytes_max) return true;
  findings.stop(line, fmt::format("the statement that begins here is longer than {} MiB",
                                  statement_bytes_max >> 20));
  return false;
}

std::vector<std::string_view> words_in(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> words;
  for (std::size_t at = 0; (at = text.find_first_not_of(separators, at)) != text.npos;) {
    words.push_back(text.substr(at, text.find_first_of(separators, at) - at));
    at += words.back().size();
  }
  return words;
}

std::optional<std::uint32_t> decimal_of(std::string_view text) {
  std::uint32_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [at, ec] = std::from_chars(text.data(), end, number);
  if (ec != std::errc() || at != end) return std::nullopt;
  return number;
}

}  // namespace transfer::devices
