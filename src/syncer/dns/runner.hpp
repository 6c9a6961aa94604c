// Connects the synchronizer to the API, the DNS server, the clocks and the output. It runs on the
// command's only thread.
#pragma once

#include <string>

#include "cli/commands.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/options.hpp"

namespace syncer::dns {

struct Configuration {
  Options options;
  client::Endpoint dns_server;
  Key key;
  std::string vrf;
  std::string domain;        // It may be empty.
  std::string metrics_file;  // It may be empty.
};

// Returns after one pass, or after SIGTERM or SIGINT in Mode::follow.
cli::CommandResult run(cli::Context& context, const Configuration& configuration);

}  // namespace syncer::dns
