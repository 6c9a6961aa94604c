// The change stream: what applying a command did, in order. Three consumers read it: the writer of
// state.db, the watch hub, the audit log. Pure.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/large_variant.hpp"
#include "ipam/model/access/grant.hpp"
#include "ipam/model/addresses/client_stay.hpp"
#include "ipam/model/addresses/departure.hpp"
#include "ipam/model/addresses/observation.hpp"
#include "ipam/model/addresses/pool_use.hpp"
#include "ipam/model/addresses/vacated_range.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/errors.hpp"
#include "ipam/model/imports/warning_kind.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/warning.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

struct NetworkPut {
  Network network;
  VrfId left = {};  // where it was until now, if it moved: for watches, no part of the state
  static void fields(auto& it, auto visit) { visit(it.network); }
  friend bool operator==(const NetworkPut& a, const NetworkPut& b) {
    return a.network == b.network;
  }
};
struct NetworkDeleted {
  NetworkId id;
  VrfId left = {};  // as NetworkPut's
  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const NetworkDeleted& a, const NetworkDeleted& b) { return a.id == b.id; }
};
// Also with status released or expired: memory then forgets it, state.db keeps it as history.
struct AllocationPut {
  Allocation allocation;
  static void fields(auto& it, auto visit) { visit(it.allocation); }
  friend bool operator==(const AllocationPut&, const AllocationPut&) = default;
};
struct QuarantinePut {
  Quarantine quarantine;
  static void fields(auto& it, auto visit) { visit(it.quarantine); }
  friend bool operator==(const QuarantinePut&, const QuarantinePut&) = default;
};
// NetworkDeleted ends those of the network without a word.
struct QuarantineEnded {
  NetworkId network_id;
  Address first;
  static void fields(auto& it, auto visit) { visit(it.network_id, it.first); }
  friend bool operator==(const QuarantineEnded&, const QuarantineEnded&) = default;
};
struct LastHeldPut {
  LastHeld held;
  static void fields(auto& it, auto visit) { visit(it.held); }
  friend bool operator==(const LastHeldPut&, const LastHeldPut&) = default;
};
// NetworkDeleted forgets those of the network without a word.
struct LastHeldForgotten {
  NetworkId network_id;
  std::string owner;
  static void fields(auto& it, auto visit) { visit(it.network_id, it.owner); }
  friend bool operator==(const LastHeldForgotten&, const LastHeldForgotten&) = default;
};
struct AuditAppended {
  AuditEntry entry;
  static void fields(auto& it, auto visit) { visit(it.entry); }
  friend bool operator==(const AuditAppended&, const AuditAppended&) = default;
};

struct OutcomeStored {
  StoredOutcome stored;
  static void fields(auto& it, auto visit) { visit(it.stored); }
  friend bool operator==(const OutcomeStored&, const OutcomeStored&) = default;
};
struct OutcomeForgotten {
  std::string key;
  static void fields(auto& it, auto visit) { visit(it.key); }
  friend bool operator==(const OutcomeForgotten&, const OutcomeForgotten&) = default;
};

struct VrfPut {
  Vrf vrf;
  static void fields(auto& it, auto visit) { visit(it.vrf); }
  friend bool operator==(const VrfPut&, const VrfPut&) = default;
};
struct VrfDeleted {
  VrfId id;
  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const VrfDeleted&, const VrfDeleted&) = default;
};

struct TokenPut {
  Token token;
  static void fields(auto& it, auto visit) { visit(it.token); }
  friend bool operator==(const TokenPut&, const TokenPut&) = default;
};
struct TokenRevoked {
  TokenId id;
  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const TokenRevoked&, const TokenRevoked&) = default;
};

// Watchers see only the audit entries of these two.
struct GrantPut {
  Grant grant;
  static void fields(auto& it, auto visit) { visit(it.grant); }
  friend bool operator==(const GrantPut&, const GrantPut&) = default;
};
struct GrantDeleted {
  GrantId id;
  static void fields(auto& it, auto visit) { visit(it.id); }
  friend bool operator==(const GrantDeleted&, const GrantDeleted&) = default;
};

