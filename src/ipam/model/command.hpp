// A command is an entry of the Raft log. The node that receives a request encodes it once, and
// every node decides it when the entry is applied. The log holds the members that fields() names,
// in that order. commands/ defines the bodies by subject, and this header combines them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/large_variant.hpp"
#include "ipam/model/boot_guard.hpp"
#include "ipam/model/command_version.hpp"
#include "ipam/model/commands/addresses.hpp"
#include "ipam/model/commands/catalog.hpp"
#include "ipam/model/commands/grants.hpp"
#include "ipam/model/commands/networks.hpp"
#include "ipam/model/commands/people.hpp"
#include "ipam/model/commands/tokens.hpp"
#include "ipam/model/commands/undo.hpp"
#include "ipam/model/commands/upkeep.hpp"
#include "ipam/model/commands/vrfs.hpp"
#include "ipam/model/imports/row_terms.hpp"

namespace ipam {

struct Operation;

// Applies all of its operations or none of them.
struct Transaction {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::any_writer,
                                        .in_transaction = false, .cost = CommandCost::estimated};
  std::vector<Operation> operations;  // 1 to operations_max
  // Each operation has an empty outcome, so an idempotency key stores no copies of the objects.
  bool omits_results = false;

  static void fields(auto& it, auto visit) {
    visit(it.operations, base::since(4, it.omits_results));
  }
  friend bool operator==(const Transaction& a, const Transaction& b);
};

// Lists objects that must exist. A row is a CreateVrf, CreateCustomField, CreateLabel, CreateVlan,
// CreateNetwork, CreateReservation or Allocate without references. An allocation or reservation
// with network 0 goes into the most specific network of its VRF that contains its first address.
struct Import {
  static constexpr CommandTraits traits{.since = 1, .permission = Permission::any_writer,
                                        .in_transaction = false, .cost = CommandCost::estimated};
  std::vector<Operation> rows;  // at most operations_max
  OnConflict on_conflict = OnConflict::fail;
  std::vector<RowTerms> terms = {};  // one for each row, or empty
  bool is_strict = false;            // Nothing is imported unless ImportReport::is_clean().

  static void fields(auto& it, auto visit) {
    visit(it.on_conflict, it.rows, base::since(2, it.terms), base::since(6, it.is_strict));
  }
  friend bool operator==(const Import& a, const Import& b);
};

// The position of a command is written to the log, so append new commands at the end.
using CommandBody = base::LargeVariant<std::variant<
    CreateNetwork, DeleteNetwork, Allocate, Release, ExpireLeases, RecordEvent, UpdateAllocation,
    RenewLease, Transaction, Import, CreateVrf, UpdateVrf, DeleteVrf, UpdateNetwork, CarveNetworks,
    CreateReservation, UpdateReservation, DeleteReservation, SplitNetwork, MergeNetworks,
    CreateToken, RevokeToken, TouchTokens, AdvanceClock, ReleaseNetwork, StepClock, RecordRefusal,
    CreateVlan, UpdateVlan, DeleteVlan, CreateLabel, UpdateLabel, DeleteLabel, Undo, Observe,
    ForgetObservations, CutAudit, SaveRecords, CreateGrant, DeleteGrant, SignIn,
    CreatePersonalToken, RevokeOwnToken, RevokePerson, RequireAuthentication, CreateCustomField,
    UpdateCustomField, DeleteCustomField, FollowDirectory, ForgetVacated>>;

const CommandTraits& traits_of(const CommandBody& body);

// Values are written to the log: never reuse one.
enum class OperationField : std::uint8_t {
  id = 1,
  network_id = 2,
  cidr = 3,
  ip = 4,
  vrf = 5,
  vlan = 6,     // from version 3 on
  like = 7,     // from version 10 on
  twin_of = 8,  // from version 14 on
};
inline constexpr OperationField operation_field_last = OperationField::twin_of;
constexpr bool is_valid(OperationField field) {
  return field >= OperationField::id && field <= operation_field_last;
}
enum class ResultField : std::uint8_t { id = 1, network_id = 2, cidr = 3, ip = 4, end_ip = 5 };
constexpr bool is_valid(ResultField field) {
  return field >= ResultField::id && field <= ResultField::end_ip;
}

