// Shows how full networks are: on a terminal, and in `ipam network fullest`.
#pragma once

#include <vector>

#include "cli/commands.hpp"
#include "cli/lists/list.hpp"

namespace cli {

// Requests the statistics of each listed network if the output may need them.
void add_stats_parameter(const Context& context, Query& query);
// Shows networks sorted by address, with their VRF, VLAN, site and usage.
ListLayout network_overview(const Context& context);

// Returns the option --in-64s, which shows the size of an IPv6 block as a number of /64 subnets.
// Output on a terminal does this by default.
OptionSpec subnets_64_option();
bool counts_subnets_64(const Context& context);
// Returns the number of /64 subnets in an IPv6 block. Returns an empty string for IPv4 and for
// blocks smaller than a /64.
std::string subnets_64_in(const std::string& cidr);

std::vector<Command> utilization_commands();

}  // namespace cli
