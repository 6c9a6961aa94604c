// `ipam cni gc` releases the addresses that this node's containers no longer use.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace cni {

std::vector<cli::Command> commands();

}  // namespace cni
