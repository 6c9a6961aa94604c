// Shows how full networks are: on a terminal, and in `ipam network fullest`.
#pragma once

#include <vector>

#include "cli/commands.hpp"
#include "cli/lists/list.hpp"

namespace cli {

// Shows networks sorted by address, with their VRF, VLAN, site and usage.
LayoutForPeople network_overview();
// Returns the columns of that overview whose names would otherwise mean a field in a pipe.
std::vector<Column> named_network_columns();

// Returns the option --in-64s, which shows the size of an IPv6 block as a number of /64 subnets.
// Output on a terminal does this by default.
OptionSpec subnets_64_option();

std::vector<Command> utilization_commands();

}  // namespace cli
