#include "cli/commands/cluster_status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/common/object_text.hpp"
#include "cli/piped/cluster_status.hpp"
#include "cli/view.hpp"
#include "client/json.hpp"

namespace cli {
namespace {

// Returns one sentence for each problem of a member.
std::vector<std::string> member_alerts(const boost::json::object& status,
                                       const boost::json::value& view) {
  std::vector<std::string> alerts;
  const auto add = [&alerts](const std::string& node, const std::string& text) {
    if (!text.empty()) alerts.push_back(fmt::format("Node {}: {}", node, text));
  };
  for (const boost::json::value& node : client::objects_of(client::member(view, "nodes")))
    for (const boost::json::value& problem : client::objects_of(client::member(node, "problems")))
      add(text_of(node, "id"),
          joined({text_of(problem, "cause"), text_of(problem, "advice")}, ". "));
  for (const boost::json::value& member : client::objects_of(client::member(status, "members")))
    add(text_of(member, "node_id"), clock_text(member.as_object()));
  return alerts;
}

std::vector<std::string> cluster_alerts(const boost::json::object& status,
                                        const boost::json::value& view) {
  std::vector<std::string> alerts = member_alerts(status, view);
  // The leader's view repeats most warnings of the responding node.
  const std::string node = fmt::format("Node {}: ", text_of(status, "node_id"));
  const auto add_once = [&](std::string_view title, const std::string& text) {
    const auto has_text = [&](const std::string& alert) {
      return alert.starts_with(node) && alert.contains(text);
    };
    if (!text.empty() && std::ranges::none_of(alerts, has_text))
      alerts.push_back(fmt::format("{}: {}", title, text));
  };
  add_once("Not ready", text_of(status, "not_ready_reason"));
  for (const boost::json::value& warning : client::elements_of(client::member(status, "warnings")))
    add_once("Warning", client::string_of(warning));
  if (text_of(view, "from_leader") == "false")
    alerts.emplace_back("This node has no fresh view from a leader, so it shows its own");
  return alerts;
}

std::string cluster_verdict(const boost::json::object& status, const boost::json::value& view,
                            bool has_alerts) {
  const std::string cluster = "Cluster " + text_of(status, "cluster_id");
  const auto is_up = [](const boost::json::value& node) { return text_of(node, "state") == "up"; };
  const bool is_healthy =
      text_of(view, "accepts_changes") == "true" && text_of(view, "from_leader") == "true" &&
      text_of(status, "not_ready_reason").empty() &&
      std::ranges::all_of(client::objects_of(client::member(view, "nodes")), is_up);
  const std::string_view state = !is_healthy  ? "needs attention"
                                 : has_alerts ? "is up, but has warnings"
                                              : "is healthy";
  return fmt::format("{} {}. {}.", cluster, state, text_of(view, "summary"));
}

std::vector<Column> node_columns_for_people() {
  using Node = const boost::json::object&;
  const auto last_heard = [](Node node) -> std::string {
    const auto ms = base::parse_integer<std::uint64_t>(text_of(node, "last_contact_ms"));
    if (!ms || *ms < 1000 || text_of(node, "state") == "up") return "";
    return fmt::format("{} s ago", *ms / 1000);
  };
  const auto voter = [](Node node) {
    return std::string(text_of(node, "role") == "learner" ? "no" : "yes");
  };
  return {{.title = "Node", .text = field("id")},
          {.title = "Address", .text = field("addr")},
          required({.title = "Role", .text = field("role")}),
          {.title = "Voter", .text = voter},
          required({.title = "State", .text = field("state"), .is_state = true}),
          {.title = "Version", .text = field("version")},
          {.title = "Lag", .text = field("lag"), .right_aligned = true},
          {.title = "Last heard", .text = last_heard, .right_aligned = true}};
}

Card cluster_card(const Context& context, const boost::json::object& status) {
  const boost::json::value& view = client::member(status, "view");
  const std::vector<std::string> alerts = cluster_alerts(status, view);
  Card card({.subject = cluster_verdict(status, view, !alerts.empty())});
  for (const std::string& alert : alerts)
    card.alert(context.io.out_hints().in_message(alert) + (alert.ends_with('.') ? "" : "."));
  card.table("", node_columns_for_people(), client::objects_of(client::member(view, "nodes")));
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
  card.fact("Upgrade", piped::awaited_upgrades(status));
  return card;
}

// Succeeds if one voter can fail, so that it may be stopped.
std::expected<void, std::string> check_voter_can_stop(const boost::json::object& status) {
  const boost::json::value& view = client::member(status, "view");
  const auto tolerated = base::parse_integer<std::uint64_t>(text_of(view, "failures_tolerated"));
  std::uint64_t voters = 0;
  std::uint64_t unreported = 0;
  for (const boost::json::value& value : client::objects_of(client::member(view, "nodes"))) {
    const boost::json::object& node = value.as_object();
    if (text_of(node, "role") == "learner") continue;
    ++voters;
    // A node that has just started is up until its first report says that it must catch up.
    if (text_of(node, "state") == "up" && !node.contains("version")) ++unreported;
  }
  if (tolerated.value_or(0) > unreported) return {};
  if (tolerated.value_or(0) > 0)
    return std::unexpected(
        "a voter has not reported its state yet, so it may still have to catch up. Check again "
        "before you stop a node");
  if (voters < 3)
    return std::unexpected(
        "no voter can fail, because the cluster has fewer than three. Add nodes, or expect "
        "changes to pause while one is stopped");
  if (!tolerated)
    return std::unexpected(
        "this node has no fresh view from a leader, so it cannot tell whether a voter can "
        "fail. Check again before you stop a node");
  return std::unexpected(
      "no voter can fail now. Start or repair any voter that is down, wait until all have "
      "caught up, and check again before you stop a node");
}

}  // namespace

CommandResult show_cluster_status(Context& context) {
  TRY(const auto body, context.client.get("/cluster/status"));
  TRY(const auto status, context.client.object(body));
  const auto members = client::objects_of(client::member(status, "members"));
  TRY_VOID(print(context, {.json = body,
                           .csv = render_csv(piped::member_columns(), members),
                           .piped = piped::cluster_status(status),
                           .for_people = cluster_card(context, status)}));
  if (!context.arguments.has("check")) return {};
  const auto checked = check_voter_can_stop(status);
  if (checked) return {};
  context.io.out.flush();
  return std::unexpected(failed(checked.error()));
}

}  // namespace cli
