// The commands that speak to an API, each as its specification and its handler. Handlers print what
// succeeded and return what failed; run.cpp prints errors.
#pragma once

#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/client.hpp"
#include "cli/common/hints.hpp"
#include "cli/common/output.hpp"
#include "cli/run.hpp"

namespace cli {

struct SavedLogin;

struct Context {
  const Arguments& arguments;
  Client& client;
  OutputFormat format;
  Io& io;
  const Hooks& hooks;
  const Environment& environment;
  // The login is read once, so that a later `ipam login` cannot redirect a running command.
  const SavedLogin* login = nullptr;
  std::string target = {};  // The server or directory and what chose it, for `ipam whoami`.
  Hints hints = {};
};

using CommandResult = std::expected<void, CommandError>;

// What a command that is not one of the CLI's own has around it: parses, shows its help, or
// performs it and prints its failure. The result is the exit code.
int run_foreign(const CommandSpec& spec, const std::vector<std::string>& args, Io& io,
                const std::function<CommandResult(const Arguments&)>& perform);

struct Command {
  CommandSpec spec;
  // Checks what can be checked before any connection is made (wrong usage); may be null.
  CommandResult (*check)(const Arguments&) = nullptr;
  CommandResult (*perform)(Context&) = nullptr;
  bool cluster_command = false;
  // In place of `perform` where the command speaks to nobody.
  CommandResult (*perform_alone)(const Arguments&, OutputFormat, const Hooks&, Io&) = nullptr;
  // Whether this call runs for a long time. It then requires a running server, because opening the
  // database directly would lock everyone else out. May be null.
  bool (*needs_server)(const Arguments&) = nullptr;
  // It runs before a server is chosen, and if it has a result, `perform` does not run. May be null.
  std::optional<CommandResult> (*perform_without_server)(const Arguments&, const Environment&,
                                                         Io&) = nullptr;
  // The command also reads the files of this machine's node, so a saved cluster is of no use.
  bool ignores_login = false;
};

// Each in a file of its own: vrf_commands, network_commands, allocation_commands, lease_commands,
// reservation_commands, search_commands, report_commands, transaction_commands, import_commands,
// export_command, backup_commands, cluster_commands, watch_command, token_commands, plan_commands.
std::vector<Command> vrf_commands();
std::vector<Command> network_commands();
std::vector<Command> vlan_commands();
std::vector<Command> label_commands();
std::vector<Command> field_commands();
std::vector<Command> site_commands();
std::vector<Command> allocation_commands();
std::vector<Command> host_list_commands();
std::vector<Command> lease_commands();
std::vector<Command> reservation_commands();
std::vector<Command> search_commands();
std::vector<Command> report_commands();
std::vector<Command> history_commands();
std::vector<Command> transaction_commands();
std::vector<Command> import_commands();
std::vector<Command> export_commands();
std::vector<Command> backup_commands();
std::vector<Command> cluster_commands();
std::vector<Command> watch_commands();
std::vector<Command> token_commands();
std::vector<Command> grant_commands();
std::vector<Command> service_commands();
std::vector<Command> nat_commands();
std::vector<Command> plan_commands();

// ---- what they share ----

// Prints a line on standard error, and adds the target to each `ipam ...` in it.
void print_message(Context& context, const std::string& message);
// Prints a body as --output json promises: as it came, and a newline.
void print_json(Io& io, const std::string& body);

// --at of what can be asked of the past.
OptionSpec at_option();
void add_at(const Arguments& arguments, Query& query);
// --limit of a list that is whole without it, and --at.
CommandResult check_limit(const Arguments& arguments);

// The file, or standard input where it is called "-". The stream lives as long as what is returned.
class Input {
 public:
  static std::expected<Input, CommandError> open(Context& context, const std::string& name);
  std::istream& stream() { return *stream_; }
  // A read went wrong: what came before it is not the whole file.
  bool is_broken() const;

 private:
  std::unique_ptr<std::ifstream> file_;
  std::istream* stream_ = nullptr;
};

// The id of the network that the user named by net-N or its CIDR, as of --at where that is given.
// `vrf_option` is the option that chooses among networks with the same CIDR.
std::expected<std::string, CommandError> find_network(Context& context, const std::string& name,
                                                      const std::string& vrf_option = "vrf");
// The same in a VRF that may not come from the option.
std::expected<std::string, CommandError> find_network_in(Context& context, const std::string& name,
                                                         const std::optional<std::string>& vrf,
                                                         const std::string& vrf_option);
// The optional NETWORK argument, which is another way to give --network-id.
PositionalSpec network_argument();

}  // namespace cli
