// Defines `ipam dns sync`.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace syncer::dns {

std::vector<cli::Command> commands();

}  // namespace syncer::dns
