// The message of a write: the option --message, and the column that shows messages.
#pragma once

#include "cli/commands.hpp"

namespace cli {

OptionSpec message_option();
CommandResult check_message(const Arguments& arguments);

// Makes the client send --message with its writes. An older server would ignore the header, so this
// first sends a read that such a server refuses.
CommandResult use_message(const Arguments& arguments, Client& client);

// Returns the column for messages. A table shows it only if at least one row has a message. In CSV
// output, a message that a spreadsheet would treat as a formula gets a leading apostrophe.
Column message_column(OutputFormat format, Shown shown);

}  // namespace cli
