// Reads and writes UTF-8 (RFC 3629), and folds the letter case of all scripts. For protocols that
// ignore only the case of ASCII letters, such as DNS and HTTP, use ascii.hpp. This code does no
// I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace base {

// Returns the length of the UTF-8 sequence at the start of `text`, or 0 if it is invalid or
// truncated. REQUIRES: `text` is not empty.
std::size_t utf8_sequence_bytes(std::string_view text);

bool is_utf8(std::string_view text);

// Removes the first character of `text` and returns it. An invalid byte is returned as U+FFFD.
// REQUIRES: `text` is not empty.
char32_t take_code_point(std::string_view& text);

// REQUIRES: `c` is at most U+10FFFF.
void append_utf8(std::string& text, char32_t c);

// Returns whether the character takes no space when it is displayed, like a soft hyphen.
bool is_invisible(char32_t c);

// Normalizes a string for comparison in searches and filters. Letters become lower case, invisible
// characters are removed, "ß" becomes "ss", and a no-break space becomes an ordinary space.
std::string fold_case(std::string_view text);

// Some programs begin a file with these bytes to declare that it is UTF-8.
inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
inline std::string_view without_byte_order_mark(std::string_view text) {
  return text.starts_with(byte_order_mark) ? text.substr(byte_order_mark.size()) : text;
}

}  // namespace base