// For those who watch: a network's utilization rose to its threshold, or fell below it. Nothing of
// it is stored.
struct ThresholdCrossed {
  NetworkId network_id;
  std::uint32_t threshold_percent = 0;
  bool is_reached = false;
  static void fields(auto& it, auto visit) {
    visit(it.network_id, it.threshold_percent, it.is_reached);
  }
  friend bool operator==(const ThresholdCrossed&, const ThresholdCrossed&) = default;
};

struct ReservationPut {
  Reservation reservation;
  static void fields(auto& it, auto visit) { visit(it.reservation); }
  friend bool operator==(const ReservationPut&, const ReservationPut&) = default;
};
// Also of each one of a network that is deleted, before NetworkDeleted.
struct ReservationDeleted {
  ReservationId id;
  NetworkId network_id;
  static void fields(auto& it, auto visit) { visit(it.id, it.network_id); }
  friend bool operator==(const ReservationDeleted&, const ReservationDeleted&) = default;
};

// The changes of a CatalogRecord. Watchers do not see those of implicit VLANs and labels.
template <class Record>
struct RecordPut {
  Record record;
  static void fields(auto& it, auto visit) { visit(it.record); }
  friend bool operator==(const RecordPut&, const RecordPut&) = default;
};
template <class Record>
struct RecordDeleted {
  IdOfRecord<Record> id;
  bool is_implicit = false;
  static void fields(auto& it, auto visit) { visit(it.id, it.is_implicit); }
  friend bool operator==(const RecordDeleted&, const RecordDeleted&) = default;
};
using VlanPut = RecordPut<Vlan>;
using VlanDeleted = RecordDeleted<Vlan>;
using LabelPut = RecordPut<Label>;
using LabelDeleted = RecordDeleted<Label>;

// Watchers do not see the changes of observations.
struct ObservationPut {
  Observation observation;
  static void fields(auto& it, auto visit) { visit(it.observation); }
  friend bool operator==(const ObservationPut&, const ObservationPut&) = default;
};
// Deletes all observations in a range. VrfDeleted deletes those of its VRF without this change.
struct ObservationsDeleted {
  VrfId vrf;
  Address first;
  Address last;
  static void fields(auto& it, auto visit) { visit(it.vrf, it.first, it.last); }
  friend bool operator==(const ObservationsDeleted&, const ObservationsDeleted&) = default;
};
// Only state.db keeps former clients. VrfDeleted deletes those of its VRF without a further change.
struct FormerClientPut {
  ClientStay stay;
  static void fields(auto& it, auto visit) { visit(it.stay); }
  friend bool operator==(const FormerClientPut&, const FormerClientPut&) = default;
};
struct FormerClientsDeleted {
  VrfId vrf;
  Address first;
  Address last;
  static void fields(auto& it, auto visit) { visit(it.vrf, it.first, it.last); }
  friend bool operator==(const FormerClientsDeleted&, const FormerClientsDeleted&) = default;
};
// Deletes the former clients that had left by this time.
struct FormerClientsAged {
  TimeMs left_by = 0;
  static void fields(auto& it, auto visit) { visit(it.left_by); }
  friend bool operator==(const FormerClientsAged&, const FormerClientsAged&) = default;
};
struct DeparturePut {
  Departure departure;
  static void fields(auto& it, auto visit) { visit(it.departure); }
  friend bool operator==(const DeparturePut&, const DeparturePut&) = default;
};
struct DepartureForgotten {
  Departure departure;
  static void fields(auto& it, auto visit) { visit(it.departure); }
  friend bool operator==(const DepartureForgotten&, const DepartureForgotten&) = default;
};
// Replaces the range that begins at the same address, if there is one.
struct VacatedPut {
  VacatedRange range;
  static void fields(auto& it, auto visit) { visit(it.range); }
  friend bool operator==(const VacatedPut&, const VacatedPut&) = default;
};
// VrfDeleted ends the ranges of its VRF without this change.
struct VacatedEnded {
  VrfId vrf;
  Address first;
  static void fields(auto& it, auto visit) { visit(it.vrf, it.first); }
  friend bool operator==(const VacatedEnded&, const VacatedEnded&) = default;
};
// NetworkDeleted deletes the record of its network without a further change.
struct PoolUsePut {
  PoolUse use;
  static void fields(auto& it, auto visit) { visit(it.use); }
  friend bool operator==(const PoolUsePut&, const PoolUsePut&) = default;
};

