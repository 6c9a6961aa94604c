// Builds the commands that messages suggest. When it is pasted, such a command acts on the same
// database, cluster and VRF as the command that printed it. It never contains a token. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/common/arguments.hpp"

namespace cli {

// Returns an option with a leading space and a value that is quoted for a shell: " --db 'a b'".
std::string shell_option(std::string_view name, std::string_view value);

struct Hints {
  std::string selector = {};  // The options that select the target, such as " --db rehearsal".
  std::string variables = {};  // Assignments that select the target, each followed by a space.
  std::string sudo = {};       // This is empty, or a prefix such as "sudo ".
  std::string program = "ipam";  // The name of the binary, quoted for a shell.
  std::string vrf = {};
  std::vector<std::string> typed = {};  // The user's arguments, which a message may quote.

  // Turns "undo 9" into "ipam undo 9 --db rehearsal".
  std::string command(std::string_view words) const;
  // Applies command() to each `ipam ...` in backticks, and to each 'ipam ...' that asks for help.
  // Call it once, when the message is printed.
  std::string in_message(std::string_view message) const;
  // Also applies it to each line that begins with two spaces and "ipam".
  std::string in_steps(std::string_view text) const;
};

// Returns Hints::sudo for this process.
std::string sudo_prefix(const Environment& environment);

}  // namespace cli
