// Shows how full networks are: in lists on a terminal, and in `ipam network fullest`.
#pragma once

#include <vector>

#include "cli/commands.hpp"
#include "cli/lists/list.hpp"

namespace cli {

// Requests the statistics of each listed network if the output may need them.
void add_stats_parameter(const Context& context, Query& query);
// Shows networks sorted by address, with their VRF, VLAN, site and utilization.
ListLayout network_overview();

std::vector<Command> utilization_commands();

}  // namespace cli