// A value such as "$0.id", which is known only after an earlier operation was decided. Until then,
// the field `into` holds any valid value.
struct Reference {
  OperationField into = OperationField::id;
  std::uint32_t operation = 0;  // counted from 0; before the one that refers to it
  ResultField field = ResultField::id;

  static void fields(auto& it, auto visit) { visit(it.into, it.operation, it.field); }
  friend bool operator==(const Reference&, const Reference&) = default;
};

struct Operation {
  CommandBody body;
  std::vector<Reference> references;
  // The transaction fails unless the object that the body is about has this revision.
  std::optional<Revision> if_revision = {};

  static void fields(auto& it, auto visit) {
    visit(it.body, it.references, base::since(3, it.if_revision));
  }
  friend bool operator==(const Operation&, const Operation&) = default;
};

// A command with a known key returns the stored outcome again. If the key is empty, a command that
// is sent twice is decided twice.
struct IdempotencyKey {
  std::string key;                      // 1 to idempotency_key_bytes_max printable ASCII; or empty
  std::uint64_t request_hash = 0;       // Another request with the same key is refused.
  std::uint32_t retention_seconds = 0;  // how long the outcome is kept, by the replicated clock
  // The receiving node's limit on stored keys. The value 0 stands for idempotency_keys_default.
  std::uint32_t keys_max = 0;

  static void fields(auto& it, auto visit) {
    visit(it.key);
    if (!it.key.empty())
      visit(base::fixed(it.request_hash), it.retention_seconds, base::since(3, it.keys_max));
  }
  friend bool operator==(const IdempotencyKey&, const IdempotencyKey&) = default;
};

// The command is refused unless its object has one of these revisions (If-Match, RFC 9110 §13.1.1).
// An empty list never matches.
struct Precondition {
  std::vector<Revision> revisions;  // at most precondition_revisions_max

  static void fields(auto& it, auto visit) { visit(it.revisions); }
  friend bool operator==(const Precondition&, const Precondition&) = default;
};

struct Command {
  std::string actor = "system";  // for the audit log
  CommandBody body;
  IdempotencyKey idempotency{};
  std::optional<Precondition> precondition{};  // only if takes_precondition(body)
  // The client's token, if any. It must still be valid when the command is applied, and the command
  // changes nothing outside the token's VRFs.
  TokenId token{};
  std::optional<BootGuard> boot_guard{};  // from version 3 on
  // These are the groups of a person that some grant names, from version 4 on. If there are any,
  // the command is limited to their grants and its token, even if it has no token.
  std::vector<std::string> groups{};
  std::string message{};  // It goes into the audit entries, from version 4 on.

  friend bool operator==(const Command&, const Command&) = default;
};

struct VersionedCommand {
  Command command;
  CommandVersion version = command_version_first;

  friend bool operator==(const VersionedCommand&, const VersionedCommand&) = default;
};

// An entry consists of the u8 version, the header (command_header.hpp) and the fields of the body.
// From version 3 on, a boot guard may follow.
//
// Returns nullopt if the version cannot represent the command. `boot_guard` is written if the
// command has none of its own, which saves the server a copy of the command.
// REQUIRES: the version is at least 5.
std::optional<base::Bytes> encode(const Command& command, CommandVersion version,
                                  const std::optional<BootGuard>& boot_guard = {});
// Returns nullopt unless the bytes are a command of a version up to `latest`.
std::optional<VersionedCommand> decode_command(base::BytesView bytes,
                                               CommandVersion latest = command_version_latest);

}  // namespace ipam
