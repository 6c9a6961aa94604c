// Every way in which the state machine refuses a command. The one table of what users see (status,
// reason, title, type) is api/problems; a test walks both.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>

#include "ipam/model/model.hpp"

namespace ipam {

// Values are written to disk (outcome_codec): never reuse one.
enum class ErrorCode : std::uint8_t {
  network_not_found = 1,        // 404
  allocation_not_found = 2,     // 404
  network_exists = 3,           // 409 duplicate CIDR
  network_full = 4,             // 409 "no available IP addresses in 10.0.0.0/24"
  network_has_allocations = 5,  // 409 "cannot delete network with active allocations"
  child_holds_allocations = 6,  // 409 the new network would cover what its parent handed out
  already_released = 7,         // 409
  address_in_use = 8,           // 409 names the holder
  address_not_usable = 9,       // 409 outside the network, or a child network's
  hostname_in_use = 10,         // 409 names the holder
  stale_fence = 11,             // 409
  idempotency_key_reused = 12,  // 422 the key came with another request
  invalid_argument = 13,        // 400 what the API could not check on its own
  address_in_quarantine = 14,   // 409 it waits before it is handed out again
  vrf_not_found = 15,           // 404
  vrf_exists = 16,              // 409 the name is taken
  vrf_has_networks = 17,        // 409
  vrf_is_default = 18,          // 409 it is always there, under this name
  precondition_failed = 19,     // 412 the object has changed since the client saw it
  network_not_active = 20,      // 409 it hands out nothing by itself; force: true with an ip
  reservation_not_found = 21,   // 404
  reservation_overlaps = 22,    // 409 another of the network has some of its addresses
  address_reserved = 23,        // 409 names the reservation; force: true with an ip
  too_many_reservations = 24,   // 409 the network has reservations_max
  allocation_in_the_way = 25,   // 409 a network of that size would not hold it; names it
  network_in_the_way = 26,      // 409 names the parent or child that it would swap places with
  networks_not_mergeable = 27,  // 409 together they are not one block
  too_much_to_move = 28,        // 409 moves_max, change_bytes_max, change_steps_max
  token_not_found = 29,         // 404
  token_exists = 30,            // 409 the name is taken
  too_many_tokens = 31,         // 409
  unauthenticated = 32,         // 401 the token was revoked or expired meanwhile
  forbidden = 33,               // 403 the VRFs or the grants of the caller do not allow it
  too_many_vrfs = 34,           // 409
  refused_by_api = 35,          // The detail is the response of a RecordRefusal.
  vlan_not_found = 36,          // 404
  vlan_exists = 37,             // 409 The group already has the VID.
  vlan_in_use = 38,             // 409
  no_free_vid = 39,             // 409
  label_not_found = 40,         // 404
  label_exists = 41,            // 409 The name or the slug is taken.
  label_in_use = 42,            // 409
  undo_conflict = 43,           // 409 The detail has one conflict per line.
  too_many_observations = 44,   // 409
  grant_not_found = 45,         // 404
  grant_exists = 46,            // 409
  too_many_grants = 47,         // 409
  invalid_field = 48,           // 400 It concerns a custom field's value or definition.
  custom_field_not_found = 49,  // 404
  custom_field_exists = 50,     // 409
  too_many_custom_fields = 51,  // 409
  no_twin_network = 52,         // 409 None or several are active.
  nat_port_in_use = 53,         // 409
};
inline constexpr ErrorCode error_code_last = ErrorCode::nat_port_in_use;
constexpr bool is_valid(ErrorCode code) {
  return code >= ErrorCode::network_not_found && code <= error_code_last;
}

struct Error {
  ErrorCode code = ErrorCode::invalid_argument;
  // A sentence without a capital letter or a full stop. It must not change for command versions 1
  // to 4, in which it enters the digest. released_text.hpp rewords those for users.
  std::string detail;
  std::optional<std::uint32_t> operation = {};  // of the transaction, counted from 0, that failed
  Revision current = {};  // of the object, where a precondition failed
  std::string field = {};  // An invalid_field names the field of the request here.

  // Whether there is an operation is said before (outcome_codec.cpp).
  static void fields(auto& it, auto visit) {
    visit(it.code);
    if (it.code == ErrorCode::precondition_failed) visit(it.current);
    if (it.code == ErrorCode::invalid_field) visit(it.field);
    visit(it.detail);
  }
  friend bool operator==(const Error&, const Error&) = default;
};

// The result of a check or a step of a decision that has no value.
using Checked = std::expected<void, Error>;

}  // namespace ipam
