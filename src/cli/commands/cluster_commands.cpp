#include <fmt/format.h>

#include <chrono>
#include <limits>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/commands/cluster_status.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/lookup.hpp"
#include "cli/view.hpp"
#include "client/json.hpp"
#include "net/loopback.hpp"

namespace cli {

namespace {

const OptionSpec config_option = {"config", 0, "FILE",
                                  "configuration file (cluster.json) of the node to connect to, as "
                                  "an alternative to --server"};

CommandResult check_node_id(const Arguments& arguments) {
  const auto id = parse_number("ID", arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return std::unexpected(usage(id.error()));
  return {};
}

CommandResult check_add_node(const Arguments& arguments) {
  if (auto checked = check_node_id(arguments); !checked) return checked;
  const auto address = client::parse_endpoint(arguments.positional(1));
  if (!address) {
    return std::unexpected(usage(fmt::format("ADDR '{}' {}: it must be host:port",
                                             arguments.positional(1), address.error())));
  }
  return {};
}

// A cluster that was begun as `localhost` is found by nobody elsewhere, whoever is added.
void warn_of_localhost(Context& context, const boost::json::object& status) {
  const boost::json::value* const value = status.if_contains("members");
  if (value == nullptr || !value->is_array()) return;
  std::vector<const boost::json::object*> hidden;
  std::size_t members = 0;
  for (const boost::json::value& member : value->as_array()) {
    if (!member.is_object()) continue;
    ++members;
    const auto address = client::parse_endpoint(text_of(member.as_object(), "addr"));
    if (address && net::is_loopback(address->host)) hidden.push_back(&member.as_object());
  }
  if (hidden.size() == members) return;  // all on this machine
  for (const boost::json::object* member : hidden)
    print_message(context, fmt::format(
        "Warning: node {0} has the address {1}, which other machines cannot reach. Change it with "
        "`ipam cluster set-address {0} HOST:PORT` (see docs/run/membership.md)",
        text_of(*member, "node_id"), text_of(*member, "addr")));
}

// Fails only if the status lists the node as a learner.
std::expected<void, std::string> check_is_voter(const boost::json::object& status,
                                                std::uint64_t id) {
  const boost::json::value& members = client::member(status, "members");
  for (const boost::json::value& node : client::elements_of(members)) {
    if (client::whole_number_of(client::member(node, "node_id")) != id ||
        client::member(node, "voter") != boost::json::value(false))
      continue;
    const std::string error = client::string_of(client::member(node, "connection_error"));
    if (error.empty())
      return std::unexpected(
          "has not responded or is still catching up. Follow it with `ipam cluster status`");
    return std::unexpected(
        fmt::format("cannot be reached: {}. It joins automatically once it can be. To correct "
                    "its address, run `ipam cluster set-address {} HOST:PORT`",
                    error, id));
  }
  return {};
}

// The node has been added whatever happens here, so a failed request is no error.
void await_voter(Context& context, std::uint64_t id) {
  constexpr std::chrono::seconds patience{3};
  constexpr std::chrono::milliseconds pause{100};
  const client::RetryClock& clock = context.hooks.retry_clock;
  const auto deadline = clock.now() + patience;
  boost::json::object status;
  while (const auto response = context.client.get("/cluster/status")) {
    if (const auto parsed = context.client.object(*response)) status = *parsed;
    if (check_is_voter(status, id).has_value() || clock.now() >= deadline) break;
    clock.wait_until({}, clock.now() + pause);
  }
  warn_of_localhost(context, status);
  if (auto checked = check_is_voter(status, id); !checked)
    context.client.warn(
        fmt::format("node {} is not a voter yet, because it {}", id, checked.error()));
}

CommandResult add_node(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return std::unexpected(usage(id.error()));
  boost::json::object body;
  body["node_id"] = *id;
  body["addr"] = context.arguments.positional(1);
  auto answer = context.client.post("/cluster/nodes", body);
  if (!answer) return std::unexpected(answer.error());
  print_result(context, fmt::format("Node {} added successfully", *id));
  context.io.out.flush();
  await_voter(context, *id);
  return {};
}

CommandResult set_address(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return std::unexpected(usage(id.error()));
  boost::json::object body;
  body["addr"] = context.arguments.positional(1);
  auto answer = context.client.patch(fmt::format("/cluster/nodes/{}", *id), body);
  if (!answer) return std::unexpected(answer.error());
  const std::string address = printable(context.arguments.positional(1));
  return print(context, {.message = fmt::format("Node {} is at {} now", *id, address)});
}

CommandResult remove_node(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return std::unexpected(usage(id.error()));
  auto answer = context.client.remove(fmt::format("/cluster/nodes/{}", *id));
  if (!answer) return std::unexpected(answer.error());
  print_result(context, fmt::format("Node {} removed successfully", *id));
  context.io.print_note("Note: any keys on the removed node and in its invitation remain valid. "
                        "Erase them, or change the cluster's keys (see docs/run/tls.md)");
  return {};
}

CommandResult check_transfer_leader(const Arguments& arguments) {
  const auto text = arguments.get("node-id");
  if (!text) return {};
  const auto id = parse_number("--node-id", *text, 1, std::numeric_limits<std::int64_t>::max());
  if (!id) return std::unexpected(usage(id.error()));
  return {};
}

CommandResult transfer_leader(Context& context) {
  boost::json::object body;
  if (const auto text = context.arguments.get("node-id"))
    body["node_id"] = *parse_number("--node-id", *text, 1,
                                    std::numeric_limits<std::int64_t>::max());
  auto answer = context.client.post("/cluster/transfer-leader", body);
  if (!answer) return std::unexpected(answer.error());
  const auto new_leader = [&]() -> std::expected<std::string, CommandError> {
    TRY(const auto status, get_object(context, "/cluster/status"));
    return fmt::format("Node {} leads now", printable(text_of(status, "leader_id")));
  };
  return print(context, {.piped = new_leader});
}

CommandResult cut_log(Context& context) {
  auto answer = context.client.post("/cluster/snapshot", {});
  if (!answer) return std::unexpected(answer.error());
  TRY(const auto cut, context.client.object(*answer));
  const std::string text = piped::compacted_log(cut);
  return print(context, {.json = *answer, .csv = text, .piped = text});
}

}  // namespace

std::vector<Command> cluster_commands() {
  return {
      {{"cluster status",
        "Show the status of the cluster as seen by one node.",
        {},
        {config_option,
         {"check", 0, "", "exit with status 1 unless one voter can fail without pausing changes"}},
        {"ipam cluster status --config node1-data/cluster.json",
         "ipam cluster status --server http://localhost:8081", "ipam cluster status --check"}},
       nullptr,
       show_cluster_status,
       true},
      {{"cluster add-node",
        "Tell a running cluster to accept a new node. First prepare that node with 'ipam cluster "
        "join' and start it.",
        {{"ID", "the new node's id, as given to 'ipam cluster join --node-id'"},
         {"ADDR", "host:port at which the other nodes reach the new node (its --raft-addr)"}},
        {config_option},
        {"ipam cluster add-node 4 node4.example.com:5004 --server http://localhost:8081"}},
       check_add_node,
       add_node,
       true},
      {{"cluster set-address",
        "Change the Raft address of a node. This is the host:port at which the other nodes reach "
        "it.",
        {{"ID", "the node's id"},
         {"ADDR", "new host:port at which the other nodes reach the node"}},
        {config_option},
        {"ipam cluster set-address 3 node3.example.net:5003 --server http://localhost:8081"}},
       check_add_node,
       set_address,
       true},
      {{"cluster remove-node",
        "Remove a node from the cluster.",
        {{"ID", "the node's id"}},
        {config_option},
        {"ipam cluster remove-node 4 --config node1-data/cluster.json"}},
       check_node_id,
       remove_node,
       true},
      {{"cluster transfer-leader",
        "Make another node the leader. The leader coordinates all changes.",
        {},
        {{"node-id", 0, "ID", "id of the new leader (default: the most up-to-date node)"},
         config_option},
        {"ipam cluster transfer-leader --node-id 2 --server http://localhost:8081",
         "ipam cluster transfer-leader --config node1-data/cluster.json"}},
       check_transfer_leader,
       transfer_leader,
       true},
      {{"cluster snapshot",
        "Compact the Raft log of a node. The node saves its current data to its database file, and "
        "deletes old log entries.",
        {},
        {config_option},
        {"ipam cluster snapshot --server http://localhost:8081",
         "ipam cluster snapshot --config node1-data/cluster.json"}},
       nullptr,
       cut_log,
       true},
  };
}

}  // namespace cli
