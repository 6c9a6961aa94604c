// Connects the synchronizer to the API, the DNS server, the clocks and the output. It runs on the
// command's only thread.
#pragma once

#include <string>

#include "cli/commands.hpp"
#include "syncer/dns/dns_connection.hpp"
#include "syncer/dns/options.hpp"

namespace syncer::dns {

struct Configuration {
  Options options;
  client::Endpoint dns_server;
  Credentials credentials;
  std::string vrf;
  std::string domain;        // The default domain for hostnames, or empty.
  std::string metrics_file;  // Empty if no metrics are written.
};

// Runs the synchronization. It returns after one pass or, in Mode::follow, after SIGTERM or SIGINT.
cli::CommandResult run(cli::Context& context, const Configuration& configuration);

}  // namespace syncer::dns
