#include "transfer/text/invisible.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace transfer {
namespace {

bool is_space_beyond_ascii(char32_t c) {
  return c == 0xa0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200a) || c == 0x2028 || c == 0x2029 ||
         c == 0x202f || c == 0x205f || c == 0x3000;
}

// Consumes one character of `text` and appends its cleaned form, if any, to `result`. Returns
// whether the character was copied unchanged.
bool move_visible(std::string_view& text, std::string& result) {
  const std::string_view before = text;
  const char32_t c = base::take_code_point(text);
  if (base::is_invisible(c)) return false;
  if (is_space_beyond_ascii(c)) {
    result += ' ';
    return false;
  }
  result += before.substr(0, before.size() - text.size());
  return true;
}

}  // namespace

std::string without_invisible(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) move_visible(text, result);
  return std::string(base::trim(result, base::white_space));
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
