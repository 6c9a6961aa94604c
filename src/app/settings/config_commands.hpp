// `ipam config set` and `ipam config unset` change the cluster.json of a node on this machine.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace server {

std::vector<cli::Command> config_commands();

}  // namespace server
