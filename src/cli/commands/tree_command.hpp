// Implements `ipam tree`. The rendering is defined in drawing.hpp.
#pragma once

#include "cli/commands.hpp"

namespace cli {

CommandResult check_tree(const Arguments& arguments);
CommandResult print_tree(Context& context);

}  // namespace cli
