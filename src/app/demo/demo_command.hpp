// `ipam demo` serves a sample address plan from a temporary directory, on loopback only.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace server {

std::vector<cli::Command> demo_commands();

}  // namespace server
