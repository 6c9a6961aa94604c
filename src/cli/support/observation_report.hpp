// Sends the hosts that `ipam scan` or `ipam observation import` found, and prints the result.
#pragma once

#include <vector>

#include "cli/commands.hpp"
#include "transfer/sightings/sighting.hpp"

namespace cli {

// Returns --vrf, --trust and --dry-run, which report_hosts() reads.
std::vector<OptionSpec> report_options();

// Prints the counts, and a warning for each ARP proxy. It fails after printing if the server
// dropped responses without a MAC address, because real hosts may be among them. The members
// of `more_json` are added to the output in JSON.
CommandResult report_hosts(Context& context, const std::vector<transfer::SeenHost>& hosts,
                           const boost::json::object& more_json = {});

}  // namespace cli
