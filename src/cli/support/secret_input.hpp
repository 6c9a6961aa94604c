// Reads a secret from standard input.
#pragma once

#include <string>
#include <string_view>

#include "cli/common/command_error.hpp"
#include "cli/run.hpp"

namespace cli {

// Returns the first line without surrounding blanks. A terminal gets the prompt, and does not show
// what is typed.
std::expected<std::string, CommandError> read_secret_input(Io& io, std::string_view prompt);

}  // namespace cli
