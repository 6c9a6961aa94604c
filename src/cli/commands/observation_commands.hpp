// The commands that record, list, forget and adopt observed hosts.
#pragma once

#include <string>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Command> observation_commands();
std::vector<Command> adopt_commands();

// Returns the id of a network that is given by its id or CIDR. Unlike find_network(), it looks only
// in the default VRF if there is no --vrf, because that is where hosts are recorded without it.
base::Result<std::string, CommandError> find_observed_network(Context& context,
                                                              const std::string& name);

}  // namespace cli
