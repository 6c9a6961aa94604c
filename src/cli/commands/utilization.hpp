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

// IPv6 networks are planned in /64 subnets. A terminal shows these counts, and --in-64s adds them
// to other output.
OptionSpec subnets_64_option();
bool counts_subnets_64(const Context& context);
// Returns the number of /64 subnets in an IPv6 block of at least that size, or an empty string.
std::string subnets_64_in(const std::string& cidr);

std::vector<Command> utilization_commands();

}  // namespace cli
