// Health, metrics and the cluster's members.
#include <fmt/format.h>

#include <limits>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"

namespace api {

namespace {

constexpr std::uint64_t node_id_max = std::numeric_limits<std::uint64_t>::max();

http::Response render_cluster_status(const NodeStatus& status) {
  if (!status.cluster_mode) return member_change_response(MemberChangeResult::not_a_cluster, 0);
  std::string body;
  JsonWriter json(body);
  write_cluster_status(json, status);
  return json_response(200, std::move(body));
}

ChangeMembers change_members(MemberAction action, std::uint64_t node_id, std::string address) {
  return {action, node_id, std::move(address),
          [node_id](MemberChangeResult result, const std::vector<std::uint64_t>& silent) {
            return member_change_response(result, node_id, silent);
          }};
}

// Of the Raft port; complains where it is missing or none.
std::optional<std::string> node_address(Fields& fields) {
  const auto address = fields.unchecked_text("addr");
  if (!address) {
    fields.complain(Problem::invalid_field, "addr is required: give the node's Raft address as "
                                            "host:port");
    return std::nullopt;
  }
  if (auto checked = check_host_and_port("addr", *address); !checked)
    fields.complain(Problem::invalid_field, checked.error());
  return std::string(*address);
}

std::optional<std::uint64_t> node_of(const Call& call) {
  const auto node_id = parse_whole_number(call.id);
  return node_id && *node_id != 0 ? node_id : std::nullopt;
}

http::Response no_such_node(const Call& call) {
  return problem(Problem::not_a_member,
                 fmt::format("node not found: {}", call.id.substr(0, quoted_bytes_max)));
}

Body get_health(const Call&) { return ReadStatus{health_response}; }

// Whoever gets an answer knows that the process answers: a supervisor must not restart a node that
// merely has no leader.
Body get_liveness(const Call&) {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.text("status", "alive");
  json.end_object();
  return Answer{json_response(200, std::move(body))};
}

Body get_metrics(const Call&) { return ReadMetrics{}; }

Body get_cluster_status(const Call&) { return ReadStatus{render_cluster_status}; }

Body add_node(const Call& call) {
  Fields& fields = call.fields();
  const auto node_id = fields.whole_number("node_id", node_id_max);
  if (!node_id) fields.complain(Problem::invalid_field, "node_id is required");
  const auto address = node_address(fields);
  if (fields.problem()) return Answer{*fields.problem()};
  return change_members(MemberAction::add, *node_id, *address);
}

Body remove_node(const Call& call) {
  const auto node_id = node_of(call);
  if (!node_id) return Answer{no_such_node(call)};
  return change_members(MemberAction::remove, *node_id, {});
}

Body move_node(const Call& call) {
  const auto node_id = node_of(call);
  if (!node_id) return Answer{no_such_node(call)};
  Fields& fields = call.fields();
  const auto address = node_address(fields);
  if (fields.problem()) return Answer{*fields.problem()};
  return change_members(MemberAction::move, *node_id, *address);
}

Body transfer_leader(const Call& call) {
  Fields& fields = call.fields();
  const auto node_id = fields.whole_number("node_id", node_id_max);
  if (fields.problem()) return Answer{*fields.problem()};
  return change_members(MemberAction::lead, node_id.value_or(0), {});
}

}  // namespace

Routes system_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/metrics",
       .handler = get_metrics,
       .access = for_viewers_of_all_vrfs,
       .group = "server",
       .summary = "Get this node's Prometheus metrics",
       .returns = "@text/plain"},
      {.method = http::Method::get,
       .pattern = "/health",
       .handler = get_health,
       .access = for_everybody,
       .group = "server",
       .summary = "Check whether this node is ready to serve requests",
       .returns = "Health",
       .problems = {not_ready}},
      {.method = http::Method::get,
       .pattern = "/health/live",
       .handler = get_liveness,
       .access = for_everybody,
       .group = "server",
       .summary = "Check whether the process is running, even if it is not ready",
       .returns = "Liveness"},
      {.method = http::Method::get,
       .pattern = "/health/ready",
       .handler = get_health,
       .access = for_everybody,
       .group = "server",
       .summary = "Check readiness (an alias of /health)",
       .returns = "Health",
       .problems = {not_ready}},
      {.method = http::Method::get,
       .pattern = "/cluster/status",
       .handler = get_cluster_status,
       .access = for_viewers_of_all_vrfs,
       .group = "cluster",
       .summary = "Get the cluster status as seen by this node",
       .returns = "ClusterStatus",
       .problems = {not_a_cluster}},
      {.method = http::Method::post,
       .pattern = "/cluster/nodes",
       .handler = add_node,
       .access = for_admins,
       .traits = Trait::guarded_by_peer_auth,
       .body = {required("node_id"), required("addr")},
       .group = "cluster",
       .summary = "Add a node to the cluster",
       .status = 204,
       .problems = {already_member, change_in_progress, not_a_cluster}},
      {.method = http::Method::patch,
       .pattern = "/cluster/nodes/{id}",
       .handler = move_node,
       .access = for_admins,
       .body = {required("addr")},
       .group = "cluster",
       .summary = "Change the Raft address of a node",
       .status = 204,
       .problems = {not_a_member, already_member, change_in_progress, not_a_cluster}},
      {.method = http::Method::delete_,
       .pattern = "/cluster/nodes/{id}",
       .handler = remove_node,
       .access = for_admins,
       .traits = Trait::guarded_by_peer_auth,
       .group = "cluster",
       .summary = "Remove a node from the cluster",
       .status = 204,
       .problems = {not_a_member, would_lose_quorum, change_in_progress, not_a_cluster}},
      {.method = http::Method::post,
       .pattern = "/cluster/transfer-leader",
       .handler = transfer_leader,
       .access = for_admins,
       .body = {"node_id"},
       .group = "cluster",
       .summary = "Transfer leadership to another node",
       .status = 204,
       .problems = {not_a_member, no_successor, change_in_progress, not_a_cluster}},
  };
}

}  // namespace api
