// Lays out the help of a command. This code does no I/O. Each `width` is the number of columns of
// the terminal, or 0 for a pipe, which gets 100 columns. A word is never split.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "cli/common/arguments.hpp"
#include "cli/common/hints.hpp"

namespace cli {

// A terminal gets only the names of the options that have a group, so that the others stay in view.
std::string help_text(const CommandSpec& spec, std::size_t width = 0, const Hints& hints = {});
// Describes the options of every command, which help_text() only names.
std::string common_options_help(std::size_t width);

// Returns the first sentence of the summary without its period, for lists of commands.
std::string headline(const CommandSpec& spec);

// The lines after the first have twice the indent.
std::string help_paragraph(std::string_view text, std::size_t width, std::size_t indent = 0);
// Returns an indented term, and its description, which starts at `column` if there is room.
std::string help_row(std::string_view term, std::string_view description, std::size_t column,
                     std::size_t width);
// Returns an indented command line. It is continued with backslashes, so that it can be pasted.
std::string help_example(std::string_view command, std::size_t width);

}  // namespace cli
