// Characters that take no space, and spaces beyond ASCII. Word processors, web pages and chat
// programs add them to text that people copy. Pure.
#pragma once

#include <string>
#include <string_view>

namespace transfer {

// Removes the first character of a UTF-8 string and returns it. An invalid byte is U+FFFD.
// REQUIRES: the string is not empty.
char32_t take_code_point(std::string_view& text);

bool is_invisible(char32_t c);

// For addresses, numbers, hostnames and keywords: removes all invisible characters, replaces other
// spaces with the ASCII one, and removes spaces and line breaks at both ends.
std::string without_invisible(std::string_view text);

// Cleans a whole file, piece by piece. A character that follows a letter beyond ASCII is kept,
// because Persian, Indic scripts and emoji need such characters.
class InvisibleFilter {
 public:
  // REQUIRES: the piece ends with a complete character.
  std::string clean(std::string_view piece);

 private:
  bool is_after_ascii_ = true;
};

}  // namespace transfer
