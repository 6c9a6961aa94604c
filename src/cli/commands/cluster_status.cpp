#include "cli/commands/cluster_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/object_facts.hpp"
#include "client/json.hpp"

namespace cli {
namespace {

std::string or_dash(const boost::json::object& object, std::string_view key) {
  const std::string text = text_of(object, key);
  return text.empty() ? "-" : text;
}

std::string leader_of(const boost::json::object& status) {
  return text_unless("leader_id", "0")(status);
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

// Returns an empty string unless the member's clock needs attention.
std::string clock_text(const boost::json::object& member) {
  constexpr std::int64_t off_ms_max = 1000;
  const boost::json::value* const value = member.if_contains("clock_offset_ms");
  if (value == nullptr || !value->is_int64()) return {};
  const std::int64_t offset_ms = value->as_int64();
  if (std::abs(offset_ms) <= off_ms_max) return {};
  return fmt::format(
      "its clock is {:.1f} s {} the cluster time, which is used for lease expiry "
      "and timestamps",
      static_cast<double>(std::abs(offset_ms)) / 1000, offset_ms > 0 ? "ahead of" : "behind");
}

std::vector<Column> member_columns() {
  const auto dashed = [](std::string key) {
    return [key](const boost::json::object& member) { return or_dash(member, key); };
  };
  return {
      {.title = "Node", .text = field("node_id")},
      {.title = "Address", .text = field("addr")},
      {.title = "Role", .text = field("role")},
      {.title = "Voter", .text = voter_text},
      {.title = "Match",
       .text = dashed("match_index"),
       .shown = Shown::table_only,
       .right_aligned = true},
      {.title = "Match", .text = field("match_index"), .shown = Shown::csv_only},
      {.title = "Lag", .text = dashed("lag"), .shown = Shown::table_only, .right_aligned = true},
      {.title = "Lag", .text = field("lag"), .shown = Shown::csv_only},
      {.title = "Last heard",
       .text = last_heard_text,
       .shown = Shown::table_only,
       .right_aligned = true},
      {.title = "Last heard ms", .text = field("last_heard_ms"), .shown = Shown::csv_only},
  };
}

void print_warnings(Context& context, const boost::json::object& status) {
  const boost::json::value* const value = status.if_contains("warnings");
  const boost::json::array* const warnings = value == nullptr ? nullptr : value->if_array();
  if (warnings == nullptr) return;  // An older server sends none.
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
      {.title = "Node", .text = field("id")},
      {.title = "Address", .text = field("addr")},
      {.title = "Role", .text = field("role")},
      {.title = "Voter",
       .text =
           [](Node node) {
             return std::string(text_of(node, "role") == "learner" ? "no" : "yes");
           }},
      {.title = "State", .text = field("state")},
      {.title = "Version", .text = [](Node node) { return or_dash(node, "version"); }},
      {.title = "Lag",
       .text = [](Node node) { return or_dash(node, "lag"); },
       .shown = Shown::table_only,
       .right_aligned = true},
      {.title = "Last heard", .text = contact, .shown = Shown::table_only, .right_aligned = true},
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

// Returns one sentence for each problem of a member. An older server has no view of its members.
std::vector<std::string> member_alerts(const boost::json::object& status,
                                       const boost::json::object* view) {
  std::vector<std::string> alerts;
  const auto add = [&alerts](const std::string& node, const std::string& text) {
    if (!text.empty()) alerts.push_back(fmt::format("Node {}: {}", node, text));
  };
  if (view != nullptr)
    for (const boost::json::value& node : objects_under(*view, "nodes"))
      for (const boost::json::value& problem : objects_under(node.as_object(), "problems"))
        add(text_of(node.as_object(), "id"),
            joined({text_of(problem.as_object(), "cause"), text_of(problem.as_object(), "advice")},
                   ". "));
  for (const boost::json::value& member : objects_under(status, "members")) {
    const std::string id = text_of(member.as_object(), "node_id");
    if (view == nullptr) add(id, text_of(member.as_object(), "connection_error"));
    add(id, clock_text(member.as_object()));
  }
  return alerts;
}

std::vector<std::string> cluster_alerts(const boost::json::object& status,
                                        const boost::json::object* view) {
  std::vector<std::string> alerts = member_alerts(status, view);
  // The leader's view repeats most warnings of the responding node.
  const std::string node = fmt::format("Node {}: ", text_of(status, "node_id"));
  const auto add_once = [&](std::string_view title, const std::string& text) {
    const auto has_text = [&](const std::string& alert) {
      return alert.starts_with(node) && alert.find(text) != std::string::npos;
    };
    if (!text.empty() && std::ranges::none_of(alerts, has_text))
      alerts.push_back(fmt::format("{}: {}", title, text));
  };
  add_once("Not ready", text_of(status, "not_ready_reason"));
  for (const boost::json::value& warning : client::elements_of(client::member(status, "warnings")))
    add_once("Warning", client::string_of(warning));
  if (view != nullptr && text_of(*view, "from_leader") == "false")
    alerts.emplace_back("This node has no fresh view from a leader, so it shows its own");
  return alerts;
}

std::string cluster_verdict(const boost::json::object& status, const boost::json::object* view,
                            bool has_alerts) {
  const std::string cluster = "Cluster " + text_of(status, "cluster_id");
  if (view == nullptr)
    return cluster +
           (leader_of(status).empty() ? " has no leader. Changes are paused." : " has a leader.");
  const auto is_up = [](const boost::json::value& node) {
    return text_of(node.as_object(), "state") == "up";
  };
  const bool is_healthy = text_of(*view, "accepts_changes") == "true" &&
                          text_of(*view, "from_leader") == "true" &&
                          text_of(status, "not_ready_reason").empty() &&
                          std::ranges::all_of(objects_under(*view, "nodes"), is_up);
  const std::string_view state = !is_healthy  ? "needs attention"
                                 : has_alerts ? "is up, but has warnings"
                                              : "is healthy";
  return fmt::format("{} {}. {}.", cluster, state, text_of(*view, "summary"));
}

std::vector<Column> node_columns_for_people(bool has_view) {
  using Node = const boost::json::object&;
  const auto last_heard = [has_view](Node node) -> std::string {
    const std::string text = text_of(node, has_view ? "last_contact_ms" : "last_heard_ms");
    const auto ms = base::parse_integer<std::uint64_t>(text);
    if (!ms || *ms < 1000 || text_of(node, "state") == "up") return "";
    return fmt::format("{} s ago", *ms / 1000);
  };
  const auto voter = [](Node node) {
    const bool is_learner = text_of(node, "role") == "learner" || text_of(node, "voter") == "false";
    return std::string(is_learner ? "no" : "yes");
  };
  return {{.title = "Node", .text = field(has_view ? "id" : "node_id")},
          {.title = "Address", .text = field("addr")},
          required({.title = "Role", .text = field("role")}),
          {.title = "Voter", .text = voter},
          required({.title = "State", .text = field("state"), .is_state = true}),
          {.title = "Version", .text = field("version")},
          {.title = "Lag", .text = field("lag"), .right_aligned = true},
          {.title = "Last heard", .text = last_heard, .right_aligned = true}};
}

Card cluster_card(const Context& context, const boost::json::object& status) {
  const boost::json::object* const view = client::member(status, "view").if_object();
  const std::vector<std::string> alerts = cluster_alerts(status, view);
  Card card({.subject = cluster_verdict(status, view, !alerts.empty())});
  for (const std::string& alert : alerts)
    card.alert(context.io.out_hints().in_message(alert) + (alert.ends_with('.') ? "" : "."));
  card.table("", node_columns_for_people(view != nullptr),
             view != nullptr ? objects_under(*view, "nodes") : objects_under(status, "members"));
  const auto named = [&status](std::string_view name, std::string_view key) {
    return prefixed(name, text_of(status, key));
  };
  card.fact(
      "Reported by",
      joined({fmt::format("node {} ({})", text_of(status, "node_id"), text_of(status, "role")),
              named("term", "term")}));
  card.fact("Data", joined({named("commit index", "commit_index"),
                            named("applied index", "applied_index"), named("digest", "digest")}));
  card.fact("Log", joined({named("last log index", "last_log_index"),
                           named("snapshot index", "snapshot_index"),
                           named("command version", "command_version")}));
  return card;
}

// Returns why no voter may be stopped, or an empty string if one can fail.
std::string obstacle_to_a_stop(const boost::json::object& status) {
  const boost::json::object* const view = client::member(status, "view").if_object();
  if (view == nullptr)
    return "this server does not report whether a voter can fail. Before you stop a node, check "
           "that /api/v1/health returns 200 on all others";
  const auto tolerated = base::parse_integer<std::uint64_t>(text_of(*view, "failures_tolerated"));
  std::uint64_t voters = 0;
  std::uint64_t unreported = 0;
  for (const boost::json::value& value : objects_under(*view, "nodes")) {
    const boost::json::object& node = value.as_object();
    if (text_of(node, "role") == "learner") continue;
    ++voters;
    // A node that has just started is up until its first report says that it must catch up.
    if (text_of(node, "state") == "up" && !node.contains("version")) ++unreported;
  }
  if (tolerated.value_or(0) > unreported) return {};
  if (tolerated.value_or(0) > 0)
    return "a voter has not reported its state yet, so it may still have to catch up. Check again "
           "before you stop a node";
  if (voters < 3)
    return "no voter can fail, because the cluster has fewer than three. Add nodes, or expect "
           "changes to pause while one is stopped";
  if (!tolerated)
    return "this node has no fresh view from a leader, so it cannot tell whether a voter can "
           "fail. Check again before you stop a node";
  return "no voter can fail now. Start or repair any voter that is down, wait until all have "
         "caught up, and check again before you stop a node";
}

CommandResult print_cluster_status(Context& context, const std::string& body) {
  if (context.format == OutputFormat::json) {
    print_json(context.io, body);
    return base::Ok{};
  }
  auto status = context.client.object(body);
  if (!status) return base::fail(status.error());
  if (is_for_terminal(context)) {
    print_card(context, cluster_card(context, *status));
    return base::Ok{};
  }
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
  const std::string leader = leader_of(*status);
  const std::string version = text_of(*status, "command_version");
  const std::vector<std::pair<std::string, std::string>> lines = {
      {"Node", text_of(*status, "node_id")},
      {"Cluster", text_of(*status, "cluster_id")},
      {"Role", text_of(*status, "role")},
      {"Raft state", text_of(*status, "raft_state")},
      {"Leader", leader.empty() ? "none" : leader},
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
        context.io.out << fmt::format("Node {}: {}\n", text_of(object, "node_id"), printable(text));
  }
  print_warnings(context, *status);
  if (const std::string reason = text_of(*status, "not_ready_reason"); !reason.empty())
    context.io.out << fmt::format("Not ready: {}\n", printable(reason));
  return base::Ok{};
}

}  // namespace

CommandResult show_cluster_status(Context& context) {
  TRY(const auto body, context.client.get("/cluster/status"));
  TRY_VOID(print_cluster_status(context, body));
  if (!context.arguments.has("check")) return base::Ok{};
  TRY(const auto status, context.client.object(body));
  const std::string obstacle = obstacle_to_a_stop(status);
  if (obstacle.empty()) return base::Ok{};
  context.io.out.flush();
  return base::fail(failed(obstacle));
}

}  // namespace cli
