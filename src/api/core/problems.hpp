// Every error that a user of the API can see, in one table: status, reason and title. A reason is a
// promise to scripts: it is never renamed, and never reused for something else.
// The body is application/problem+json (RFC 9457) plus "error" and "code", which older users read.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "api/core/action.hpp"
#include "api/core/refusal.hpp"
#include "http/message.hpp"
#include "ipam/model/errors.hpp"

namespace api {

// Failed attempts to authenticate are counted in windows of this length.
inline constexpr int attempts_window_seconds = 60;

enum class Problem : std::uint8_t {
  // The state machine refuses (ipam/model/errors.hpp).
  network_not_found,
  allocation_not_found,
  network_exists,
  network_full,
  network_has_allocations,
  child_holds_allocations,
  already_released,
  address_in_use,
  address_not_usable,
  hostname_in_use,
  stale_fence,
  idempotency_key_reused,
  invalid_argument,
  address_in_quarantine,
  vrf_not_found,
  vrf_exists,
  vrf_has_networks,
  vrf_is_default,
  precondition_failed,
  network_not_active,
  reservation_not_found,
  reservation_overlaps,
  address_reserved,
  too_many_reservations,
  allocation_in_the_way,
  network_in_the_way,
  networks_not_mergeable,
  too_much_to_move,
  token_not_found,
  token_exists,
  too_many_tokens,
  too_many_vrfs,
  vlan_not_found,
  vlan_exists,
  vlan_in_use,
  no_free_vid,
  label_not_found,
  label_exists,
  label_in_use,
  custom_field_not_found,
  custom_field_exists,
  too_many_custom_fields,
  no_twin_network,
  nat_port_in_use,
  undo_conflict,
  too_many_observations,
  grant_not_found,
  grant_exists,
  too_many_grants,
  unauthenticated,
  forbidden,
  import_not_clean,
  // The request is wrong in itself.
  invalid_json,
  unknown_field,
  invalid_field,
  invalid_cidr,
  unknown_parameter,
  invalid_parameter,
  invalid_header,
  // Changes of the cluster's members.
  already_member,
  not_a_member,
  would_lose_quorum,
  no_successor,
  change_in_progress,
  not_a_cluster,
  // What was is no longer known.
  revision_compacted,
  // A reader of the oldest changes cannot go on from its cursor.
  events_lost,
  cursor_mismatch,
  history_expired,
  // There is nothing to undo.
  write_not_found,
  not_undoable,
  undo_needs_force,
  // These concern the table of services.
  service_not_found,
  too_many_services,
  // These concern the identity provider.
  sign_in_off,
  provider_failed,
  // Who guesses secrets waits.
  too_many_attempts,
  too_many_requests,
  // HTTP itself.
  bad_request,
  not_found,
  method_not_allowed,
  request_timeout,
  length_required,
  body_too_large,
  uri_too_long,
  unsupported_media_type,
  expectation_failed,
  headers_too_large,
  internal_error,
  not_implemented,
  http_version_not_supported,
  // The node cannot answer now.
  no_leader,
  outcome_unknown,
  read_timeout,
  overloaded,
  insufficient_storage,
  shutting_down,
  not_ready,
};

struct ProblemRow {
  Problem problem;
  int status;
  std::string_view reason;  // SCREAMING_SNAKE_CASE; the type is /problems/ and it in kebab-case
  std::string_view title;
  std::optional<ipam::ErrorCode> code = {};  // The error of the state machine that it reports.
};

// In the order of the enum.
std::span<const ProblemRow> problem_table();
const ProblemRow& row_of(Problem problem);
std::string type_of(const ProblemRow& row);  // "/problems/network-full"

// `detail` is a sentence for the user, without capital and full stop. A 503 gets Retry-After.
// `operation` is the one of a transaction that failed, counted from 0.
http::Response problem(Problem problem, std::string_view detail,
                       std::optional<std::uint32_t> operation = std::nullopt);
// The same with one more member.
http::Response problem_with(Problem problem, std::string_view detail, std::string_view member,
                            std::uint64_t value);
// The same with the members that `write_more` adds.
http::Response problem_with_members(Problem problem, std::string_view detail,
                                    const std::function<void(JsonWriter&)>& write_more);
// 409 UNDO_CONFLICT with the members `conflicts` and `conflict_details`.
http::Response problem_with_conflicts(std::string_view detail,
                                      const std::vector<std::string>& conflicts);
// 412 with the entity tag of now, in the header and as current_etag.
http::Response problem_precondition_failed(std::string_view detail, ipam::Revision current);

Problem problem_of(ipam::ErrorCode code);
// `context` is put before the detail.
http::Response problem(const ipam::Error& error, const std::string& context = {});

// 204 where the change is done.
// `silent`: who does not answer, where that is the reason and known.
http::Response member_change_response(MemberChangeResult result, std::uint64_t node_id,
                                      const std::vector<std::uint64_t>& silent = {});

// The problems that the shell itself answers with.
// 503 NO_LEADER with Retry-After: not appended. `missing`: who would have to be there, if anybody.
http::Response problem_no_leader(std::string_view missing = {});
http::Response problem_outcome_unknown();    // 504 OUTCOME_UNKNOWN: says how to retry safely
http::Response problem_outcome_unreadable();
http::Response problem_read_timeout();       // 503: a read that found no leader in time
http::Response problem_store_timeout();      // 503: state.db did not respond in time
http::Response problem_installing_snapshot();  // 503
// 503 READ_TIMEOUT: X-Ipam-Min-Revision named a revision that did not come in time.
http::Response problem_revision_not_reached(std::uint64_t wanted, std::uint64_t applied);
http::Response problem_overloaded();         // 503 OVERLOADED: not appended
http::Response problem_write_too_large(std::size_t bytes_max);  // 413 BODY_TOO_LARGE
http::Response problem_sign_in_off();
http::Response problem_too_new();            // 503 NOT_READY, while a cluster is being updated
http::Response problem_shutting_down();      // 503
http::Response problem_for_status(int status, std::string_view detail);  // http::ErrorRenderer

}  // namespace api