// These three replace OutcomeStored and OutcomeForgotten from command version 3 on.
struct KeyStored {
  KeyRecord record;
  static void fields(auto& it, auto visit) { visit(it.record); }
  friend bool operator==(const KeyStored&, const KeyStored&) = default;
};
struct KeyRemoved {
  Revision revision;
  bool is_early = false;  // The key was evicted before its retention had passed.
  static void fields(auto& it, auto visit) { visit(it.revision, it.is_early); }
  friend bool operator==(const KeyRemoved&, const KeyRemoved&) = default;
};
struct ClockOffsetPut {
  ClockOffset offset;
  static void fields(auto& it, auto visit) { visit(it.offset); }
  friend bool operator==(const ClockOffsetPut&, const ClockOffsetPut&) = default;
};

// The index of an alternative enters the digest, so add new ones at the end.
using Change = base::LargeVariant<std::variant<
    NetworkPut, NetworkDeleted, AllocationPut, AuditAppended, OutcomeStored, OutcomeForgotten,
    QuarantinePut, QuarantineEnded, VrfPut, VrfDeleted, LastHeldPut, LastHeldForgotten,
    ThresholdCrossed, ReservationPut, ReservationDeleted, TokenPut, TokenRevoked, VlanPut,
    VlanDeleted, LabelPut, LabelDeleted, ObservationPut, ObservationsDeleted, KeyStored, KeyRemoved,
    ClockOffsetPut, GrantPut, GrantDeleted, RecordPut<CustomField>, RecordDeleted<CustomField>,
    DeparturePut, DepartureForgotten, PoolUsePut, VacatedPut, VacatedEnded, FormerClientPut,
    FormerClientsDeleted, FormerClientsAged>>;

// Those of one entry, on their way to who reads them, on threads of their own: nobody changes them.
using SharedChanges = std::shared_ptr<const std::vector<Change>>;
SharedChanges share(std::vector<Change> changes);

// A VRF or a network is made, changed or deleted.
bool changes_plan(const Change& change);
// Whether it creates, changes or deletes a CatalogRecord.
bool changes_catalog(const Change& change);
// Whether it creates, changes or deletes an implicit VLAN or label.
bool is_implicit(const Change& change);

struct ReleaseReport {
  NetworkId id;
  std::uint64_t released = 0;
  std::uint64_t remaining = 0;  // for another command

  static void fields(auto& it, auto visit) { visit(it.id, it.released, it.remaining); }
  friend bool operator==(const ReleaseReport&, const ReleaseReport&) = default;
};

// Values are written to disk: never reuse one.
enum class UndoAction : std::uint8_t { restored = 1, reverted = 2, removed = 3 };
constexpr bool is_valid(UndoAction action) {
  return action >= UndoAction::restored && action <= UndoAction::removed;
}
struct UndoneObject {
  UndoAction action = UndoAction::reverted;
  ObjectId id;
  std::uint64_t former_number = 0;  // differs from that of `id` if the object was restored
  std::string name;

  static void fields(auto& it, auto visit) { visit(it.action, it.id, it.former_number, it.name); }
  friend bool operator==(const UndoneObject&, const UndoneObject&) = default;
};
struct UndoReport {
  Revision undone;
  Revision revision;  // of the undo
  std::vector<UndoneObject> objects;
  std::vector<std::string> warnings = {};  // complete sentences

  static void fields(auto& it, auto visit) {
    visit(it.undone, it.revision, it.objects, base::since(4, it.warnings));
  }
  friend bool operator==(const UndoReport&, const UndoReport&) = default;
};

// The outcome of Observe, ForgetObservations and ForgetVacated.
struct ObservationReport {
  std::uint64_t recorded = 0;   // sightings that created or changed a record
  std::uint64_t forgotten = 0;  // records that were deleted, or addresses that were vacated

