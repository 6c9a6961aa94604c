#include "cli/piped/cluster_status.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "cli/common/object_text.hpp"

namespace cli::piped {
namespace {

// A missing value is shown as a dash, without the `suffix`.
auto dashed(const char* key, const char* suffix = "") {
  return [key, suffix](const boost::json::object& node) {
    const std::string text = text_of(node, key);
    return text.empty() ? "-" : text + suffix;
  };
}

std::string voter_text(const boost::json::object& member) {
  const boost::json::value& voter = client::member(member, "voter");
  return !voter.is_bool() ? "-" : voter.get_bool() ? "yes" : "no";
}

std::vector<Column> view_columns() {
  const auto voter = [](const boost::json::object& node) {
    return text_of(node, "role") == "learner" ? "no" : "yes";
  };
  return {
      {.title = "Node", .text = field("id")},
      {.title = "Address", .text = field("addr")},
      {.title = "Role", .text = field("role")},
      {.title = "Voter", .text = voter},
      {.title = "State", .text = field("state")},
      {.title = "Version", .text = dashed("version")},
      {.title = "Lag", .text = dashed("lag"), .right_aligned = true},
      {.title = "Last heard", .text = dashed("last_contact_ms", " ms ago"), .right_aligned = true}};
}

std::string cluster_view(const boost::json::value& view) {
  const boost::json::array nodes = client::objects_of(client::member(view, "nodes"));
  std::string out = render_table(view_columns(), nodes);
  out += fmt::format("\n{}.\n", printable(text_of(view, "summary")));
  if (client::member(view, "from_leader") == false)
    out += "This node has no fresh view from a leader, so it shows its own.\n";
  for (const boost::json::value& node : nodes)
    for (const boost::json::value& problem : client::objects_of(client::member(node, "problems"))) {
      const std::string advice = text_of(problem, "advice");
      out += printable(fmt::format("Node {}: {}{}{}", text_of(node, "id"),
                                   text_of(problem, "cause"), advice.empty() ? "" : ". ", advice)) +
             '\n';
    }
  return out;
}

}  // namespace

std::vector<Column> member_columns() {
  return {
      {.title = "Node", .text = field("node_id")},
      {.title = "Address", .text = field("addr")},
      {.title = "Role", .text = field("role")},
      {.title = "Voter", .text = voter_text},
      {.title = "Match", .text = field("match_index")},
      {.title = "Lag", .text = field("lag")},
      {.title = "Last heard ms", .text = field("last_heard_ms")},
  };
}

std::string awaited_upgrades(const boost::json::object& status) {
  const auto version_of = [](const boost::json::value& one) {
    return base::parse_integer<std::uint32_t>(text_of(one, "command_version")).value_or(0);
  };
  const auto members = client::objects_of(client::member(status, "members"));
  std::uint32_t newest = 0;
  for (const boost::json::value& member : members) newest = std::max(newest, version_of(member));
  std::vector<std::string> ids;
  for (const boost::json::value& member : members)
    if (version_of(member) < newest) ids.push_back(text_of(member, "node_id"));
  if (ids.empty() || newest <= version_of(status)) return "";
  return fmt::format("command version {} waits for node{} {}, which you must upgrade or remove",
                     newest, ids.size() > 1 ? "s" : "", fmt::join(ids, ", "));
}

std::string cluster_status(const boost::json::object& status) {
  const std::string leader = leader_of(status);
  const std::string version = text_of(status, "command_version");
  const std::vector<std::pair<std::string, std::string>> lines = {
      {"Node", text_of(status, "node_id")},
      {"Cluster", text_of(status, "cluster_id")},
      {"Role", text_of(status, "role")},
      {"Raft state", text_of(status, "raft_state")},
      {"Leader", leader.empty() ? "none" : leader},
      {"Term", text_of(status, "term")},
      {"Commit index", text_of(status, "commit_index")},
      {"Applied index", text_of(status, "applied_index")},
      {"Digest", text_of(status, "digest")},
      {"Last log index", text_of(status, "last_log_index")},
      {"Snapshot index", text_of(status, "snapshot_index")},
      {"Commands", version.empty() ? "" : "version " + version},
      {"Upgrade", awaited_upgrades(status)},
  };
  std::string out;
  for (const auto& [title, value] : lines)
    if (!value.empty()) out += fmt::format("{:<16}{}\n", title + ":", printable(value));
  out += '\n' + cluster_view(client::member(status, "view"));
  for (const boost::json::value& member : client::objects_of(client::member(status, "members")))
    if (const std::string text = clock_text(member.get_object()); !text.empty())
      out += fmt::format("Node {}: {}\n", text_of(member, "node_id"), printable(text));
  for (const boost::json::value& warning : client::elements_of(client::member(status, "warnings")))
    if (warning.is_string()) out += "Warning: " + printable(client::view_of(warning)) + '\n';
  if (const std::string reason = text_of(status, "not_ready_reason"); !reason.empty())
    out += fmt::format("Not ready: {}\n", printable(reason));
  return out;
}

}  // namespace cli::piped
