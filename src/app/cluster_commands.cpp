#include "app/cluster_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <limits>

#include "app/node_directory.hpp"
#include "app/start_advice.hpp"
#include "app/state_directory.hpp"
#include "base/shell_quoting.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/client/client.hpp"
#include "cli/commands.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/new_file.hpp"
#include "server/config/secret.hpp"

namespace server {

using cli::CommandError;
using cli::failed;
using cli::usage;

namespace {

constexpr std::uint64_t id_max = std::numeric_limits<std::int64_t>::max();

enum class CommandKind : std::uint8_t { init, join };

cli::CommandSpec make_spec(CommandKind kind) {
  const bool init = kind == CommandKind::init;
  cli::CommandSpec spec{init ? "cluster init" : "cluster join",
                        init ? "Prepare a first node that you secure yourself. This creates its "
                               "data directory and its configuration file (cluster.json). For a "
                               "cluster with its own keys, use 'ipam cluster create'."
                             : "Prepare another node for a cluster. This creates its data "
                               "directory and its configuration file. To join a running cluster "
                               "without an invitation, start the node and then run 'ipam cluster "
                               "add-node'."};
  const std::string required = "; required without --invitation";
  const std::string raft_addr_note = init ? " (default localhost:5000)" : required;
  spec.options = {
      {"node-id", 0, "N",
       "number that identifies this node in the cluster" + (init ? " (default 1)" : required)},
      {"cluster-id", 0, "N", "cluster id, which must be the same on all nodes (default 1)"},
      {"raft-addr", 0, "ADDR", "host:port at which other nodes reach this node" + raft_addr_note},
      {"data-dir", 0, "DIR", "data directory to create (default ipam-cluster-data)"},
      {"initial-members", 0, "LIST",
       "nodes that form the cluster, each as ID:HOST:PORT, such as \"1:n1:5001,2:n2:5002\"" +
           (init ? std::string(" (default: only this node)")
                 : required + ". For a new cluster, list all nodes. To join a running cluster, "
                              "list existing nodes and leave this node out")},
      {"api-addr", 0, "ADDR", "host:port on which this node serves the API (default 0.0.0.0:8080)"},
      {"secret-file", 0, "FILE",
       "file with the secret that nodes use to authenticate each other, such as a copy of another "
       "node's cluster.secret. You can instead set IPAM_CLUSTER_SECRET_FILE to the path, or "
       "IPAM_CLUSTER_SECRET to the secret" +
           (init ? std::string(". By default, a new secret is generated") : std::string())},
  };
  if (init) {
    spec.options.push_back({"single-node", 0, "",
                            "create a cluster with this node as its only member"});
    spec.examples = {
        "ipam cluster init --node-id 1 --cluster-id 100 --raft-addr localhost:5001 --single-node",
        "ipam cluster init --node-id 1 --raft-addr n1:5001 --data-dir node1-data "
        "--initial-members \"1:n1:5001,2:n2:5002,3:n3:5003\""};
  } else {
    spec.options.insert(spec.options.begin(),
                        cli::OptionSpec{"invitation", 0, "FILE",
                                        "file from 'ipam cluster invite', or - for standard input. "
                                        "The directory then has the same default as in 'ipam "
                                        "cluster create'"});
    spec.examples = {
        "ipam cluster join --invitation node2.invitation",
        "ipam cluster join --node-id 2 --raft-addr n2:5002 --data-dir node2-data "
        "--initial-members \"1:n1:5001,2:n2:5002,3:n3:5003\""};
  }
  return spec;
}

std::expected<void, CommandError> read_ids(const cli::Arguments& arguments, ClusterConfig& config) {
  const auto node_id =
      cli::parse_number("--node-id", arguments.get("node-id").value_or("1"), 1, id_max);
  if (!node_id) return std::unexpected(usage(node_id.error()));
  const auto cluster_id =
      cli::parse_number("--cluster-id", arguments.get("cluster-id").value_or("1"), 1, id_max);
  if (!cluster_id) return std::unexpected(usage(cluster_id.error()));
  config.node_id = *node_id;
  config.cluster_id = *cluster_id;
  return {};
}

std::expected<void, CommandError> read_addresses(const cli::Arguments& arguments,
                                                 ClusterConfig& config) {
  config.raft_addr = "localhost:5000";
  if (auto read = read_address_option(arguments, "raft-addr", config.raft_addr); !read) return read;
  return read_address_option(arguments, "api-addr", config.api_addr);
}

// What the list of founders must fulfil, in the words of the flags.
std::expected<void, CommandError> check_members(const ClusterConfig& config) {
  const auto self = config.initial_members.find(config.node_id);
  if (self == config.initial_members.end()) {
    if (config.join) return {};  // waits until the cluster adds it
    return std::unexpected(
        usage(fmt::format("--initial-members does not include --node-id {}; add this "
                          "node to the list",
                          config.node_id)));
  }
  if (self->second != config.raft_addr) {
    return std::unexpected(
        usage(fmt::format("--initial-members has {} for node {}, but --raft-addr is {}",
                          self->second, config.node_id, config.raft_addr)));
  }
  if (const auto checked = check_cluster_config(config); !checked)
    return std::unexpected(usage("--initial-members: " + checked.error()));
  return {};
}

std::expected<ClusterConfig, CommandError> make_config(CommandKind kind,
                                                       const cli::Arguments& arguments) {
  ClusterConfig config;
  config.join = kind == CommandKind::join;
  if (config.join) {
    std::string missing;
    for (const char* option : {"node-id", "raft-addr", "initial-members"}) {
      if (arguments.has(option)) continue;
      missing += fmt::format("{}--{}", missing.empty() ? "" : ", ", option);
    }
    if (!missing.empty())
      return std::unexpected(usage(fmt::format("'ipam cluster join' needs {}", missing)));
  }
  if (auto done = read_ids(arguments, config); !done) return std::unexpected(done.error());
  if (auto done = read_addresses(arguments, config); !done) return std::unexpected(done.error());
  config.data_dir = arguments.get("data-dir").value_or(std::string(cluster_data_dir_default));
  if (config.data_dir.empty()) return std::unexpected(usage("--data-dir must not be empty"));
  if (const auto list = arguments.get("initial-members")) {
    auto members = parse_initial_members(*list);
    if (!members) return std::unexpected(usage("--initial-members: " + members.error()));
    config.initial_members = std::move(*members);
  } else {
    config.initial_members.emplace(config.node_id, config.raft_addr);
  }
  if (arguments.has("single-node") && config.initial_members.size() > 1)
    return std::unexpected(
        usage("--single-node cannot be combined with several --initial-members"));
  config.enable_single_node =
      arguments.has("single-node") || !arguments.has("initial-members");
  if (auto checked = check_members(config); !checked) return std::unexpected(checked.error());
  return config;
}

}  // namespace

std::expected<void, CommandError> prepare_directory(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error = link_state_directory(directory);
  if (error)
    return std::unexpected(failed(fmt::format("cannot link {}: {}", directory, error.message())));
  const auto status = fs::status(directory, error);
  if (fs::exists(status) && !fs::is_directory(status)) {
    return std::unexpected(failed(
        fmt::format("{} exists and is not a directory; choose another --data-dir", directory)));
  }
  // A write-ahead log without its database, too: it would be taken for that of a new one.
  for (const std::string_view name : {cluster_config_name, std::string_view("raft.db"),
                                      std::string_view("state.db"), std::string_view("raft.db-wal"),
                                      std::string_view("state.db-wal")}) {
    // symlink_status: a dangling link is something, too.
    if (!fs::exists(fs::symlink_status(fs::path(directory) / name, error))) continue;
    const std::string_view reuse =
        fs::exists(fs::path(directory) / cluster_config_name, error)
            ? "to replace that node, first empty it (see docs/run/membership.md), or "
            : "";
    return std::unexpected(failed(fmt::format(
        "{} already holds data ({}): {}choose another --data-dir", directory, name, reuse)));
  }
  error = make_data_directory(directory);
  if (error)
    return std::unexpected(failed(fmt::format("cannot create {}: {}", directory, error.message())));
  return {};
}

namespace {

// What the nodes prove to each other, and how the others come by it.
void print_secret(const ClusterConfig& config, bool has_secret, cli::Io& io) {
  const std::string file =
      (std::filesystem::path(config.data_dir) / cluster_secret_name).string();
  if (!has_secret) {
    io.out << fmt::format(
        "Cluster secret: none. To use --peer-auth required, copy cluster.secret from\n"
        "  the first node to {}\n",
        file);
    return;
  }
  io.out << fmt::format("Cluster secret: {}\n", file);
  if (config.join || config.initial_members.size() == 1) return;
  io.print_steps(
      "  Copy it to the other nodes for `ipam cluster join --secret-file FILE`.\n"
      "  When every node has the secret, start each server with --peer-auth required.\n");
}

void print_written(const ClusterConfig& config, const std::string& file, bool has_secret,
                   cli::Io& io) {
  const bool founder = config.initial_members.contains(config.node_id);
  io.out << fmt::format("{} node {} of cluster {}\n", config.join ? "Joined" : "Initialized",
                        config.node_id, config.cluster_id);
  io.out << fmt::format("Config: {}\nRaft address: {}\nMembers:\n", file, config.raft_addr);
  for (const auto& [id, address] : config.initial_members)
    io.out << fmt::format("  {}  {}\n", id, address);
  print_secret(config, has_secret, io);
  io.print_steps(start_advice(config, file, EarlierUse::none));
  if (!founder) {
    io.print_steps(fmt::format(
        "Node {} is not a member yet, so it waits until the cluster adds it.\n"
        "To add the node, run this command on a member:\n"
        "  ipam cluster add-node {} {} --config FILE\n",
        config.node_id, config.node_id, base::shell_word(config.raft_addr)));
  }
}

// Puts the given secret into the data directory, or for a first node a new one. One that lies there
// already stays: it was put there for this. Whether there is one now.
std::expected<bool, CommandError> write_secret(const ClusterConfig& config,
                                               const std::optional<std::string>& given) {
  const auto kept = kept_cluster_secret(config.data_dir);
  if (!kept) return std::unexpected(failed(kept.error()));
  if (!given && (*kept || config.join)) return kept->has_value();
  const std::string secret = given ? *given : new_cluster_secret();
  if (const auto written = keep_cluster_secret(config.data_dir, secret); !written)
    return std::unexpected(failed(written.error()));
  return true;
}

cli::CommandResult write_config(CommandKind kind, const cli::Arguments& arguments, cli::Io& io,
                                const cli::Environment& environment) {
  const auto config = make_config(kind, arguments);
  if (!config) return std::unexpected(config.error());
  if (arguments.get("secret-file") == "")
    return std::unexpected(usage("--secret-file must not be empty"));
  const auto given =
      given_cluster_secret(arguments.get("secret-file").value_or(""), environment);
  if (!given) return std::unexpected(usage(given.error()));
  const std::string text = serialize_cluster_config(*config);
  // The one field that is not checked by itself; JSON holds nothing but UTF-8.
  if (!parse_cluster_config(text, "")) return std::unexpected(usage("--data-dir must be UTF-8"));
  if (const auto ready = prepare_directory(config->data_dir); !ready)
    return std::unexpected(ready.error());
  // Before cluster.json, with which the directory counts as made.
  const auto has_secret = write_secret(*config, *given);
  if (!has_secret) return std::unexpected(has_secret.error());
  const std::string file =
      (std::filesystem::path(config->data_dir) / cluster_config_name).string();
  if (const auto written = write_new_file(file, text); !written)
    return std::unexpected(failed(written.error()));
  if (arguments.get("output") == "json") {
    io.out << text;
  } else {
    print_written(*config, file, *has_secret, io);
  }
  return {};
}

cli::CommandResult accept_invitation(const std::string& source, const cli::Arguments& arguments,
                                     cli::Io& io) {
  for (const char* option :
       {"node-id", "cluster-id", "raft-addr", "initial-members", "secret-file"})
    if (arguments.has(option))
      return std::unexpected(
          usage(fmt::format("--{} cannot be combined with --invitation, which sets it", option)));
  TRY(Invitation node, read_invitation(source, io));
  ClusterConfig& config = node.config;
  if (auto read = read_address_option(arguments, "api-addr", config.api_addr); !read) return read;
  TRY(const auto directory, choose_directory(arguments, default_node_directory(config.node_id)));
  return create_node_directory(node, directory, arguments, io);
}

int run(CommandKind kind, const std::vector<std::string>& args, cli::Io& io,
        const cli::Environment& environment) {
  const auto command = [kind, &io, &environment](const cli::Arguments& arguments) {
    if (const auto source = arguments.get("invitation"))
      return accept_invitation(*source, arguments, io);
    return write_config(kind, arguments, io, environment);
  };
  return cli::run_foreign(make_spec(kind), args, io, command);
}

}  // namespace

cli::CommandSpec cluster_init_spec() { return make_spec(CommandKind::init); }
cli::CommandSpec cluster_join_spec() { return make_spec(CommandKind::join); }

int cluster_init(const std::vector<std::string>& args, cli::Io& io,
                 const cli::Environment& environment) {
  return run(CommandKind::init, args, io, environment);
}

int cluster_join(const std::vector<std::string>& args, cli::Io& io,
                 const cli::Environment& environment) {
  return run(CommandKind::join, args, io, environment);
}

std::expected<std::map<std::uint64_t, std::string>, std::string> parse_initial_members(
    std::string_view text) {
  std::map<std::uint64_t, std::string> members;
  const std::string_view form = "each member must be ID:HOST:PORT";
  for (const std::string_view given : base::split(text, ",")) {
    const std::string_view part = base::trim(given, " ");
    const std::size_t colon = part.find(':');
    const auto id = base::parse_integer<std::uint64_t>(part.substr(0, colon));
    if (colon == std::string_view::npos || !id)
      return std::unexpected(fmt::format("'{}': {}", part, form));
    if (*id == 0 || *id > id_max)
      return std::unexpected(fmt::format("'{}': a node id must be from 1 to {}", part, id_max));
    const std::string_view address = part.substr(colon + 1);
    const auto endpoint = client::parse_endpoint(address);
    if (!endpoint) return std::unexpected(fmt::format("'{}' {}: {}", part, endpoint.error(), form));
    if (!members.emplace(*id, std::string(address)).second)
      return std::unexpected(fmt::format("duplicate node id {}", *id));
  }
  return members;
}

}  // namespace server