  static void fields(auto& it, auto visit) { visit(it.recorded, it.forgotten); }
  friend bool operator==(const ObservationReport&, const ObservationReport&) = default;
};

// Allocate found this allocation instead of creating one.
struct ReusedAllocation : Allocation {
  friend bool operator==(const ReusedAllocation&, const ReusedAllocation&) = default;
};

// Why a warning stops a strict import. Values are written to disk: never reuse one.
enum class RowConcern : std::uint8_t {
  none = 0,
  differs = 1,
  replaces = 2,
  unprotected = 3,
  invalid_value = 4,
};
constexpr bool is_valid(RowConcern concern) { return concern <= RowConcern::invalid_value; }

// The result for the client. A command that creates or updates an object returns that object.
// CarveNetworks, SplitNetwork and a scattered Allocate return a list. ReleaseNetwork, Import, Undo
// and the commands for observations return a report, and a transaction returns the outcomes of its
// operations. Every other command returns std::monostate if it succeeds.
struct Outcomes;
struct RowWarning {
  std::uint32_t row = 0;  // counted from 0
  std::string detail = {};     // If it is empty, the entry only corrects the preview.
  bool is_skipped = false;     // Nothing of the row was applied.
  std::string kept_field = {};  // This field of the row was not applied.
  RowConcern concern = RowConcern::none;
  std::string invalid_field = {};  // The row's object does not fit the custom field with this key.
  WarningKind kind = WarningKind::other;

  static void fields(auto& it, auto visit) {
    visit(it.row, it.detail, it.is_skipped, it.kept_field, base::since(6, it.concern),
          base::since(6, it.invalid_field), base::since(9, it.kind));
  }
  friend bool operator==(const RowWarning&, const RowWarning&) = default;
};
// The sites, tenants or VLANs that an import has created (rules/imports/new_records.hpp).
struct NewNames {
  static constexpr std::size_t names_max = 10;  // A summary has one line for them.

  std::uint64_t count = 0;
  std::vector<std::string> names = {};  // of the first ones

  static void fields(auto& it, auto visit) { visit(it.count, it.names); }
  friend bool operator==(const NewNames&, const NewNames&) = default;
};
struct ImportReport {
  std::uint64_t created = 0;
  std::uint64_t skipped = 0;   // was there already
  std::vector<Error> refused;  // Error::operation is the row, counted from 0
  // Was there already, and has another value now, or just the same: with OnConflict::update, and of
  // the VRF default also with the others.
  std::uint64_t updated = 0;
  std::uint64_t unchanged = 0;
  std::vector<RowWarning> warnings = {};  // from command version 5 on
  NewNames new_sites = {};                // These three came with command version 10.
  NewNames new_tenants = {};
  NewNames new_vlans = {};

  bool is_clean() const {
    return refused.empty() && std::all_of(warnings.begin(), warnings.end(), [](const auto& one) {
             return one.concern == RowConcern::none;
           });
  }

  friend bool operator==(const ImportReport&, const ImportReport&) = default;
};
using Outcome = base::LargeVariant<std::variant<
    Error, NetworkView, Allocation, std::monostate, std::vector<Allocation>, Outcomes, ImportReport,
    VrfView, std::vector<NetworkView>, Reservation, Token, ReleaseReport, Vlan, Label, UndoReport,
    ObservationReport, Grant, ReusedAllocation, CustomField>>;
struct Outcomes {
  std::vector<Outcome> of_operations;  // in order; no Error, no Outcomes

  friend bool operator==(const Outcomes& a, const Outcomes& b);
};

struct Applied {
  Outcome outcome;
  // Where the outcome is an Error, at most what concerns idempotency keys and old observations.
  std::vector<Change> changes;
  bool replayed = false;  // the outcome is that of an earlier command with the same key
  Revision first_revision = {};  // of that earlier command
  // The command is a retry whose outcome is only in state.db, so `outcome` is not set. OutcomeQuery
  // reads it.
  bool needs_stored_outcome = false;
  // Complete sentences for the client. They are not stored, so a retry has none.
  std::vector<Warning> warnings = {};
  friend bool operator==(const Applied&, const Applied&) = default;
};

}  // namespace ipam
