// Runs another program and waits for it to exit. It blocks for at most `command_time_max`.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "client/wait_limits.hpp"

namespace syncer {

inline constexpr std::chrono::seconds command_time_max{60};

struct Program {
  // The command line. The first word is looked up in PATH, and no shell is involved.
  std::vector<std::string> words;
  std::string_view input = {};  // The program reads this from its standard input.
  // The name of an environment variable that the program must not inherit.
  std::string_view withheld_variable = {};
  // After an interrupt and its grace period, the program is killed.
  client::WaitLimits limits = {};
};

// Runs the program and returns the last part of its output, with a line break and an indentation
// before each line. An error is a phrase that follows the program's name, such as "exited with code
// 1", and then the output in the same form. REQUIRES: `words` is not empty.
base::Result<std::string, std::string> run_to_end(Program program);

}  // namespace syncer
