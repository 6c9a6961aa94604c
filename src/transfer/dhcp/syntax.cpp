#include "transfer/dhcp/syntax.hpp"

#include <algorithm>
#include <charconv>

#include "transfer/rows/values.hpp"

namespace transfer::dhcp {

std::vector<std::string_view> parts_of(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (const std::string_view part = trimmed(text.substr(0, end)); !part.empty())
      parts.push_back(part);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

bool consists_of(std::string_view text, std::string_view characters) {
  return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes) {
  return std::ranges::any_of(prefixes, [text](auto prefix) { return text.starts_with(prefix); });
}

std::optional<std::int64_t> decimal_of(std::string_view text) {
  std::int64_t number = 0;
  if (!consists_of(text, "0123456789")) return std::nullopt;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
    return std::nullopt;
  return number;
}

void append(std::string& text, std::string_view separator, std::string_view more) {
  if (!text.empty() && !more.empty()) text += separator;
  text += more;
}

bool is_keyword(std::string_view word) {
  constexpr std::size_t keyword_bytes_max = 48;
  constexpr std::ptrdiff_t digits_max = 4;  // A key in hexadecimal has more.
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return word.size() <= keyword_bytes_max && std::ranges::count_if(word, is_digit) <= digits_max &&
         consists_of(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") &&
         !is_digit(word.front());
}

std::string setting_name(std::string_view word) {
  return std::string(is_keyword(word) ? word : "unknown setting");
}

std::vector<std::string_view> content_lines(std::string_view head) {
  // The last line of a full head is probably cut off.
  if (head.size() >= FormatReader::head_bytes) head = head.substr(0, head.rfind('\n'));
  std::vector<std::string_view> lines = parts_of(head, "\n");
  std::erase_if(lines, [](auto line) { return starts_with_any(line, {"#", ";", "//"}); });
  return lines;
}

Match match_comments(std::string_view head, std::initializer_list<std::string_view> examples) {
  const auto is_there = [head](auto example) { return head.find(example) != head.npos; };
  return std::ranges::any_of(examples, is_there) ? Match::likely : Match::none;
}

}  // namespace transfer::dhcp
