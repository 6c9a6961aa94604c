#include "api/core/problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "api/core/json_writer.hpp"
#include "api/core/render.hpp"
#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "ipam/model/released_text.hpp"

namespace api {

namespace {

using P = Problem;
using C = ipam::ErrorCode;

constexpr std::array table{
    ProblemRow{P::network_not_found, 404, "NETWORK_NOT_FOUND", "Network not found",
               C::network_not_found},
    ProblemRow{P::allocation_not_found, 404, "ALLOCATION_NOT_FOUND", "Allocation not found",
               C::allocation_not_found},
    ProblemRow{P::network_exists, 409, "NETWORK_EXISTS", "Network already exists",
               C::network_exists},
    ProblemRow{P::network_full, 409, "NETWORK_FULL", "Network full", C::network_full},
    ProblemRow{P::network_has_allocations, 409, "NETWORK_HAS_ALLOCATIONS",
               "Network has active allocations", C::network_has_allocations},
    ProblemRow{P::child_holds_allocations, 409, "CHILD_HOLDS_ALLOCATIONS",
               "Addresses are in use by another network", C::child_holds_allocations},
    ProblemRow{P::already_released, 409, "ALREADY_RELEASED", "Allocation is already released",
               C::already_released},
    ProblemRow{P::address_in_use, 409, "ADDRESS_IN_USE", "Address is in use", C::address_in_use},
    ProblemRow{P::address_not_usable, 409, "ADDRESS_NOT_USABLE",
               "Address cannot be allocated in this network", C::address_not_usable},
    ProblemRow{P::hostname_in_use, 409, "HOSTNAME_IN_USE", "Hostname is in use",
               C::hostname_in_use},
    ProblemRow{P::stale_fence, 409, "STALE_FENCE", "Fencing token does not match", C::stale_fence},
    ProblemRow{P::idempotency_key_reused, 422, "IDEMPOTENCY_KEY_REUSED",
               "Idempotency key was already used", C::idempotency_key_reused},
    ProblemRow{P::invalid_argument, 400, "INVALID_ARGUMENT", "Invalid argument",
               C::invalid_argument},
    ProblemRow{P::address_in_quarantine, 409, "ADDRESS_IN_QUARANTINE", "Address is in quarantine",
               C::address_in_quarantine},
    ProblemRow{P::vrf_not_found, 404, "VRF_NOT_FOUND", "VRF not found", C::vrf_not_found},
    ProblemRow{P::vrf_exists, 409, "VRF_EXISTS", "VRF already exists", C::vrf_exists},
    ProblemRow{P::vrf_has_networks, 409, "VRF_HAS_NETWORKS", "VRF has networks",
               C::vrf_has_networks},
    ProblemRow{P::vrf_is_default, 409, "VRF_IS_DEFAULT", "Default VRF cannot be renamed or deleted",
               C::vrf_is_default},
    ProblemRow{P::precondition_failed, 412, "PRECONDITION_FAILED", "Object has changed",
               C::precondition_failed},
    ProblemRow{P::network_not_active, 409, "NETWORK_NOT_ACTIVE",
               "Network does not allow automatic allocation", C::network_not_active},
    ProblemRow{P::reservation_not_found, 404, "RESERVATION_NOT_FOUND", "Reservation not found",
               C::reservation_not_found},
    ProblemRow{P::reservation_overlaps, 409, "RESERVATION_OVERLAPS",
               "Reservation overlaps another reservation", C::reservation_overlaps},
    ProblemRow{P::address_reserved, 409, "ADDRESS_RESERVED", "Address is reserved",
               C::address_reserved},
    ProblemRow{P::too_many_reservations, 409, "TOO_MANY_RESERVATIONS",
               "Network has too many reservations", C::too_many_reservations},
    ProblemRow{P::allocation_in_the_way, 409, "ALLOCATION_IN_THE_WAY",
               "An allocation conflicts with the change", C::allocation_in_the_way},
    ProblemRow{P::network_in_the_way, 409, "NETWORK_IN_THE_WAY",
               "Another network conflicts with the change", C::network_in_the_way},
    ProblemRow{P::networks_not_mergeable, 409, "NETWORKS_NOT_MERGEABLE",
               "Networks cannot be merged", C::networks_not_mergeable},
    ProblemRow{P::too_much_to_move, 409, "TOO_MUCH_TO_MOVE", "Change affects too many objects",
               C::too_much_to_move},
    ProblemRow{P::token_not_found, 404, "TOKEN_NOT_FOUND", "Token not found", C::token_not_found},
    ProblemRow{P::token_exists, 409, "TOKEN_EXISTS", "Token already exists", C::token_exists},
    ProblemRow{P::too_many_tokens, 409, "TOO_MANY_TOKENS", "Too many tokens", C::too_many_tokens},
    ProblemRow{P::too_many_vrfs, 409, "TOO_MANY_VRFS", "Too many VRFs", C::too_many_vrfs},
    ProblemRow{P::vlan_not_found, 404, "VLAN_NOT_FOUND", "VLAN not found", C::vlan_not_found},
    ProblemRow{P::vlan_exists, 409, "VLAN_EXISTS", "VLAN already exists", C::vlan_exists},
    ProblemRow{P::vlan_in_use, 409, "VLAN_IN_USE", "VLAN is in use", C::vlan_in_use},
    ProblemRow{P::no_free_vid, 409, "NO_FREE_VID", "No free VLAN ID", C::no_free_vid},
    ProblemRow{P::label_not_found, 404, "LABEL_NOT_FOUND", "Label not found", C::label_not_found},
    ProblemRow{P::label_exists, 409, "LABEL_EXISTS", "Label already exists", C::label_exists},
    ProblemRow{P::label_in_use, 409, "LABEL_IN_USE", "Label is in use", C::label_in_use},
    ProblemRow{P::custom_field_not_found, 404, "CUSTOM_FIELD_NOT_FOUND", "Custom field not found",
               C::custom_field_not_found},
    ProblemRow{P::custom_field_exists, 409, "CUSTOM_FIELD_EXISTS", "Custom field already exists",
               C::custom_field_exists},
    ProblemRow{P::too_many_custom_fields, 409, "TOO_MANY_CUSTOM_FIELDS", "Too many custom fields",
               C::too_many_custom_fields},
    ProblemRow{P::no_twin_network, 409, "NO_TWIN_NETWORK", "Network has no single twin network",
               C::no_twin_network},
    ProblemRow{P::nat_port_in_use, 409, "NAT_PORT_IN_USE", "Outside port is in use",
               C::nat_port_in_use},
    ProblemRow{P::undo_conflict, 409, "UNDO_CONFLICT", "Later changes conflict with the undo",
               C::undo_conflict},
    ProblemRow{P::too_many_observations, 409, "TOO_MANY_OBSERVATIONS", "Too many observations",
               C::too_many_observations},
    ProblemRow{P::grant_not_found, 404, "GRANT_NOT_FOUND", "Grant not found", C::grant_not_found},
    ProblemRow{P::grant_exists, 409, "GRANT_EXISTS", "Grant already exists", C::grant_exists},
    ProblemRow{P::too_many_grants, 409, "TOO_MANY_GRANTS", "Too many grants", C::too_many_grants},
    ProblemRow{P::unauthenticated, 401, "UNAUTHENTICATED", "No valid token", C::unauthenticated},
    ProblemRow{P::forbidden, 403, "FORBIDDEN", "Not allowed", C::forbidden},
    ProblemRow{P::import_not_clean, 409, "IMPORT_NOT_CLEAN", "A strict import found problems"},

    ProblemRow{P::invalid_json, 400, "INVALID_JSON", "Invalid JSON"},
    ProblemRow{P::unknown_field, 400, "UNKNOWN_FIELD", "Unknown field"},
    ProblemRow{P::invalid_field, 400, "INVALID_FIELD", "Invalid field", C::invalid_field},
    ProblemRow{P::invalid_cidr, 400, "INVALID_CIDR", "Invalid CIDR"},
    ProblemRow{P::unknown_parameter, 400, "UNKNOWN_PARAMETER", "Unknown query parameter"},
    ProblemRow{P::invalid_parameter, 400, "INVALID_PARAMETER", "Invalid query parameter"},
    ProblemRow{P::invalid_header, 400, "INVALID_HEADER", "Invalid header"},

    ProblemRow{P::already_member, 409, "ALREADY_MEMBER", "Node is already a member"},
    ProblemRow{P::not_a_member, 404, "NOT_A_MEMBER", "Node is not a member"},
    ProblemRow{P::would_lose_quorum, 409, "WOULD_LOSE_QUORUM", "Change would lose the quorum"},
    ProblemRow{P::no_successor, 409, "NO_SUCCESSOR", "No other node can become the leader"},
    ProblemRow{P::change_in_progress, 409, "CHANGE_IN_PROGRESS",
               "Another membership change is in progress"},
    ProblemRow{P::not_a_cluster, 404, "NOT_A_CLUSTER", "Not a cluster"},

    ProblemRow{P::revision_compacted, 410, "REVISION_COMPACTED", "Revision is no longer kept"},
    ProblemRow{P::events_lost, 410, "EVENTS_LOST", "Events after the cursor were deleted"},
    ProblemRow{P::cursor_mismatch, 410, "CURSOR_MISMATCH", "Cursor belongs to another database"},
    ProblemRow{P::history_expired, 410, "HISTORY_EXPIRED", "A filter needs expired history"},
    ProblemRow{P::write_not_found, 404, "WRITE_NOT_FOUND", "No write has this revision"},
    ProblemRow{P::not_undoable, 409, "NOT_UNDOABLE", "This kind of change cannot be undone"},
    ProblemRow{P::undo_needs_force, 409, "UNDO_NEEDS_FORCE", "The undo can delete DNS records"},

    ProblemRow{P::service_not_found, 404, "SERVICE_NOT_FOUND", "Service not found"},
    ProblemRow{P::too_many_services, 409, "TOO_MANY_SERVICES", "Too many services"},

    ProblemRow{P::sign_in_off, 404, "SIGN_IN_OFF", "Sign-in is not configured"},
    ProblemRow{P::provider_failed, 502, "PROVIDER_FAILED", "The identity provider failed"},

    ProblemRow{P::too_many_attempts, 429, "TOO_MANY_ATTEMPTS", "Too many failed attempts"},
    ProblemRow{P::too_many_requests, 429, "TOO_MANY_REQUESTS", "Too many requests"},

    ProblemRow{P::bad_request, 400, "BAD_REQUEST", "Bad request"},
    ProblemRow{P::not_found, 404, "NOT_FOUND", "No such route"},
    ProblemRow{P::method_not_allowed, 405, "METHOD_NOT_ALLOWED", "Method not allowed"},
    ProblemRow{P::request_timeout, 408, "REQUEST_TIMEOUT", "Request timeout"},
    ProblemRow{P::length_required, 411, "LENGTH_REQUIRED", "Length required"},
    ProblemRow{P::body_too_large, 413, "BODY_TOO_LARGE", "Body too large"},
    ProblemRow{P::uri_too_long, 414, "URI_TOO_LONG", "URI too long"},
    ProblemRow{P::unsupported_media_type, 415, "UNSUPPORTED_MEDIA_TYPE",
               "Unsupported media type"},
    ProblemRow{P::expectation_failed, 417, "EXPECTATION_FAILED", "Expectation failed"},
    ProblemRow{P::headers_too_large, 431, "HEADERS_TOO_LARGE", "Headers too large"},
    ProblemRow{P::internal_error, 500, "INTERNAL_ERROR", "Internal error"},
    ProblemRow{P::not_implemented, 501, "NOT_IMPLEMENTED", "Not implemented"},
    ProblemRow{P::http_version_not_supported, 505, "HTTP_VERSION_NOT_SUPPORTED",
               "HTTP version not supported"},

    ProblemRow{P::no_leader, 503, "NO_LEADER", "No leader"},
    ProblemRow{P::outcome_unknown, 504, "OUTCOME_UNKNOWN", "Outcome unknown"},
    ProblemRow{P::read_timeout, 503, "READ_TIMEOUT", "Read timeout"},
    ProblemRow{P::overloaded, 503, "OVERLOADED", "Overloaded"},
    ProblemRow{P::insufficient_storage, 507, "INSUFFICIENT_STORAGE", "Not enough disk space"},
    ProblemRow{P::shutting_down, 503, "SHUTTING_DOWN", "Shutting down"},
    ProblemRow{P::not_ready, 503, "NOT_READY", "Not ready"},
};

constexpr bool in_enum_order() {
  for (std::size_t i = 0; i < table.size(); ++i)
    if (static_cast<std::size_t>(table[i].problem) != i) return false;
  return table.size() == static_cast<std::size_t>(P::not_ready) + 1;
}
static_assert(in_enum_order());

// The rows that stand for a status as such, for errors of HTTP itself.
constexpr bool is_http_row(const ProblemRow& row) {
  return row.problem >= P::bad_request && row.problem <= P::http_version_not_supported;
}

// Returns nullptr for refused_by_api, whose detail is a complete response.
constexpr const ProblemRow* row_of_code(C code) {
  for (const ProblemRow& row : table)
    if (row.code == code) return &row;
  return nullptr;
}

constexpr bool has_every_code() {
  for (int value = 1; value <= static_cast<int>(ipam::error_code_last); ++value) {
    const auto code = static_cast<C>(value);
    if (code != C::refused_by_api && std::ranges::count(table, code, &ProblemRow::code) != 1)
      return false;
  }
  return true;
}
static_assert(has_every_code(), "each ErrorCode needs exactly one row in the table");

// ": node 2 and node 3 do not answer"
std::string describe_silent(const std::vector<std::uint64_t>& silent) {
  if (silent.empty()) return {};
  std::string text = ": ";
  for (std::size_t i = 0; i < silent.size(); ++i)
    text += fmt::format("{}node {}", i == 0 ? "" : i + 1 == silent.size() ? " and " : ", ",
                        silent[i]);
  return text + (silent.size() == 1 ? " does not answer" : " do not answer");
}

void write_conflict(JsonWriter& json, const ipam::ConflictFacts& conflict) {
  json.begin_object();
  json.text("summary", conflict.summary);
  if (!conflict.name.empty()) json.text("name", conflict.name);
  if (conflict.changed_in) json.count("revision", conflict.changed_in.value());
  json.key("fields");
  json.begin_array();
  for (const std::string& field : conflict.fields) json.text(field);
  json.end_array();
  json.end_object();
}

// Returns an error whose advice only a direct user of the API can follow.
http::Response problem_with_api_advice(Problem kind, std::string_view summary,
                                       std::string_view advice, std::string cause = {}) {
  return problem({.problem = kind,
                  .detail = fmt::format("{}. {}", summary, advice),
                  .summary = std::string(summary),
                  .cause = std::move(cause)});
}

}  // namespace

std::span<const ProblemRow> problem_table() { return table; }

const ProblemRow& row_of(Problem problem) {
  const auto index = static_cast<std::size_t>(problem);
  ASSERT(index < table.size());
  return table[index];
}

std::string type_of(const ProblemRow& row) {
  std::string type = "/problems/";
  for (const char c : row.reason) type += c == '_' ? '-' : base::lower_case(c);
  return type;
}

http::Response problem(Problem problem, std::string_view detail,
                       std::optional<std::uint32_t> operation) {
  return api::problem({.problem = problem, .detail = std::string(detail), .operation = operation});
}

http::Response problem_with(Problem problem, std::string_view detail, std::string_view member,
                            std::uint64_t value) {
  return problem_with_members(problem, detail,
                              [&](JsonWriter& json) { json.count(member, value); });
}

http::Response problem_with_members(Problem problem, std::string_view detail,
                                    const std::function<void(JsonWriter&)>& write_more) {
  return api::problem({.problem = problem, .detail = std::string(detail)}, write_more);
}

http::Response problem_with_conflicts(std::string_view detail,
                                      const std::vector<std::string>& conflicts) {
  return problem_with_members(P::undo_conflict, detail, [&conflicts](JsonWriter& json) {
    json.key("conflicts");
    json.begin_array();
    for (const std::string& conflict : conflicts) json.text(conflict);
    json.end_array();
    json.key("conflict_details");
    json.begin_array();
    for (const std::string& line : conflicts) write_conflict(json, ipam::facts_of_conflict(line));
    json.end_array();
  });
}

http::Response problem_precondition_failed(std::string_view detail, ipam::Revision current) {
  const std::string tag = entity_tag(current);
  return with_entity_tag(
      problem_with_members(P::precondition_failed, detail,
                           [&](JsonWriter& json) { json.text("current_etag", tag); }),
      current);
}

Problem problem_of(ipam::ErrorCode code) {
  const ProblemRow* const row = row_of_code(code);
  return row != nullptr ? row->problem : P::invalid_argument;
}

http::Response problem(const ipam::Error& error, const std::string& context) {
  std::string detail = context + ipam::detail_for_users(error);
  if (error.code == ipam::ErrorCode::precondition_failed)
    return problem_precondition_failed(detail, error.current);
  const ipam::ErrorFacts facts = ipam::facts_of(error);
  return problem({.problem = problem_of(error.code),
                  .detail = std::move(detail),
                  .field = error.field,
                  .operation = error.operation,
                  .summary = facts.summary.empty() ? "" : context + facts.summary,
                  .cause = facts.is_token_expired ? "TOKEN_EXPIRED" : "",
                  .holder = facts.holder,
                  .can_force = facts.can_force});
}

http::Response member_change_response(MemberChangeResult result, std::uint64_t node_id,
                                      const std::vector<std::uint64_t>& silent) {
  switch (result) {
    case MemberChangeResult::done: return no_content();
    case MemberChangeResult::no_leader: return problem_no_leader();
    case MemberChangeResult::outcome_unknown:
      return problem(P::outcome_unknown,
                     "the membership change was sent to the cluster, but its result is not known "
                     "yet: it may or may not happen. To find out, check GET "
                     "/api/v1/cluster/status. If the change is missing, send it again. Sending a "
                     "membership change twice is safe");
    case MemberChangeResult::already_member:
      return problem(P::already_member,
                     fmt::format("node {} is already a member, or another member uses its "
                                 "address", node_id));
    case MemberChangeResult::not_a_member:
      return problem(P::not_a_member, fmt::format("node not found: {}", node_id));
    case MemberChangeResult::would_lose_quorum:
      return problem(P::would_lose_quorum,
                     fmt::format("without node {}, too few members would be reachable to form a "
                                 "quorum{}. Start the unreachable nodes first and check the "
                                 "network, or remove a permanently lost node instead",
                                 node_id, describe_silent(silent)));
    case MemberChangeResult::change_in_progress:
      return problem(P::change_in_progress,
                     "another membership change is not finished yet; try again when it has "
                     "finished");
    case MemberChangeResult::too_many_members:
      return problem(P::change_in_progress,
                     fmt::format("node {} was not added, because a cluster can have at most 31 "
                                 "nodes; remove a node first",
                                 node_id));
    case MemberChangeResult::no_successor:
      return problem(P::no_successor, "the leader cannot reach another voting member that could "
                                      "become the leader; start one, then try again");
    case MemberChangeResult::not_a_cluster:
      return problem(P::not_a_cluster, "not a cluster: this server runs in standalone mode");
  }
  UNREACHABLE();
}

http::Response problem_no_leader(std::string_view missing) {
  std::string text = "no leader: nothing was changed; try again in a moment";
  if (!missing.empty()) text += fmt::format(" ({})", missing);
  return problem(P::no_leader, text);
}

http::Response problem_outcome_unreadable() {
  return problem_with_api_advice(
      P::outcome_unknown,
      "a request with this Idempotency-Key was already processed, but this node cannot read its "
      "stored result",
      "The request was not executed again. Retry it with the same key on another node, and check "
      "the log of this node");
}

http::Response problem_outcome_unknown() {
  return problem_with_api_advice(
      P::outcome_unknown,
      "the change was sent to the cluster, but its result is not known yet: it may or may not "
      "happen",
      "If the request had an Idempotency-Key, retry it with the same key to any node. The change "
      "is applied only once. If the request had no key, check the current state first, because "
      "repeating an allocation allocates a second address");
}

http::Response problem_store_timeout() {
  return problem(P::read_timeout,
                 "the request timed out waiting for state.db on this node, whose disk may be hung "
                 "or overloaded. Nothing was changed. Try another node, and check this node's "
                 "/api/v1/health");
}

http::Response problem_installing_snapshot() {
  return problem(P::not_ready, "this node is replacing its data with a snapshot from the leader. "
                               "Try another node, or try again in a moment");
}

http::Response problem_read_timeout() {
  return problem_with_api_advice(
      P::read_timeout,
      "the read timed out because no leader confirmed that this node is up to date",
      "Try again, or add ?consistency=stale to read this node's possibly outdated data",
      "NO_LEADER");
}

http::Response problem_revision_not_reached(std::uint64_t wanted, std::uint64_t applied) {
  return problem(P::read_timeout,
                 fmt::format("the request timed out waiting for revision {} (X-Ipam-Min-Revision). "
                             "This node is still at revision {}, so nothing was done. Try again or "
                             "use another node. Also check that the requested revision comes from "
                             "the X-Ipam-Revision header of a response from this cluster",
                             wanted, applied));
}

http::Response problem_overloaded() {
  return problem(P::overloaded, "too many requests are waiting: nothing was changed; try again");
}

http::Response problem_sign_in_off() {
  return problem(P::sign_in_off,
                 "this server has no identity provider. Use a token, or ask an administrator to "
                 "start the server with --oidc-issuer or --ldap-url");
}

http::Response problem_too_new() {
  return problem(P::not_ready,
                 "not every node of this cluster runs an ipam version that supports this request, "
                 "so nothing was changed. Upgrade all nodes, then try again");
}

http::Response problem_write_too_large(std::size_t bytes_max) {
  return problem(P::body_too_large,
                 fmt::format("this write needs more than the {} bytes that fit in one log entry, "
                             "so nothing was changed; split it into smaller requests",
                             bytes_max));
}

http::Response problem_shutting_down() {
  return problem(P::shutting_down, "this node is shutting down: nothing was changed");
}

http::Response problem_for_status(int status, std::string_view detail) {
  for (const ProblemRow& row : table)
    if (is_http_row(row) && row.status == status) return problem(row.problem, detail);
  if (status == 503) return problem(P::overloaded, detail);
  return problem(status >= 500 ? P::internal_error : P::bad_request, detail);
}

}  // namespace api
