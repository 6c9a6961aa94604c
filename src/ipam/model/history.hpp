// Questions about what is no longer (or never was) in memory: answered from state.db. Pure types;
// state/ answers them, api/ asks them.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/unicode.hpp"
#include "base/large_variant.hpp"
#include "ipam/model/addresses/client_stay.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

// The numbers of ids and revisions stay below, so that a database can hold them.
inline constexpr std::uint64_t number_max = std::numeric_limits<std::int64_t>::max();
inline constexpr Revision revision_max{number_max};

// An entry has the site and the tenant of its object and of that object's network, both before and
// after the change. The values are part of the index on disk, so they are never reused.
enum class AuditField : std::uint8_t { actor = 1, action = 2, site = 3, tenant = 4 };
struct AuditCondition {
  AuditField field = AuditField::actor;
  std::vector<std::string> any_of = {};
};

// Selects audit entries by means of their index. Every field that is set must match.
struct AuditPlacesQuery {
  std::optional<Prefix> prefix = {};       // An address is a prefix of full length.
  std::vector<AllocationId> held_by = {};  // the active holders of that address
  NetworkId network = {};
  std::vector<VrfId> vrfs = {};  // any of them
  std::vector<AuditCondition> conditions = {};
  std::vector<std::string> resources = {};  // any of them
};

// Newest first. Entries that were cut are never returned.
struct AuditQuery {
  std::uint64_t limit = 100;
  std::optional<AuditId> before = std::nullopt;  // only entries older than this one
  AuditId from = AuditId(1);                     // and only this one and later ones
  std::optional<std::string> resource = std::nullopt;
  std::optional<std::string> actor = std::nullopt;
  std::optional<std::string> action = std::nullopt;
  std::optional<TimeMs> since = std::nullopt;  // included
  std::optional<TimeMs> until = std::nullopt;  // not included
  std::optional<Revision> revision = std::nullopt;
  // `resource`, `actor` and `action` are ignored with this. The answer may have entries of
  // other places, and fewer than the limit. Only an empty answer means that there are no more.
  std::optional<AuditPlacesQuery> places = std::nullopt;
  // Searches the messages for any of these case-folded texts. The rules of `places` apply.
  std::vector<std::string> message_texts = {};
  // If there are any, an entry has its message only if its complete write lies in these VRFs.
  std::vector<VrfId> readable_vrfs = {};
  // It cannot be combined with `resource`, `places` or `message_texts`.
  bool is_oldest_first = false;
  // `until` is the limit of a retention period, so jumps of the clock do not count (AgeLimit).
  bool discounts_jumps = false;

  bool is_search() const { return places || !message_texts.empty(); }
  bool matches_message(std::string_view message) const {
    if (message_texts.empty()) return true;
    const std::string folded = base::fold_case(message);
    for (const std::string& text : message_texts)
      if (folded.find(text) != std::string::npos) return true;
    return false;
  }
};
// Is what this node has on its disk what was written there?
struct VerifyQuery {};
struct AllocationQuery {
  AllocationId id;
};

struct Verification {
  bool intact = false;
  std::string problem;        // a sentence; empty where intact
  std::uint64_t entries = 0;  // of the audit log, whose chain was walked
  std::uint64_t rows = 0;     // of all tables, whose checksums were compared
  base::Sha256 head{};        // the hash of the last audit entry
  bool has_checked_structure = true;  // False if only the rows and the audit chain were verified.
};

// Which networks' allocations are meant.
struct NetworkFilter {
  std::set<NetworkId> not_of = {};
  std::optional<std::set<NetworkId>> only_of = std::nullopt;

  bool is_given() const { return !not_of.empty() || only_of; }
  bool admits(NetworkId id) const {
    return (!only_of || only_of->contains(id)) && !not_of.contains(id);
  }
};

// The allocations that hold or held the address, the newest first.
struct AddressQuery {
  Address address;
  std::uint64_t limit = 100;
  Revision at = revision_max;                         // as they were then
  std::optional<AllocationId> before = std::nullopt;  // only those older than this one
  // The oldest first instead, from this one on.
  std::optional<AllocationId> from = std::nullopt;
  NetworkFilter networks = {};
  bool only_ended = false;  // now: without those that hold it, which memory has
  // Who holds it now. Who asks the replica leaves this empty: its memory knows them, and state.db
  // finds by itself only those that have ended.
  std::vector<AllocationId> held_by = {};
};

// The objects of one kind as they were when `at` was the last applied revision. They come in
// pieces, so that no query holds up the thread of state.db for long. Allocations of every status
// are included. The VRF `default` is missing if it was never changed. The history of reservations,
// VLANs and labels begins with format 9, so their PieceAt::oldest can be later than that of others.
template <class Object>
struct AtQuery {
  using Id = decltype(Object::id);

