// The options that whole groups of commands share: --sort and --columns for lists, and --vrf for
// commands that take a network's CIDR. A list needs no code for them if it uses print_rows().
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace cli {

// Adds the options that apply to the command. A command is a list if its last word is "list" or if
// it is named in shared_options.cpp.
void add_shared_options(CommandSpec& spec);
CommandResult check_shared_options(const CommandSpec& spec, const Arguments& arguments);

// Returns true if the output is a table on a terminal. Output to a pipe must keep its layout.
bool is_for_terminal(const Context& context);
// Returns true if --sort or --columns is given.
bool is_arranged(const Arguments& arguments);
// Applies --sort, --limit and --columns.
void arrange(Context& context, std::vector<Column>& columns, boost::json::array& rows);
// Performs a list command with --output json, and applies --sort and --columns to its output.
CommandResult perform_arranged_json(const Command& command, Context& context);

// Prints every field of the object in a response.
CommandResult print_all_fields(Context& context, const std::string& response);

}  // namespace cli
