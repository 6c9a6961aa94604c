#include "app/invitation_commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <filesystem>
#include <limits>
#include <optional>
#include <random>
#include <string>

#include "app/node_directory.hpp"
#include "app/recovery/restore_command.hpp"
#include "app/start_advice.hpp"
#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "cli/common/draft_file.hpp"
#include "client/json.hpp"
#include "net/authority.hpp"
#include "net/loopback.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/new_file.hpp"
#include "server/config/options.hpp"
#include "server/config/secret.hpp"
#include "server/config/settings.hpp"

namespace server {
namespace {

constexpr std::uint16_t raft_port_default = 5000;
constexpr std::chrono::seconds authority_lifetime = std::chrono::years(20);
// Machines whose clocks are behind by less than this accept a new CA.
constexpr std::chrono::seconds authority_backdating = std::chrono::days(1);

// Sets the node's ID and its addresses. `address` is HOST or HOST:PORT.
cli::CommandResult identify_node(const std::string& id, const std::string& address,
                                 ClusterConfig& config) {
  const auto number =
      cli::parse_number("the node's ID", id, 1, std::numeric_limits<std::int64_t>::max());
  if (!number) return std::unexpected(cli::usage(number.error()));
  auto endpoint = client::parse_endpoint(address);
  if (const auto host = parse_host(address)) endpoint = client::Endpoint{*host, raft_port_default};
  if (!endpoint || endpoint->host == "0.0.0.0" || endpoint->host == "::")
    return std::unexpected(cli::usage(fmt::format(
        "'{}' must be the HOST or HOST:PORT at which other nodes reach the node, such as "
        "node1.example.com",
        cli::printable(address))));
  config.node_id = *number;
  config.raft_addr = client::to_string(*endpoint);
  if (config.raft_addr.starts_with('[')) config.api_addr = "[::]:8080";
  config.data_dir = ".";
  return {};
}

cli::CommandResult add_new_keys(const std::string& ca_name, Invitation& node) {
  const std::time_t now = std::time(nullptr);
  const auto authority = net::create_authority(ca_name, now - authority_backdating.count(),
                                               now + authority_lifetime.count());
  if (!authority) return std::unexpected(cli::failed(authority.error()));
  node.files = {{"ca.pem", authority->certificate},
                {"ca.key", authority->key},
                {std::string(cluster_secret_name), new_cluster_secret() + "\n"}};
  node.config.settings.insert({{"auth", "required"},
                               {"peer_auth", "required"},
                               {"peer_tls_ca", "ca.pem"},
                               {"peer_tls_ca_key", "ca.key"}});
  return {};
}

cli::CommandResult create_cluster(const cli::Arguments& arguments, cli::OutputFormat,
                                  const cli::Hooks&, cli::Io& io) {
  Invitation node;
  ClusterConfig& config = node.config;
  const std::string id = arguments.get("node-id").value_or("1");
  TRY_VOID(identify_node(id, arguments.positional(0), config));
  listen_on_both_families(config);
  TRY_VOID(read_address_option(arguments, "api-addr", config.api_addr));
  if (arguments.has("name")) {
    const std::string names = fmt::format("{}", fmt::join(arguments.all("name"), ","));
    ServerOptions checked;
    TRY_VOID(apply_setting(server_setting("tls-names"), "--name", names, checked));
    config.settings["tls_names"] = names;
  }
  // Nine digits are easy to compare, and fit into the integers of every client.
  std::random_device random;
  config.cluster_id =
      std::uniform_int_distribution<std::uint64_t>(100'000'000, 999'999'999)(random);
  TRY_VOID(add_new_keys(fmt::format("ipam cluster {}", config.cluster_id), node));
  TRY(const auto directory, choose_directory(arguments, default_node_directory(config.node_id)));
  if (const auto backup = arguments.get("from"))
    return restore_backup(*backup, node, directory, arguments, io);
  config.initial_members = {{config.node_id, config.raft_addr}};
  return create_node_directory(node, directory, arguments, io);
}

cli::CommandResult generate_keys(const cli::Arguments& arguments, cli::OutputFormat,
                                 const cli::Hooks&, cli::Io& io) {
  const std::filesystem::path directory = arguments.positional(0);
  if (directory.empty()) return std::unexpected(cli::usage("the directory must not be empty"));
  std::error_code ec = make_data_directory(directory);
  if (ec || !std::filesystem::is_empty(directory, ec))
    return std::unexpected(
        cli::failed(fmt::format("cannot write keys to {}: {}. Name a new directory",
                                directory.string(), ec ? ec.message() : "it is not empty")));
  // Clients look up a CA by its name, so the old and the new CA get different ones.
  Invitation made;
  TRY_VOID(add_new_keys(fmt::format("ipam cluster CA {:08x}", std::random_device()()), made));
  for (const auto& [name, content] : made.files)
    if (const auto written = write_new_file(directory / name, content, base::owner_only); !written)
      return std::unexpected(cli::failed(written.error()));
  io.out << fmt::format("Wrote ca.pem, ca.key and cluster.secret to {}\n"
                        "No node uses them yet. Copy them to each node over SSH, and install them "
                        "in the order of\n\"Change the keys\" in docs/run/tls.md.\n",
                        directory.string());
  return {};
}

// Looks in the same order as cli::choose_target().
std::string find_member_config(const cli::Context& context) {
  const auto in = [](std::string_view directory) {
    return fmt::format("{}/{}", directory, cluster_config_name);
  };
  if (const auto file = named_config_file(context.arguments, context.environment)) return *file;
  if (!context.hooks.has_database(std::string(cluster_data_dir_default)))
    for (const cli::RunningServer& server : context.hooks.machine_servers())
      if (server.cluster_id != 0) return in(server.data_dir);
  return in(cluster_data_dir_default);
}

std::expected<Invitation, cli::CommandError> read_member_keys(cli::Context& context) {
  const std::string file = find_member_config(context);
  if (::access(file.c_str(), R_OK) != 0)
    return std::unexpected(cli::failed(fmt::format(
        "cannot read {}. An invitation needs the keys in a member's data directory, so run this "
        "command as root on a member, or name its directory with --db",
        file)));
  const auto member = read_cluster_config(file);
  if (!member) return std::unexpected(cli::failed(member.error()));
  if (!member->has_authority())
    return std::unexpected(cli::failed(
        "this cluster was not made by `ipam cluster create`, so it has no keys for an invitation. "
        "Use `ipam cluster join` and `ipam cluster add-node` (see docs/run/own-ca.md)"));
  auto invitation = draft_invitation(*member, file);
  if (!invitation) return std::unexpected(cli::failed(invitation.error()));
  if (member->settings.contains("tls_cert"))
    context.client.warn("the invitation lacks this node's tls_cert and tls_key, so install a "
                        "certificate for the API on the new node too (see docs/run/tls.md)");
  return std::move(*invitation);
}

// Lists the other members in `invited`, and returns whether the node is a member already.
std::expected<bool, cli::CommandError> list_other_members(cli::Client& api,
                                                          ClusterConfig& invited) {
  TRY(const std::string response, api.get("/cluster/status"));
  TRY(const auto status, api.object(response));
  if (client::whole_number_of(client::member(status, "cluster_id")) != invited.cluster_id)
    return std::unexpected(
        cli::failed("the server and the data directory belong to different clusters; "
                    "run this command without --server and IPAM_SERVER"));
  const auto is_local = [](const std::string& address) {
    const auto endpoint = client::parse_endpoint(address);
    return endpoint && net::is_loopback(endpoint->host);
  };
  bool is_member = false;
  const boost::json::value& members = client::member(status, "members");
  for (const boost::json::value& member : client::elements_of(members)) {
    const std::uint64_t id = client::whole_number_of(client::member(member, "node_id")).value_or(0);
    const std::string address = client::string_of(client::member(member, "addr"));
    if ((id == invited.node_id) != (address == invited.raft_addr))
      return std::unexpected(cli::failed(fmt::format(
          "node {0} is already a member at {1}. Choose another ID and address, or first run `ipam "
          "cluster remove-node {0}`",
          id, cli::printable(address))));
    if (is_local(address) != is_local(invited.raft_addr))
      api.warn(fmt::format("other machines cannot reach {} (see docs/run/membership.md)",
                           is_local(address) ? address : invited.raft_addr));
    if (id == invited.node_id)
      is_member = true;
    else
      invited.initial_members[id] = address;
  }
  return is_member;
}

// A shell creates the file of a redirection with its umask, which usually lets everybody read it.
cli::CommandResult make_output_private() {
  struct stat output = {};
  if (::fstat(STDOUT_FILENO, &output) != 0 || !S_ISREG(output.st_mode) ||
      ::fchmod(STDOUT_FILENO, S_IRUSR | S_IWUSR) == 0)
    return {};
  return std::unexpected(cli::failed("cannot make the output file private; use --file or a pipe"));
}

std::string describe_invitation(const Invitation& invitation, bool was_member,
                                const std::string& file) {
  std::vector<std::string> names;
  names.reserve(invitation.files.size());
  for (const auto& entry : invitation.files) names.push_back(entry.first);
  return fmt::format(
      "Node {} at {} {}.\n"
      "The invitation{} contains the CA's private key and the cluster secret.\n"
      "Its files are {}.\n"
      "It does not expire and gives full access to the cluster, so keep it secret.\n\n"
      "Pass it to this command on the new node:\n  ipam cluster join --invitation {}\n",
      invitation.config.node_id, invitation.config.raft_addr,
      was_member ? "is already a member" : "was added, and will vote when it has caught up",
      file == "-" ? "" : " in " + file, fmt::join(names, ", "),
      base::shell_word(std::filesystem::path(file).filename().string()));
}

cli::CommandResult check_invite(const cli::Arguments& arguments) {
  const std::string file = arguments.get("file").value_or("-");
  if (file.empty()) return std::unexpected(cli::usage("--file must not be empty"));
  struct stat target = {};
  if (file != "-" && ::stat(file.c_str(), &target) == 0 && !S_ISREG(target.st_mode))
    return std::unexpected(cli::usage(
        fmt::format("--file '{}' is not a regular file. Name a file, or - for standard output",
                    cli::printable(file))));
  ClusterConfig config;
  return identify_node(arguments.positional(0), arguments.positional(1), config);
}

cli::CommandResult invite_node(cli::Context& context) {
  const cli::Arguments& arguments = context.arguments;
  TRY(Invitation invitation, read_member_keys(context));
  ClusterConfig& config = invitation.config;
  TRY_VOID(identify_node(arguments.positional(0), arguments.positional(1), config));
  TRY(const bool was_member, list_other_members(context.client, config));
  const std::string text = encode_invitation(invitation);
  if (const auto usable = decode_invitation(text); !usable)
    return std::unexpected(cli::failed(usable.error()));

  // The output is prepared first, so that a wrong path adds no member.
  const std::string file = arguments.get("file").value_or(
      context.io.is_terminal && context.io.width > 0
          ? fmt::format("node{}.invitation", config.node_id)
          : "-");
  std::optional<cli::DraftFile> draft;
  if (file == "-") {
    TRY_VOID(make_output_private());
  } else if (!draft.emplace(file).write(text) || !draft->sync()) {
    return std::unexpected(cli::failed(draft->error()));
  }
  if (!was_member) {
    const boost::json::object body{{"node_id", config.node_id}, {"addr", config.raft_addr}};
    TRY_VOID(context.client.post("/cluster/nodes", body));
  }
  if (draft && !draft->finish(true)) return std::unexpected(cli::failed(draft->error()));
  if (!draft) context.io.out << text;
  const std::string steps = describe_invitation(invitation, was_member, file);
  if (draft) context.io.print_steps(steps);
  else context.io.err << context.io.err_hints().in_steps(steps);
  return {};
}

cli::PositionalSpec node_host_argument() {
  return {"HOST", fmt::format("name or IP address at which other nodes and clients reach the node. "
                              "Append :PORT for another Raft port than {}",
                              raft_port_default)};
}

cli::CommandSpec create_cluster_spec() {
  cli::CommandSpec spec{
      "cluster create",
      "Prepare the first node of a secured cluster. The cluster requires tokens, peer "
      "authentication and TLS, and renews its own certificates.",
      {node_host_argument()},
      {{.name = "name",
        .value_name = "HOST",
        .help = "another name or IP address for the certificates of all nodes, such as that of a "
                "load balancer",
        .repeats = true},
       {"data-dir", 0, "DIR",
        "data directory to create (default: that of the systemd unit if it is installed and you "
        "are root, and otherwise ipam-cluster-data)"},
       {"node-id", 0, "N", "number that identifies this node in the cluster (default 1)"},
       {"api-addr", 0, "ADDR", "host:port on which this node serves the API (default: port 8080)"},
       {"from", 0, "FILE", "backup whose data the cluster starts with, or - for standard input"}},
      {"ipam cluster create node1.example.com --name ipam.example.com",
       "ipam cluster create 192.0.2.1:5001 --data-dir node1-data --from ipam.db"}};
  for (cli::OptionSpec option : restoration_options()) {
    option.needs = "from";
    spec.options.push_back(std::move(option));
  }
  return spec;
}

cli::CommandSpec invite_node_spec() {
  return {"cluster invite",
          "Add a node and write its invitation. Run this on a member of a cluster that 'ipam "
          "cluster create' made. The invitation holds the cluster's keys and shared settings. For "
          "a node that is already a member, the command only writes the invitation.",
          {{"ID", "number that identifies the new node in the cluster"}, node_host_argument()},
          {{"file", 0, "FILE",
            "private file to write (default: nodeID.invitation on a terminal, and otherwise "
            "standard output)"},
           {"config", 0, "FILE", "configuration file (cluster.json) of the local member"}},
          {"ipam cluster invite 2 node2.example.com",
           "ipam cluster invite 3 192.0.2.3:5003 --db node1-data --file node3.invitation"}};
}

cli::CommandSpec generate_keys_spec() {
  return {"cluster keygen",
          "Generate a new CA and cluster secret. The command contacts no node. To change the keys "
          "of a running cluster, install them with 'ipam config set' as docs/run/tls.md describes.",
          {{"DIR", "private directory to create for the keys"}},
          {},
          {"ipam cluster keygen new-keys"}};
}

}  // namespace

std::vector<cli::Command> invitation_commands() {
  return {{.spec = create_cluster_spec(), .perform_alone = create_cluster},
          {.spec = invite_node_spec(),
           .check = check_invite,
           .perform = invite_node,
           .cluster_command = true,
           .ignores_login = true},
          {.spec = generate_keys_spec(), .perform_alone = generate_keys}};
}

}  // namespace server
