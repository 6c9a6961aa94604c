// Characters that take no space, and spaces beyond ASCII. Word processors, web pages and chat
// programs add them to text that people copy. Pure.
#pragma once

#include <string>
#include <string_view>

namespace transfer {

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
