#include "transfer/text/invisible.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/utf8.hpp"

namespace transfer {
namespace {

bool is_space_beyond_ascii(char32_t c) {
  return c == 0xa0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200a) || c == 0x2028 || c == 0x2029 ||
         c == 0x202f || c == 0x205f || c == 0x3000;
}

// Moves one character from `text` to `result`, and returns whether it is unchanged.
bool move_visible(std::string_view& text, std::string& result) {
  const std::string_view before = text;
  const char32_t c = take_code_point(text);
  if (is_invisible(c)) return false;
  if (is_space_beyond_ascii(c)) {
    result += ' ';
    return false;
  }
  result += before.substr(0, before.size() - text.size());
  return true;
}

}  // namespace

char32_t take_code_point(std::string_view& text) {
  const std::size_t bytes = base::utf8_sequence_bytes(text);
  char32_t c = static_cast<unsigned char>(text.front());
  if (bytes > 1) c &= 0xffu >> (bytes + 1);
  for (std::size_t i = 1; i < bytes; ++i) c = c << 6 | (static_cast<unsigned char>(text[i]) & 0x3f);
  text.remove_prefix(std::max<std::size_t>(bytes, 1));
  return bytes == 0 ? U'\ufffd' : c;
}

bool is_invisible(char32_t c) {
  // Unicode's default ignorable code points that occur in practice.
  constexpr auto ranges = std::to_array<std::pair<char32_t, char32_t>>({
      {0xad, 0xad}, {0x34f, 0x34f}, {0x61c, 0x61c}, {0x180e, 0x180e}, {0x200b, 0x200f},
      {0x202a, 0x202e}, {0x2060, 0x206f}, {0x3164, 0x3164}, {0xfe00, 0xfe0f}, {0xfeff, 0xfeff}});
  return c >= ranges.front().first && std::ranges::any_of(ranges, [c](const auto& range) {
           return c >= range.first && c <= range.second;
         });
}

std::string without_invisible(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) move_visible(text, result);
  constexpr std::string_view blanks = " \t\r\n";
  result.erase(result.find_last_not_of(blanks) + 1);
  result.erase(0, result.find_first_not_of(blanks));
  return result;
}

std::string InvisibleFilter::clean(std::string_view piece) {
  std::string result;
  result.reserve(piece.size());
  while (!piece.empty()) {
    const auto wide = std::ranges::find_if(piece, [](char c) { return (c & 0x80) != 0; });
    const auto ascii_bytes = static_cast<std::size_t>(wide - piece.begin());
    if (ascii_bytes == 0 && is_after_ascii_) {
      is_after_ascii_ = !move_visible(piece, result);
      continue;
    }
    is_after_ascii_ = ascii_bytes > 0;
    const std::size_t bytes = std::max<std::size_t>(ascii_bytes, 1);
    result += piece.substr(0, bytes);
    piece.remove_prefix(bytes);
  }
  return result;
}

}  // namespace transfer
