// The ways in which a command can fail: an exit code and one line for the user.
#pragma once

#include <string>
#include <utility>

#include "cli/common/arguments.hpp"

namespace cli {

// Scripts test for these values, so they never change.
enum class ExitCode : int { ok = 0, failed = 1, usage = 2, not_reachable = 3 };

// The failure of a command. `message` is one line for stderr, without the prefix "Error: ".
struct CommandError {
  ExitCode code = ExitCode::failed;
  std::string message;
  // The HTTP status if the server refused the request, and otherwise 0.
  int status = 0;
  // These repeat the members of the server's error.
  std::string holder = {};
  bool can_force = false;
  std::string reason = {};
  // True if a write may have been applied. `message` begins with that, so add text only at its end.
  bool is_in_doubt = false;
};

inline CommandError failed(std::string message) { return {ExitCode::failed, std::move(message)}; }
inline CommandError usage(std::string message) { return {ExitCode::usage, std::move(message)}; }
inline CommandError usage(const UsageError& error) { return usage(error.message); }

}  // namespace cli
