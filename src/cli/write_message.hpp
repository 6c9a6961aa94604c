// Supports the messages that the history records for writes. This file defines the --message
// option.
#pragma once

#include "cli/commands.hpp"

namespace cli {

OptionSpec message_option();
CommandResult check_message(const Arguments& arguments);

}  // namespace cli
