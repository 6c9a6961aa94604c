// The commands that record, list, forget and adopt observed hosts.
#pragma once

#include <string>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Command> observation_commands();
std::vector<Command> adopt_commands();

// Like find_network(), but a CIDR that several VRFs have means the one in the VRF 'default'. That
// matches the commands that record hosts, which use this VRF if --vrf is omitted.
std::expected<std::string, CommandError> find_observed_network(Context& context,
                                                               const std::string& name);

}  // namespace cli
