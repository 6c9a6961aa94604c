// Supports the messages that the history records for writes. This file defines the --message
// option.
#pragma once

#include "cli/commands.hpp"

namespace cli {

OptionSpec message_option();
CommandResult check_message(const Arguments& arguments);

// Makes the client send the text of --message with its writes. An older server would silently
// ignore the message header. To detect such a server, this function first sends a read request that
// only newer servers accept.
CommandResult use_message(const Arguments& arguments, Client& client);

}  // namespace cli