  Revision at = revision_max;
  Id from = Id(1);
  Id to = Id(number_max);           // not included
  std::size_t visits_max = 1000;    // rows that are looked at; at least one
  bool only_superseded = false;     // without those that are still now as they were then
  std::optional<NetworkId> network_id = std::nullopt;  // allocations only: of this one
};
template <class Object>
struct PieceAt {
  std::vector<Object> objects;  // by id: all that there are before `next`
  decltype(Object::id) next;    // AtQuery::to where this was the last piece
  Revision oldest = {};  // that is known: where it is later than `at`, some may be missing
  // No object has an id from this one up to AtQuery::from. Only given for allocations.
  decltype(Object::id) unused_from = decltype(Object::id)(number_max);
};

// A value by which state.db finds the allocations that once had it, in any case and notation.
struct HostTerm {
  static constexpr std::string_view hostname = "hostname";
  static constexpr std::string_view owner = "owner";
  static constexpr bool is_metadata_key(std::string_view name) {
    return name == mac_key || name == site_key || name == tenant_key || name == role_key ||
           name == vlan_key || name == vlan_group_key;
  }

  std::string key;  // This is one of the above.
  std::string value;
};
// A set of allocations that indexes can list. It is the union of its members.
struct HostSource {
  // Each piece looks up every network, so a source with more of them is ignored.
  static constexpr std::size_t networks_max = 1000;

  std::vector<NetworkId> networks = {};
  std::vector<Prefix> ended_in = {};  // These find only allocations that have ended.
  std::vector<HostTerm> terms = {};   // These do not find an active allocation by a current value.
  std::vector<AllocationId> ids = {};
  // This adds the allocations that have changed since. A query with `has_ended` ignores the source.
  bool has_changed = false;
};
// Lists the allocations of a revision that are in all of the sources, and possibly others. The
// answer is a PieceAt<Allocation>. A descending piece has the ids from `next` up to `to`, highest
// first, and it is the last one if `next` equals `from`.
struct HostsQuery {
  Revision at = revision_max;
  AllocationId from = AllocationId(1);
  AllocationId to = AllocationId(number_max);  // This id is not included.
  bool is_descending = false;
  bool has_ended = false;          // Allocations that had ended by then are wanted too.
  std::size_t objects_max = 1000;  // This is at least 1.
  std::vector<HostSource> sources = {};
};

// Counts the allocations that were active at a revision, for each network that had any.
struct HostCountsQuery {
  Revision at;
};
struct HostCountsAt {
  bool is_known = false;
  std::vector<std::pair<NetworkId, std::uint64_t>> counts = {};
};

// The revision that was the last one at a time: by the audit log, in which every change of data is;
// and how far back it is known what was there.
struct RevisionQuery {
  std::variant<Revision, TimeMs> at;
};
struct KnownRevision {
  Revision revision;
  TimeMs time = 0;  // of the last audit entry by then
  Revision oldest;
  bool is_in_gap = false;  // a restore or a recovery skipped the revision (gap.hpp)
};

// The ids of the objects that a revision replaced or deleted, in ascending order. Those that it
// created are found by their audit entries.
struct SupersededQuery {
  Revision revision;
  ObjectId after = {};
  std::size_t limit = 1000;
};

// The versions of objects immediately before and after a revision, which is at least 1.
struct ChangesQuery {
  std::vector<std::pair<ObjectId, Revision>> objects = {};
  bool with_latest_ids = false;
};
struct ObjectChange {
  std::optional<PlanObject> before, after;  // absent if it did not exist
  VrfId vrf_before, vrf_after;              // 0 unless it is a network or lies in one

  friend bool operator==(const ObjectChange&, const ObjectChange&) = default;
};
struct ObjectChanges {
  std::vector<ObjectChange> changes;  // in the order of the query
  // For each object and its containers, the id under which undo last restored it, or else its own.
  std::map<ObjectId, ObjectId> latest_ids;
  Revision oldest, oldest_of_reservations;  // as PieceAt::oldest
};

// The outcome that is stored under the idempotency key of the command with this revision.
struct OutcomeQuery {
  Revision revision;
};
struct EncodedOutcome {
  std::string bytes;  // decode_outcome() accepts them.
};

// Both variants also have an AtQuery or a PieceAt for every kind of record.
using HistoryQuery = base::LargeVariant<
    PlanKinds::Variant<AtQuery, AuditQuery, AllocationQuery, VerifyQuery, AddressQuery,
                       RevisionQuery, SupersededQuery, ChangesQuery, HostsQuery, HostCountsQuery,
                       OutcomeQuery, FormerClientsQuery, ClientSearchQuery>>;
// AllocationQuery gives a list of none or one.
using HistoryAnswer = base::LargeVariant<PlanKinds::Variant<
    PieceAt, std::vector<AuditEntry>, std::vector<Allocation>, Verification, KnownRevision,
    std::vector<ObjectId>, ObjectChanges, HostCountsAt, EncodedOutcome, FoundClients>>;

}  // namespace ipam
