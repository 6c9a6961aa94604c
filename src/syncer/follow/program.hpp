// Runs another program and waits for its end. It blocks for at most `command_time_max`.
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
  std::vector<std::string> words;  // The first word is sought in PATH. No shell is involved.
  std::string_view input = {};     // The program reads this from its standard input.
  std::string_view withheld_variable = {};  // The program does not inherit this variable.
  // After an interrupt and its grace period, the program is killed.
  client::WaitLimits limits = {};
};

// Returns the end of the program's output, with a line break and an indentation before each line.
// The error continues a sentence about the program, as in "exited with code 1", and it ends with
// the output in the same form. REQUIRES: at least one word.
base::Result<std::string, std::string> run_to_end(Program program);

}  // namespace syncer
