// Decides how a terminal shows a text: its color, its escapes and its width. Cards (card.hpp),
// tables (output.hpp), drawings and the help build on it. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace cli {

struct Canvas {
  // The columns of the terminal. A pipe has 0, and its text is not cut, wrapped or escaped.
  std::size_t width = 0;
  bool has_colors = false;
};

// What a text means to its reader. A color only repeats what the words say.
enum class Tone : std::uint8_t { plain, strong, quiet, good, warning, bad, subnets };

std::string paint(std::string_view text, Tone tone, const Canvas& canvas);
// Returns the tone of a state such as "allocated", "low" or "down".
Tone tone_of_state(std::string_view state);

// Shows control characters as '?', so that names and descriptions cannot control the terminal.
// For a terminal, it also escapes the characters that change the direction of text, as in "\u202e".
std::string printable(std::string_view text, const Canvas& canvas = {});
std::string with_escaped_directions(std::string_view text);
// Like printable(), but keeps line breaks and indents the lines after the first.
std::string printable_lines(std::string_view text, std::size_t indent);
// Counts the columns on a terminal, or the characters in a pipe, but not the codes of paint().
std::size_t width_of(std::string_view text, const Canvas& canvas = {});
// Shortens a text to so many columns. It then ends with "…", and never inside an address, which
// would look like another.
std::string cut(std::string_view text, std::size_t width);
bool is_address_word(std::string_view word);  // This includes CIDRs and ranges.

}  // namespace cli
