// Sends the hosts that `ipam scan` or `ipam observation import` found, and prints the result.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "transfer/sightings/sighting.hpp"

namespace cli {

// Returns --vrf, --trust, --partial and --dry-run, which report_hosts() reads.
std::vector<OptionSpec> report_options();

struct HostReport {
  std::vector<transfer::SeenHost> hosts = {};
  std::optional<std::uint64_t> began_at_revision = {};  // The revision before the first probe.
  boost::json::object more_json = {};                   // These members are added to JSON output.
  bool is_damaged = false;                              // The file had unreadable leases.
};

struct ReportedHosts {
  CommandResult result = {};
  std::size_t count = 0;                   // A host with several kinds of evidence counts once.
  std::vector<std::string> warnings = {};  // They name the evidence that the server dropped.
};

// Sends the hosts to the server, and prints the counts and the warnings. If the server discarded
// suspicious replies that had no MAC address, the command fails after printing, because real hosts
// may be among them.
ReportedHosts report_hosts(Context& context, HostReport report);

}  // namespace cli
