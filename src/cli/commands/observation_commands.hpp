// The commands that record, list, forget and adopt observed hosts.
#pragma once

#include <string>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Command> observation_commands();
std::vector<Command> adopt_commands();

// Returns the id of a network that is given by its id or CIDR. Unlike find_network(), it looks only
// in the VRF named 'default' if there is no --vrf, because hosts are recorded in that VRF if --vrf
// is omitted.
base::Result<std::string, CommandError> find_observed_network(Context& context,
                                                              const std::string& name);

}  // namespace cli
