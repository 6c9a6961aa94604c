// The options that whole groups of commands share: --sort and --columns for lists, --stale for
// reads, --message for writes, and --vrf for commands that take a network's CIDR. A list command
// that uses print_list() supports --sort and --columns without further code.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace cli {

// Adds the options that apply to the command. A command is a list if its last word is "list" or if
// it is named in shared_options.cpp.
void add_shared_options(CommandSpec& spec);
CommandResult check_shared_options(const CommandSpec& spec, const Arguments& arguments);

// Returns true for the commands that take --stale: lists, commands whose last word is "show", and
// those that are named in shared_options.cpp.
bool is_read_command(const CommandSpec& spec);
// Returns true if this invocation changes no data in ipam. This applies to read commands, dry runs,
// `dns sync` and `dhcp sync`. The sync commands do not count as read commands, because with --stale
// they would publish outdated data.
bool only_reads(const CommandSpec& spec, const Arguments& arguments);

// Returns true if --sort or --columns is given.
bool is_arranged(const Arguments& arguments);
// Returns the names in --sort or --columns.
std::vector<std::string> names_in(const Arguments& arguments, const std::string& option);
// Returns the response of a list command whose JSON output is an object instead of an array. It
// fails if --sort or --columns is given.
std::expected<std::string, CommandError> unarranged_json(const Arguments& arguments,
                                                         std::string response);

}  // namespace cli
