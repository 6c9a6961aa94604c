// The commands that record, list, forget and adopt observed hosts.
#pragma once

#include <string>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Command> observation_commands();
std::vector<Command> adopt_commands();

// Returns the id of a network that is given by its id or CIDR. Without --vrf, this function
// searches only the VRF 'default', unlike find_network(). That matches the commands that record
// hosts, which also use the VRF 'default' if --vrf is omitted.
base::Result<std::string, CommandError> find_observed_network(Context& context,
                                                              const std::string& name);

}  // namespace cli
