// Removes zero-width characters and replaces non-ASCII spaces. Such characters often occur in text
// that was copied from a word processor, a web page or a chat program. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace transfer {

// Cleans an address, a number, a hostname or a keyword. It removes all invisible characters,
// replaces other spaces with the ASCII one, and removes spaces and line breaks at both ends.
std::string without_invisible(std::string_view text);

// Cleans a whole file, piece by piece. An invisible character that follows a non-ASCII letter is
// kept, because Persian, Indic scripts and emoji need such characters.
class InvisibleFilter {
 public:
  // Returns the cleaned piece. REQUIRES: the piece ends with a complete character.
  std::string clean(std::string_view piece);

 private:
  bool is_after_ascii_ = true;
};

}  // namespace transfer
