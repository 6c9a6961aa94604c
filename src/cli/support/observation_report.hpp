// Sends the hosts that `ipam scan` or `ipam observation import` found, and prints the result.
#pragma once

#include <vector>

#include "cli/commands.hpp"
#include "transfer/sightings/sighting.hpp"

namespace cli {

// Returns --vrf, --trust, --partial and --dry-run, which report_hosts() reads.
std::vector<OptionSpec> report_options();

// Sends the hosts to the server, and prints the counts and a warning for each ARP proxy. If the
// server discarded suspicious replies that had no MAC address, the command fails after printing,
// because real hosts may be among them. The fields of `more_json` are added to JSON output.
CommandResult report_hosts(Context& context, std::vector<transfer::SeenHost> hosts,
                           const boost::json::object& more_json = {});

}  // namespace cli
