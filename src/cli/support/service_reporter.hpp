// Reports the status of a command such as `dns sync` to the server, for `ipam service list`. The
// command's thread owns the reporter. A long-running command gets a second thread with its own
// connection, so that a slow server never delays the command and long work never delays a report.
#pragma once

#include <memory>
#include <string>

#include "api/services/service_report.hpp"
#include "cli/commands.hpp"

namespace cli {

using api::ServiceState;
using api::ServiceStatus;

// Adds --name and --expect-every.
CommandSpec with_service_options(CommandSpec spec);
// Checks these two options. It accepts any command that does not have --expect-every.
CommandResult check_service_options(const CommandSpec& spec, const Arguments& arguments);

// The default name of a service contains a hash of the kind, the VRF and the target.
struct ServiceDescription {
  std::string kind;         // REQUIRES: api::is_service_word(kind).
  std::string vrf = {};     // This is a name or an ID. It is empty for the default VRF.
  std::string target = {};  // This names the zones, the file or the networks.
  bool is_single_run = false;
};

class ServiceReporter {
 public:
  // The reporter does nothing in a dry run, or in a single run without --expect-every. `context`
  // must outlive it.
  ServiceReporter(Context& context, ServiceDescription description);
  ServiceReporter(const ServiceReporter&) = delete;
  ServiceReporter& operator=(const ServiceReporter&) = delete;
  // Sends the last status if the server does not have it yet. This is the only report of a single
  // run. It waits for at most three seconds, after a report that is in flight has ended.
  ~ServiceReporter();

  // Call this after every round of work. The state `ok` also records a success. Messages beyond the
  // limits of a report are truncated or dropped. It never waits for the network. If a report fails,
  // a warning is printed once. REQUIRES: the names of the counts satisfy api::is_service_word().
  void update(ServiceStatus status);

 private:
  class Sender;
  std::unique_ptr<Sender> sender_;  // It is null if nothing is reported.
};

}  // namespace cli
