// Defines `ipam scan`.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace scan {

std::vector<cli::Command> commands();

}  // namespace scan
