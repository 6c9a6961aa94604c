// `ipam login` and `ipam logout`, which write and remove the files of saved_login.hpp.
#pragma once

#include <string>
#include <vector>

#include "cli/run.hpp"

namespace cli {

CommandSpec login_spec();
CommandSpec logout_spec();

// `args` is what follows the command's word. The result is the exit code.
int run_login(const std::vector<std::string>& args, const Environment& environment,
              const Hooks& hooks, Io& io);
int run_logout(const std::vector<std::string>& args, const Environment& environment, Io& io);

}  // namespace cli
