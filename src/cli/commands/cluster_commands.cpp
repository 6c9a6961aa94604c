#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <limits>

#include "cli/commands.hpp"
#include "client/json.hpp"
#include "net/loopback.hpp"

namespace cli {

namespace {

const OptionSpec config_option = {"config", 0, "FILE",
                                  "configuration file (cluster.json) of the node to connect to, as "
                                  "an alternative to --server"};

std::string or_dash(const boost::json::object& object, std::string_view key) {
  const std::string text = text_of(object, key);
  return text.empty() ? "-" : text;
}

std::string voter_text(const boost::json::object& member) {
  const boost::json::value* voter = member.if_contains("voter");
  if (voter == nullptr || !voter->is_bool()) return "-";
  return voter->as_bool() ? "yes" : "no";
}

std::string last_heard_text(const boost::json::object& member) {
  const std::string text = text_of(member, "last_heard_ms");
  return text.empty() ? "-" : text + " ms ago";
}

// Why somebody should see to the member's clock; empty: nobody need.
std::string clock_text(const boost::json::object& member) {
  constexpr std::int64_t off_ms_max = 1000;
  const boost::json::value* const value = member.if_contains("clock_offset_ms");
  if (value == nullptr || !value->is_int64()) return {};
  const std::int64_t offset_ms = value->as_int64();
  if (std::abs(offset_ms) <= off_ms_max) return {};
  return fmt::format("its clock is {:.1f} s {} the cluster time, which is used for lease expiry "
                     "and timestamps",
                     static_cast<double>(std::abs(offset_ms)) / 1000,
                     offset_ms > 0 ? "ahead of" : "behind");
}

std::vector<Column> member_columns() {
  const auto dashed = [](std::string key) {
    return [key](const boost::json::object& member) { return or_dash(member, key); };
  };
  return {
      {"Node", field("node_id")},
      {"Address", field("addr")},
      {"Role", field("role")},
      {"Voter", voter_text},
      {"Match", dashed("match_index"), Shown::table_only, false, true},
      {"Match", field("match_index"), Shown::csv_only},
      {"Lag", dashed("lag"), Shown::table_only, false, true},
      {"Lag", field("lag"), Shown::csv_only},
      {"Last heard", last_heard_text, Shown::table_only, false, true},
      {"Last heard ms", field("last_heard_ms"), Shown::csv_only},
  };
}

void print_warnings(Context& context, const boost::json::object& status) {
  const boost::json::value* const value = status.if_contains("warnings");
  const boost::json::array* const warnings = value == nullptr ? nullptr : value->if_array();
  if (warnings == nullptr) return;  // of an earlier server
  for (const boost::json::value& warning : *warnings)
    if (warning.is_string())
      context.io.print_steps("Warning: " + printable(std::string(warning.as_string())) + "\n");
}

// Returns the objects in the array `key`, which may be missing.
boost::json::array objects_under(const boost::json::object& parent, std::string_view key) {
  boost::json::array objects;
  const boost::json::value* const value = parent.if_contains(key);
  if (value == nullptr || !value->is_array()) return objects;
  for (const boost::json::value& element : value->as_array())
    if (element.is_object()) objects.push_back(element);
  return objects;
}

std::vector<Column> view_columns() {
  using Node = const boost::json::object&;
  const auto contact = [](Node node) {
    const std::string text = text_of(node, "last_contact_ms");
    return text.empty() ? "-" : text + " ms ago";
  };
  return {
      {"Node", field("id")},
      {"Address", field("addr")},
      {"Role", field("role")},
      {"Voter",
       [](Node node) { return std::string(text_of(node, "role") == "learner" ? "no" : "yes"); }},
      {"State", field("state")},
      {"Version", [](Node node) { return or_dash(node, "version"); }},
      {"Lag", [](Node node) { return or_dash(node, "lag"); }, Shown::table_only, false, true},
      {"Last heard", contact, Shown::table_only, false, true},
  };
}

void print_cluster_view(Context& context, const boost::json::object& view) {
  const boost::json::array nodes = objects_under(view, "nodes");
  print_rows(context, view_columns(), nodes);
  context.io.out << fmt::format("\n{}.\n", printable(text_of(view, "summary")));
  const boost::json::value* const from_leader = view.if_contains("from_leader");
  if (from_leader != nullptr && from_leader->is_bool() && !from_leader->as_bool())
    context.io.out << "This node has no fresh view from a leader, so it shows its own.\n";
  for (const boost::json::value& node : nodes)
    for (const boost::json::value& problem : objects_under(node.as_object(), "problems")) {
      const std::string advice =
          context.io.out_hints().in_message(text_of(problem.as_object(), "advice"));
      context.io.out << printable(fmt::format("Node {}: {}{}{}", text_of(node.as_object(), "id"),
                                              text_of(problem.as_object(), "cause"),
                                              advice.empty() ? "" : ". ", advice))
                     << '\n';
    }
}

CommandResult cluster_status(Context& context) {
  auto answer = context.client.get("/cluster/status");
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  auto status = context.client.object(*answer);
  if (!status) return base::fail(status.error());
  boost::json::array members;
  if (const boost::json::value* value = status->if_contains("members")) {
    auto list = context.client.list(boost::json::serialize(*value));
    if (!list) return base::fail(list.error());
    members = std::move(*list);
  }
  if (context.format == OutputFormat::csv) {
    print_rows(context, member_columns(), members);
    return base::Ok{};
  }
  const std::string leader = text_of(*status, "leader_id");
  const std::string version = text_of(*status, "command_version");
  const std::vector<std::pair<std::string, std::string>> lines = {
      {"Node", text_of(*status, "node_id")},
      {"Cluster", text_of(*status, "cluster_id")},
      {"Role", text_of(*status, "role")},
      {"Raft state", text_of(*status, "raft_state")},
      {"Leader", leader == "0" || leader.empty() ? "none" : leader},
      {"Term", text_of(*status, "term")},
      {"Commit index", text_of(*status, "commit_index")},
      {"Applied index", text_of(*status, "applied_index")},
      {"Digest", text_of(*status, "digest")},
      {"Last log index", text_of(*status, "last_log_index")},
      {"Snapshot index", text_of(*status, "snapshot_index")},
      {"Commands", version.empty() ? "" : "version " + version},
  };
  for (const auto& [title, value] : lines) {
    if (!value.empty()) context.io.out << fmt::format("{:<16}{}\n", title + ":", printable(value));
  }
  context.io.out << "\n";
  const boost::json::value* const view = status->if_contains("view");
  const bool has_view = view != nullptr && view->is_object();  // An older server sends none.
  if (has_view)
    print_cluster_view(context, view->as_object());
  else
    print_rows(context, member_columns(), members);
  for (const boost::json::value& member : members) {
    const boost::json::object& object = member.as_object();
    const std::string error = has_view ? "" : text_of(object, "connection_error");
    for (const std::string& text : {error, clock_text(object)})
      if (!text.empty())
        context.io.out << fmt::format("Node {}: {}\n", text_of(object, "node_id"),
                                      printable(text));
  }
  print_warnings(context, *status);
  if (const std::string reason = text_of(*status, "not_ready_reason"); !reason.empty())
    context.io.out << fmt::format("Not ready: {}\n", printable(reason));
  return base::Ok{};
}

CommandResult check_node_id(const Arguments& arguments) {
  const auto id = parse_number("ID", arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return base::fail(usage(id.error()));
  return base::Ok{};
}

CommandResult check_add_node(const Arguments& arguments) {
  if (auto checked = check_node_id(arguments); !checked) return checked;
  const auto address = client::parse_endpoint(arguments.positional(1));
  if (!address) {
    return base::fail(usage(fmt::format("ADDR '{}' {}: it must be host:port",
                                        arguments.positional(1), address.error())));
  }
  return base::Ok{};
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

// Returns an empty string unless the status lists the node as a learner.
std::string why_not_voter(const boost::json::object& status, std::uint64_t id) {
  const boost::json::value& members = client::member(status, "members");
  for (const boost::json::value& node : client::elements_of(members)) {
    if (client::whole_number_of(client::member(node, "node_id")) != id ||
        client::member(node, "voter") != boost::json::value(false))
      continue;
    const std::string error = client::string_of(client::member(node, "connection_error"));
    if (error.empty())
      return "has not responded or is still catching up. Follow it with `ipam cluster status`";
    return fmt::format("cannot be reached: {}. It joins automatically once it can be. To correct "
                       "its address, run `ipam cluster set-address {} HOST:PORT`",
                       error, id);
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
    if (why_not_voter(status, id).empty() || clock.now() >= deadline) break;
    clock.wait_until({}, clock.now() + pause);
  }
  warn_of_localhost(context, status);
  if (const std::string reason = why_not_voter(status, id); !reason.empty())
    context.client.warn(fmt::format("node {} is not a voter yet, because it {}", id, reason));
}

CommandResult add_node(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return base::fail(usage(id.error()));
  boost::json::object body;
  body["node_id"] = *id;
  body["addr"] = context.arguments.positional(1);
  auto answer = context.client.post("/cluster/nodes", body);
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::table)
    context.io.out << fmt::format("Node {} added successfully\n", *id) << std::flush;
  await_voter(context, *id);
  return base::Ok{};
}

CommandResult set_address(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return base::fail(usage(id.error()));
  boost::json::object body;
  body["addr"] = context.arguments.positional(1);
  auto answer = context.client.patch(fmt::format("/cluster/nodes/{}", *id), body);
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::table)
    context.io.out << fmt::format("Node {} is at {} now\n", *id,
                                  printable(context.arguments.positional(1)));
  return base::Ok{};
}

CommandResult remove_node(Context& context) {
  const auto id = parse_number("ID", context.arguments.positional(0), 1,
                               std::numeric_limits<std::int64_t>::max());
  if (!id) return base::fail(usage(id.error()));
  auto answer = context.client.remove(fmt::format("/cluster/nodes/{}", *id));
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::table)
    context.io.out << fmt::format("Node {} removed successfully\n", *id);
  context.io.err << "Note: any keys on the removed node and in its invitation remain valid. Erase "
                    "them, or change the cluster's keys (see docs/run/tls.md)\n";
  return base::Ok{};
}

CommandResult check_transfer_leader(const Arguments& arguments) {
  const auto text = arguments.get("node-id");
  if (!text) return base::Ok{};
  const auto id = parse_number("--node-id", *text, 1, std::numeric_limits<std::int64_t>::max());
  if (!id) return base::fail(usage(id.error()));
  return base::Ok{};
}

CommandResult transfer_leader(Context& context) {
  boost::json::object body;
  if (const auto text = context.arguments.get("node-id"))
    body["node_id"] = *parse_number("--node-id", *text, 1,
                                    std::numeric_limits<std::int64_t>::max());
  auto answer = context.client.post("/cluster/transfer-leader", body);
  if (!answer) return base::fail(answer.error());
  if (context.format != OutputFormat::table) return base::Ok{};
  auto text = context.client.get("/cluster/status");
  if (!text) return base::fail(text.error());
  auto status = context.client.object(*text);
  if (!status) return base::fail(status.error());
  context.io.out << fmt::format("Node {} leads now\n", printable(text_of(*status, "leader_id")));
  return base::Ok{};
}

CommandResult cut_log(Context& context) {
  auto answer = context.client.post("/cluster/snapshot", {});
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  auto cut = context.client.object(*answer);
  if (!cut) return base::fail(cut.error());
  print_field(context.io, "Durable index", text_of(*cut, "durable_index"));
  print_field(context.io, "Log begins after", text_of(*cut, "snapshot_index"));
  return base::Ok{};
}

}  // namespace

std::vector<Command> cluster_commands() {
  return {
      {{"cluster status",
        "Show the status of the cluster as seen by one node.",
        {},
        {config_option},
        {"ipam cluster status --config node1-data/cluster.json",
         "ipam cluster status --server http://localhost:8081"}},
       nullptr,
       cluster_status,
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
