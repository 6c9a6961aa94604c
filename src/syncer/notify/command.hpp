// Defines `ipam notify`.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace syncer::notify {

std::vector<cli::Command> commands();

}  // namespace syncer::notify
