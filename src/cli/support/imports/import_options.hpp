// The options of `ipam import`, and the checks that need no server.
#pragma once

#include "cli/commands.hpp"

namespace cli {

CommandSpec import_spec();
CommandResult check_import(const Arguments& arguments);

}  // namespace cli
