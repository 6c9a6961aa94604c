// Asks a person whether a command may continue.
#pragma once

#include <functional>
#include <string>

#include "cli/commands.hpp"

namespace cli {

struct Confirmation {
  std::string without_terminal;                 // The error if nobody can be asked.
  std::function<CommandResult()> preview = {};  // Prints what the person is to confirm.
  std::string question;
  std::string if_declined;  // The error if the answer is not yes.
};

// Succeeds only if the person agrees. It closes the connection, because the answer can take longer
// than the server or a proxy keeps it.
CommandResult confirm(Context& context, const Confirmation& confirmation);

}  // namespace cli
