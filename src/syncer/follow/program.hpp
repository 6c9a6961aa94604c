// Runs another program and waits for it to exit. It blocks for at most Program::time_max.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "client/wait_limits.hpp"

namespace syncer {

inline constexpr std::chrono::seconds command_time_max{60};

struct Program {
  // The command line. The first word is looked up in PATH, and no shell is involved.
  std::vector<std::string> words;
  std::string_view input = {};  // The program reads this from its standard input.
  // The name of an environment variable that the program must not inherit.
  std::string_view withheld_variable = {};
  // Defines the interrupt that can end the wait early. The program is killed if it still runs when
  // the grace period after the interrupt ends.
  client::WaitLimits limits = {};
  std::chrono::seconds time_max = command_time_max;
  // If this is set, it receives the complete standard output in pieces while the program runs, and
  // the result has only the standard error. It returns false if there is too much output.
  std::function<bool(std::string_view)> take_output = {};
};

// Runs the program and returns the end of its output. Each output line is preceded by a line break
// and indented. On failure, the error is a phrase such as "exited with code 1", followed by that
// output. The caller puts the program's name before the phrase. REQUIRES: `words` is not empty.
std::expected<std::string, std::string> run_to_end(Program program);

}  // namespace syncer
