// Breaks text into the lines of a terminal. This code does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/canvas.hpp"

namespace cli {

// Appends the words to `line`, and begins an indented line wherever the next word does not fit.
// Each line but the last ends with `continuation`.
std::string fill_lines(std::string line, const std::vector<std::string_view>& words,
                       std::size_t indent, std::size_t width, std::string_view continuation = "");

// Returns complete lines with the printable text, of which the first begins with `start`. The text
// keeps its line breaks. A word, such as an address, is never split, and neither is a command in
// backticks, in single quotes or on an indented line.
std::string wrapped(std::string start, std::string_view text, std::size_t indent,
                    const Canvas& canvas, Tone tone = Tone::plain);
// Like wrapped(), but for a text that a user has entered. It may be split at every space.
std::string wrapped_value(std::string start, std::string_view text, std::size_t indent,
                          const Canvas& canvas, Tone tone = Tone::plain);
// Wraps each line of a report on its own, and indents its continuation.
std::string wrapped_report(std::string_view lines, const Canvas& canvas);

// Wraps the paragraphs of a text again if their fixed line breaks do not suit the canvas.
std::string reflowed(std::string_view text, const Canvas& canvas);

}  // namespace cli
