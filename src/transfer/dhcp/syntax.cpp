#include "transfer/dhcp/syntax.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace transfer::dhcp {

bool consists_of(std::string_view text, std::string_view characters) {
  return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> prefixes) {
  return std::ranges::any_of(prefixes, [text](auto prefix) { return text.starts_with(prefix); });
}

void append(std::string& text, std::string_view separator, std::string_view more) {
  if (!text.empty() && !more.empty()) text += separator;
  text += more;
}

bool is_keyword(std::string_view word) {
  constexpr std::size_t keyword_bytes_max = 48;
  // A word with more digits than this could be a hexadecimal key, so it is not a keyword.
  constexpr std::ptrdiff_t digits_max = 4;
  return word.size() <= keyword_bytes_max &&
         std::ranges::count_if(word, base::is_digit) <= digits_max &&
         consists_of(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") &&
         !base::is_digit(word.front());
}

std::string setting_name(std::string_view word) {
  return std::string(is_keyword(word) ? word : "unknown setting");
}

std::vector<std::string_view> content_lines(std::string_view head) {
  // If `head` has the maximum size, its last line is probably truncated, so that line is dropped.
  if (head.size() >= FormatReader::head_bytes) head = head.substr(0, head.rfind('\n'));
  std::vector<std::string_view> lines = base::split_list(head, "\n");
  std::erase_if(lines, [](auto line) { return starts_with_any(line, {"#", ";", "//"}); });
  return lines;
}

Match match_comments(std::string_view head, std::initializer_list<std::string_view> examples) {
  const auto is_there = [head](auto example) { return head.find(example) != head.npos; };
  return std::ranges::any_of(examples, is_there) ? Match::likely : Match::none;
}

}  // namespace transfer::dhcp
