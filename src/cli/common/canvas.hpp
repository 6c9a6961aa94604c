// Decides the widths, colors and line breaks of everything that is printed for people. Cards
// (card.hpp), tables (output.hpp), drawings and the help build on it. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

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

// Appends the words to `line`, and begins an indented line wherever the next word does not fit.
// Each line but the last ends with `continuation`.
std::string fill_lines(std::string line, const std::vector<std::string_view>& words,
                       std::size_t indent, std::size_t width, std::string_view continuation = "");

// Returns complete lines with the printable text, of which the first begins with `start`. The text
// keeps its line breaks. A word, such as an address, is never split, and neither is a command in
// backticks or on an indented line.
std::string wrapped(std::string start, std::string_view text, std::size_t indent,
                    const Canvas& canvas, Tone tone = Tone::plain);
// Like wrapped(), but for a text that a user has entered. It may be split at every space.
std::string wrapped_value(std::string start, std::string_view text, std::size_t indent,
                          const Canvas& canvas, Tone tone = Tone::plain);
// Wraps each line of a report on its own, and indents its continuation.
std::string wrapped_report(std::string_view lines, const Canvas& canvas);

// Wraps the paragraphs of a text again if their fixed line breaks do not suit the canvas.
std::string reflowed(std::string_view text, const Canvas& canvas);

enum class TimeDetail : std::uint8_t { day, minute, second };
// Turns an RFC 3339 time into "2026-01-15 10:30 UTC". Any other text is returned as it is.
std::string shown_time(std::string_view time, TimeDetail detail = TimeDetail::minute);
// Returns an RFC 3339 time with its milliseconds, which the API omits if they are 0.
std::string aligned_time(std::string time);

}  // namespace cli
