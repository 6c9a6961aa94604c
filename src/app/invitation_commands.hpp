// `ipam cluster create` makes the keys of a secured cluster, and `ipam cluster invite` passes them
// on. The keys come from a member's data directory, so no API token can obtain them.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace server {

std::vector<cli::Command> invitation_commands();

}  // namespace server
