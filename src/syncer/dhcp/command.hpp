// Defines `ipam dhcp sync`.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace syncer::dhcp {

std::vector<cli::Command> commands();

}  // namespace syncer::dhcp
