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
  std::size_t width = 0;  // The width of a line in characters. With 0, nothing is cut or wrapped.
  bool has_colors = false;
};

// What a text means to its reader. A color only repeats what the words say.
enum class Tone : std::uint8_t { plain, strong, quiet, good, warning, bad, subnets };

std::string paint(std::string_view text, Tone tone, const Canvas& canvas);
// Returns the tone of a state such as "allocated", "low" or "down".
Tone tone_of_state(std::string_view state);

// Shows control characters as '?', so that names and descriptions cannot control the terminal.
std::string printable(std::string_view text);
// Like printable(), but keeps line breaks and indents the lines after the first.
std::string printable_lines(std::string_view text, std::size_t indent);
std::size_t width_of(std::string_view text);  // Counts characters, but not the codes of paint().
// A shortened text ends with "…". It never ends inside an address, which would look like another.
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

// Wraps the paragraphs of a text again if their fixed line breaks do not suit the canvas.
std::string reflowed(std::string_view text, const Canvas& canvas);

enum class TimeDetail : std::uint8_t { day, minute, second };
// Turns an RFC 3339 time into "2026-01-15 10:30 UTC". Any other text is returned as it is.
std::string shown_time(std::string_view time, TimeDetail detail = TimeDetail::minute);
// Returns an RFC 3339 time with its milliseconds, which the API omits if they are 0.
std::string aligned_time(std::string time);

}  // namespace cli
