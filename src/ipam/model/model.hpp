// The objects of the address plan as values. Pure; what state.db stores and the API shows. What
// fields() names is in outcomes, in the digest of the state and in packed allocations (README.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/boxed.hpp"
#include "base/fields.hpp"
#include "base/sha256.hpp"
#include "base/strong.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/attributes.hpp"
#include "ipam/model/plan_limits.hpp"
#include "ipam/model/timestamp.hpp"

namespace ipam {

using VrfId = base::Strong<struct VrfIdTag>;                // shown as vrf-N
using NetworkId = base::Strong<struct NetworkIdTag>;        // shown as net-N
using AllocationId = base::Strong<struct AllocationIdTag>;  // shown as alloc-N
using AuditId = base::Strong<struct AuditIdTag>;            // shown as audit-N
using ReservationId = base::Strong<struct ReservationIdTag>;  // shown as res-N
using TokenId = base::Strong<struct TokenIdTag>;            // shown as token-N
using VlanId = base::Strong<struct VlanIdTag>;              // shown as vlan-N
using LabelId = base::Strong<struct LabelIdTag>;            // shown as label-N
using GrantId = base::Strong<struct GrantIdTag>;            // shown as grant-N
using CustomFieldId = base::Strong<struct CustomFieldIdTag>;  // shown as field-N
// The index of the log entry that made a change: one number orders everything.
using Revision = base::Strong<struct RevisionTag>;

// The one that is always there, and where networks are that name none.
inline constexpr VrfId vrf_default{1};
inline constexpr std::string_view vrf_default_name = "default";

// An address space of its own: the same prefix may be a network in each.
struct Vrf {
  VrfId id;
  std::string name;  // unique, and never of the form vrf-N
  std::string description;
  TimeMs created_at = 0;
  TimeMs updated_at = 0;
  Revision revision;  // of its last change

  static void fields(auto& it, auto visit) {
    visit(it.id, it.name, it.description, it.created_at, it.updated_at, it.revision);
  }
  friend bool operator==(const Vrf&, const Vrf&) = default;
};

struct VrfView : Vrf {
  std::uint64_t network_count = 0;

  static void fields(auto& it, auto visit) {
    Vrf::fields(it, visit);
    visit(it.network_count);
  }
  friend bool operator==(const VrfView&, const VrfView&) = default;
};

// What a client may do. Values are written to disk and to the log: never reuse one.
enum class Role : std::uint8_t {
  viewer = 1,  // read the plan
  editor = 2,  // and change it
  admin = 3,   // and tokens and the cluster
  backup = 4,  // read the plan and make backups; from command version 4 on
  allocator = 5,  // read the plan and change allocations; from command version 4 on
};
inline constexpr Role role_last = Role::allocator;
// Returns true if `role` has all permissions of `needed`.
constexpr bool includes(Role role, Role needed) {
  return role == needed || role == Role::admin || needed == Role::viewer ||
         (role == Role::editor && needed == Role::allocator);
}
constexpr bool is_valid(Role role) { return role >= Role::viewer && role <= role_last; }
std::string_view to_string(Role role);
std::optional<Role> parse_role(std::string_view text);

// The state of a person's account in the directory. Values are stored: never reuse one.
enum class AccountState : std::uint8_t { active = 0, disabled = 1, expired = 2, missing = 3 };
constexpr bool is_valid(AccountState state) { return state <= AccountState::missing; }
std::string_view to_string(AccountState state);

// The person to whom a session or a personal token belongs.
struct TokenOwner {
  std::string identity;  // It is derived from the issuer and the subject, and never changes.
  std::string subject;
  std::string name;  // The audit log shows this name, which is that of the last sign-in.
  bool is_session = false;
  bool is_read_only = false;
  AccountState account = AccountState::active;
  // The directory's data in the token is at least as new as this revision.
  Revision checked_at = {};

  // People can change their names at some providers, so an admin can also give the subject.
  bool is_known_as(std::string_view user) const { return name == user || subject == user; }

  static void fields(auto& it, auto visit) {
    visit(it.identity, it.subject, it.name, it.is_session, it.is_read_only);
    visit(base::since(7, it.account), base::since(7, it.checked_at));
  }
  friend bool operator==(const TokenOwner&, const TokenOwner&) = default;
};

// Who created a token for automation.
struct TokenCreator {
  std::string name;          // The audit log has this name.
  std::string subject = {};  // Only a person from the directory has one.
  AccountState account = AccountState::active;

  static void fields(auto& it, auto visit) {
    visit(it.name, base::since(7, it.subject), base::since(7, it.account));
  }
  friend bool operator==(const TokenCreator&, const TokenCreator&) = default;
};

// A client that may speak to the API. Its secret is random and of 256 bits, so that a plain hash
// keeps it: nobody tries that many, which a slow hash would make harder for weak ones alone.
struct Token {
  TokenId id = {};
  std::string name;  // never of the form token-N; unique among the tokens that have no owner
  Role role = Role::viewer;
  std::vector<VrfId> vrfs = {};  // it is limited to these, ascending; empty: to none, it may all
  base::Sha256 hash{};      // of the secret
  TimeMs created_at = 0;
  std::optional<TimeMs> expires_at = {};
  std::optional<TimeMs> last_used_at = {};  // to the minute
  Revision revision = {};                   // at which it was made
  std::vector<std::string> groups = {};  // The token also has the grants of these groups.
  // With an owner, `role` and `vrfs` mean nothing, and the token always has an expiry. The box
  // keeps a token smaller than an allocation, because every Change has room for the largest record.
  base::Boxed<TokenOwner> owner = {};
  // This is absent if the token has an owner, who created it, or is older than command version 5.
  base::Boxed<TokenCreator> created_by = {};

  bool is_expired(TimeMs now) const { return expires_at && *expires_at <= now; }
  bool is_session() const { return owner && owner->is_session; }
  bool is_suspended() const { return owner && owner->account != AccountState::active; }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.name, it.role, it.vrfs, it.hash, it.created_at, it.expires_at, it.last_used_at,
          it.revision, base::since(4, it.groups), base::since(4, it.owner),
          base::since(5, it.created_by));
  }
  friend bool operator==(const Token&, const Token&) = default;
};

// How the free address is chosen among many. Values are written to the log: never reuse one.
enum class Strategy : std::uint8_t {
  first = 1,   // the lowest
  last = 2,    // the highest
  random = 3,  // any, equally likely
  sparse = 4,  // the middle of the longest free run
  sticky = 5,  // the one that its owner gave back last in this network, or else the lowest
};
inline constexpr Strategy strategy_last = Strategy::sticky;
constexpr bool is_valid(Strategy strategy) {
  return strategy >= Strategy::first && strategy <= strategy_last;
}
std::string_view to_string(Strategy strategy);
std::optional<Strategy> parse_strategy(std::string_view text);

// What a network is for. Values are written to disk and to the log: never reuse one.
enum class NetworkStatus : std::uint8_t {
  active = 1,      // hands out addresses, and blocks for child networks
  container = 2,   // holds child networks: hands out blocks alone
  reserved = 3,    // kept for later: hands out nothing by itself
  deprecated = 4,  // no longer to be used: the same
};
inline constexpr NetworkStatus network_status_last = NetworkStatus::deprecated;
constexpr bool is_valid(NetworkStatus status) {
  return status >= NetworkStatus::active && status <= network_status_last;
}
std::string_view to_string(NetworkStatus status);
std::optional<NetworkStatus> parse_network_status(std::string_view text);
inline constexpr std::string_view network_status_names =  // for who named another
    "active, container, reserved or deprecated";
// Whether addresses, or blocks for child networks, are handed out without being named.
inline bool hands_out_addresses(NetworkStatus status) { return status == NetworkStatus::active; }
inline bool hands_out_blocks(NetworkStatus status) {
  return status == NetworkStatus::active || status == NetworkStatus::container;
}

// What few networks have: it takes no memory in the others.
struct NetworkExtras {
  NetworkStatus status = NetworkStatus::active;
  Strategy strategy = Strategy::first;  // of allocations that name none
  std::optional<Address> gateway;       // in the network; never handed out by itself
  std::uint32_t threshold_percent = 0;  // of its addresses that are not free; 0: none
  Metadata metadata;
  bool is_pool = false;  // hands out all of its addresses: the first and the last one, too
  std::string comments;
  // In NetBox, another aggregate had this prefix's ID, so the NetBox API does not show it as one.
  bool is_only_prefix = false;

  static void fields(auto& it, auto visit) {
    visit(it.status, it.strategy, it.gateway, it.threshold_percent, it.metadata,
          base::since(2, it.is_pool), base::since(2, it.comments),
          base::since(7, it.is_only_prefix));
  }
  friend bool operator==(const NetworkExtras&, const NetworkExtras&) = default;
};

// The networks that had a network's hosts before a split, a merge or an undone deletion. Its
// forecast also counts the allocations that ended in them.
struct FormerNetworks {
  static constexpr std::size_t ids_max = 16;

  std::vector<NetworkId> ids = {};  // in ascending order
  TimeMs since = 0;                 // The oldest of them was created at this time.

  static void fields(auto& it, auto visit) { visit(it.ids, it.since); }
  friend bool operator==(const FormerNetworks&, const FormerNetworks&) = default;
};

struct Network {
  NetworkId id;
  Prefix prefix;
  std::string description;
  std::vector<std::string> tags;
  TimeMs created_at = 0;
  TimeMs updated_at = 0;
  Revision revision;  // of its last change
  // How long an address waits after its allocation ended, before it is handed out again.
  std::uint32_t quarantine_seconds = 0;
  VrfId vrf = vrf_default;
  base::Boxed<NetworkExtras> extras = {};
  // The edits after this time have given it no further addresses. 0 stands for its last change.
  TimeMs same_range_since = 0;
  base::Boxed<FormerNetworks> former = {};

  NetworkStatus status() const { return extras ? extras->status : NetworkStatus::active; }
  std::optional<Address> gateway() const { return extras ? extras->gateway : std::nullopt; }
  bool is_pool() const { return extras && extras->is_pool; }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.prefix, it.description, it.tags, it.created_at, it.updated_at, it.revision,
          it.quarantine_seconds, it.vrf, it.extras, base::since(14, it.same_range_since));
    visit(base::since(14, it.former));
  }
  friend bool operator==(const Network&, const Network&) = default;
};

// What a network's place among the others says of it.
struct NetworkContext {
  std::string vrf;  // its name
  std::optional<NetworkId> parent_id;
  std::uint64_t children_count = 0;  // the direct ones

  static void fields(auto& it, auto visit) { visit(it.vrf, it.parent_id, it.children_count); }
  friend bool operator==(const NetworkContext&, const NetworkContext&) = default;
};

// Values are written to disk: never reuse one.
enum class AllocationStatus : std::uint8_t { allocated = 1, released = 2, expired = 3 };
constexpr bool is_valid(AllocationStatus status) {
  return status >= AllocationStatus::allocated && status <= AllocationStatus::expired;
}

// Rises each time an address is handed out, whichever: the number of the id does just that.
inline std::uint64_t fence_of(AllocationId id) { return id.value(); }

// A move or an undo gives a host a new allocation, which names the host's first one.
struct HostOrigin {
  AllocationId first = {};
  TimeMs since = 0;

  static void fields(auto& it, auto visit) { visit(it.first, it.since); }
  friend bool operator==(const HostOrigin&, const HostOrigin&) = default;
};

// One address, or one contiguous block as one record (first < last).
struct Allocation {
  AllocationId id;
  NetworkId network_id;
  Address first;
  Address last;
  std::string hostname;
  std::string description;
  std::vector<std::string> tags;
  AllocationStatus status = AllocationStatus::allocated;
  TimeMs allocated_at = 0;
  std::optional<TimeMs> expires_at;
  // When its addresses became free; of an expired one later than expires_at.
  std::optional<TimeMs> released_at;
  Revision revision;
  base::Boxed<AllocationExtras> extras = {};
  TimeMs updated_at = 0;  // It is 0 until an edit or a move. A renewal does not set it.
  base::Boxed<HostOrigin> origin = {};  // It is absent in a host's first allocation.

  std::uint64_t fence() const { return fence_of(id); }
  // All allocations of one host return the same value.
  HostOrigin host() const { return origin ? *origin : HostOrigin{id, allocated_at}; }

  static void fields(auto& it, auto visit) {
    visit(it.id, it.network_id, it.first, it.last, it.hostname, it.description, it.tags, it.status,
          it.allocated_at, it.expires_at, it.released_at, it.revision, it.extras,
          base::since(4, it.updated_at), base::since(14, it.origin));
  }
  friend bool operator==(const Allocation&, const Allocation&) = default;
};

// Addresses of a network that are handed out only where they are named, and that is forced. Who
// holds some of them already goes on doing so. No two of a network have an address in common.
struct Reservation {
  ReservationId id;
  NetworkId network_id;
  Address first;
  Address last;
  std::string reason;
  std::vector<std::string> tags;
  Metadata metadata;
  TimeMs created_at = 0;
  Revision revision;      // of its last change
  TimeMs updated_at = 0;  // It is 0 until an edit or a move.

  static void fields(auto& it, auto visit) {
    visit(it.id, it.network_id, it.first, it.last, it.reason, it.tags, it.metadata, it.created_at,
          it.revision, base::since(4, it.updated_at));
  }
  friend bool operator==(const Reservation&, const Reservation&) = default;
};

struct CopiedSubnet : Network {
  NetworkContext context;

  static void fields(auto& it, auto visit) {
    Network::fields(it, visit);
    visit(it.context);
  }
  friend bool operator==(const CopiedSubnet&, const CopiedSubnet&) = default;
};

// Everything that was created inside a copy of a model, at any depth.
struct CopiedContents {
  std::vector<CopiedSubnet> networks;     // in address order, so a parent precedes its subnets
  std::vector<Reservation> reservations;  // in address order

  static void fields(auto& it, auto visit) { visit(it.networks, it.reservations); }
  friend bool operator==(const CopiedContents&, const CopiedContents&) = default;
};

// A network as clients see it.
struct NetworkView : Network {
  NetworkContext context;
  std::uint64_t moved_allocations = 0;  // that came from its parent with this command
  bool is_reused = false;               // CarveNetworks found it instead of creating it.
  std::optional<CopiedContents> contents = {};  // Only a new copy of a model has them.

  static void fields(auto& it, auto visit) {
    Network::fields(it, visit);
    visit(it.context, base::since(2, it.moved_allocations), base::since(6, it.is_reused));
    visit(base::since(10, it.contents));
  }
  friend bool operator==(const NetworkView&, const NetworkView&) = default;
};

// These return the times of any object of the address plan. Both are 0 for a VLAN or a label that
// was last written before command version 4 (rules/records/change_times.hpp).
inline TimeMs creation_of(const Allocation& allocation) { return allocation.allocated_at; }
TimeMs creation_of(const auto& object) { return object.created_at; }
TimeMs last_change_of(const auto& object) {
  return object.updated_at != 0 ? object.updated_at : creation_of(object);
}
// Returns a time after which a scan of the network has covered all of its present addresses.
inline TimeMs last_growth_of(const Network& network) {
  return network.same_range_since != 0 ? network.same_range_since : last_change_of(network);
}

// Addresses of an allocation that ended, which wait before they are handed out again.
struct Quarantine {
  NetworkId network_id;
  Address first;
  Address last;
  TimeMs ends_at = 0;
  AllocationId allocation_id;  // that held them

  static void fields(auto& it, auto visit) {
    visit(it.network_id, it.first, it.last, it.ends_at, it.allocation_id);
  }
  friend bool operator==(const Quarantine&, const Quarantine&) = default;
};

// The address that an owner gave back last in a network, for Strategy::sticky: history is in
// state.db, which no decision reads.
struct LastHeld {
  NetworkId network_id;
  std::string owner;
  Address address;
  AllocationId allocation_id;  // that held it
  Revision revision;           // at which it ended

  static void fields(auto& it, auto visit) {
    visit(it.network_id, it.owner, it.address, it.allocation_id, it.revision);
  }
  friend bool operator==(const LastHeld&, const LastHeld&) = default;
};

struct AuditEntry {
  AuditId id;
  TimeMs timestamp = 0;
  std::string action;    // network_created, ip_allocated, …
  std::string resource;  // net-1, alloc-7, node-3
  std::string details;   // one sentence
  std::string user;      // the name of a token, of a user of the CLI, or "system"
  Revision revision;
  base::Sha256 previous_hash{};  // of the entry before; zeros before the first
  base::Sha256 hash{};           // audit_chain.hpp
  std::string message = {};      // All entries of a write have its message, if it has one.

  // The previous hash and the message are not listed, because `hash` already covers both.
  static void fields(auto& it, auto visit) {
    visit(it.id, it.timestamp, it.action, it.resource, it.details, it.user, it.revision, it.hash);
  }
  friend bool operator==(const AuditEntry&, const AuditEntry&) = default;
};

// The last audit entry that was deleted, which is the last one of its revision. The hash chain of
// the remaining entries begins with its hash. The id is 0 if the log is complete.
struct AuditCut {
  AuditId id;
  Revision revision;
  TimeMs time = 0;
  base::Sha256 hash{};

  static void fields(auto& it, auto visit) { visit(it.id, it.revision, it.time, it.hash); }
  friend bool operator==(const AuditCut&, const AuditCut&) = default;
};
inline constexpr std::string_view audit_cut_action = "audit_cut";

// The outcome of a command that came with an idempotency key, for those that come again.
struct StoredOutcome {
  std::string key;
  std::uint64_t request_hash = 0;
  TimeMs forgotten_at = 0;
  Revision revision;  // of the command
  std::string outcome;  // encoded: outcome_codec.hpp

  static void fields(auto& it, auto visit) {
    visit(it.key, it.request_hash, it.forgotten_at, it.revision, it.outcome);
  }
  friend bool operator==(const StoredOutcome&, const StoredOutcome&) = default;
};

// The first 128 bits of SHA-256 over the owner, a line feed and the key. The key itself is not
// stored.
struct KeyFingerprint {
  std::uint64_t high = 0;
  std::uint64_t low = 0;

  static void fields(auto& it, auto visit) { visit(it.high, it.low); }
  friend bool operator==(const KeyFingerprint&, const KeyFingerprint&) = default;
};

// An idempotency key and its outcome, from command version 3 on.
struct KeyRecord {
  Revision revision;  // The command with this revision used the key first.
  KeyFingerprint fingerprint;
  std::string owner;  // It is empty if the request had no token.
  std::uint64_t request_hash = 0;
  std::uint32_t retention_seconds = 0;
  // The expiry time, minus the ClockOffset that applied to this revision when it was stored.
  TimeMs deadline = 0;
  std::string outcome;  // It is encoded as in outcome_codec.hpp.

  // Digest does not use this list, because it omits the wording of the outcome.
  static void fields(auto& it, auto visit) {
    visit(it.revision, it.fingerprint, it.owner, it.request_hash, it.retention_seconds, it.deadline,
          it.outcome);
  }
  friend bool operator==(const KeyRecord&, const KeyRecord&) = default;
};

// A key expires at its deadline plus the offset with the greatest `after` below its revision. A
// correction of the clock changes these offsets instead of the keys.
struct ClockOffset {
  Revision after;
  TimeMs offset_ms = 0;

  static void fields(auto& it, auto visit) { visit(it.after, it.offset_ms); }
  friend bool operator==(const ClockOffset&, const ClockOffset&) = default;
};

struct KeyUsage {
  std::size_t keys = 0;
  std::size_t bytes = 0;
  std::optional<TimeMs> oldest_stored_at;  // It ignores the keys of command versions 1 and 2.
};

struct NetworkStats {
  NetworkId network_id;
  // Usable addresses; total == allocated + available + reserved always holds.
  U128 total = 0;
  U128 allocated = 0;
  U128 available = 0;
  // Delegated to child networks, which alone hand them out, in quarantine, or withheld: nobody has
  // them, and yet they are not handed out by themselves (the gateway, what is in a reservation).
  U128 reserved = 0;
  U128 quarantined = 0;
  U128 vacated = 0;  // These would be available if they were not vacated, and count as reserved.
  U128 delegated = 0;
  std::optional<Address> first_available;
  std::optional<Address> last_allocated;  // the highest address that is allocated
  std::uint32_t threshold_percent = 0;    // of the network; 0: it has none
  bool threshold_reached = false;         // at least this share is no longer free
  // Of the network and all that lie in it, each address where it is handed out.
  U128 total_within = 0;
  U128 allocated_within = 0;

  // The addresses that are no longer free. All displays of utilization use this.
  U128 used() const { return total - available; }
};

// Whether so many of all addresses are at least so many percent of them; never for 0 percent.
bool reaches(U128 allocated, U128 total, std::uint32_t percent);

// What the state machine counts by; part of the replicated state.
struct Counters {
  std::uint64_t next_network = 1;
  std::uint64_t next_allocation = 1;
  std::uint64_t next_audit = 1;
  std::uint64_t next_vrf = 2;  // the first one is vrf_default
  std::uint64_t next_reservation = 1;
  std::uint64_t next_token = 1;
  TimeMs now = 0;  // the replicated clock: only StepClock sets it back
  // Of all changes so far, in order: equal on all nodes that have applied the same entries.
  std::uint64_t digest = 0;
  base::Sha256 audit_hash{};  // of the last audit entry
  std::uint64_t next_vlan = 1;
  std::uint64_t next_label = 1;
  AuditCut audit_cut = {};
  std::uint64_t next_grant = 1;
  // How far a cluster has set its time back in total. The timestamps of the Raft log are ahead of
  // `now` by this much, because they never go back in a cluster.
  TimeMs set_back = 0;
  // A server has required authentication on this data. Nothing clears this.
  bool requires_authentication = false;
  std::uint64_t next_custom_field = 1;
  // The issuer in the identities of people from the directory. Once set, it never changes.
  std::string directory_issuer = {};

  friend bool operator==(const Counters&, const Counters&) = default;
};

// Describes one kind of id: how it is written, and which counter gives the next one.
struct IdKind {
  std::string_view prefix;
  std::uint64_t Counters::* next;
};
constexpr IdKind id_kind(VrfId) { return {"vrf-", &Counters::next_vrf}; }
constexpr IdKind id_kind(NetworkId) { return {"net-", &Counters::next_network}; }
constexpr IdKind id_kind(AllocationId) { return {"alloc-", &Counters::next_allocation}; }
constexpr IdKind id_kind(AuditId) { return {"audit-", &Counters::next_audit}; }
constexpr IdKind id_kind(ReservationId) { return {"res-", &Counters::next_reservation}; }
constexpr IdKind id_kind(TokenId) { return {"token-", &Counters::next_token}; }
constexpr IdKind id_kind(VlanId) { return {"vlan-", &Counters::next_vlan}; }
constexpr IdKind id_kind(LabelId) { return {"label-", &Counters::next_label}; }
constexpr IdKind id_kind(GrantId) { return {"grant-", &Counters::next_grant}; }
constexpr IdKind id_kind(CustomFieldId) { return {"field-", &Counters::next_custom_field}; }

template <class Id>
concept PrefixedId = requires(Id id) { id_kind(id); };

// The member of Counters that holds the next id of this type.
template <PrefixedId Id>
inline constexpr auto id_counter = id_kind(Id()).next;

// The templates below call these. They avoid fmt, which took a third of the time of an entry.
inline constexpr std::size_t id_bytes_max = 32;  // It holds the longest prefix and 20 digits.
char* write_id(char* at, std::string_view prefix, std::uint64_t number);
std::string id_text(std::string_view prefix, std::uint64_t number);
std::optional<std::uint64_t> parse_id_number(std::string_view prefix, std::string_view text);

// Returns a string such as "net-1".
template <PrefixedId Id>
std::string to_string(Id id) {
  return id_text(id_kind(id).prefix, id.value());
}
// Writes the same into memory with room for id_bytes_max bytes, and returns the end.
template <PrefixedId Id>
char* write(char* at, Id id) {
  return write_id(at, id_kind(id).prefix, id.value());
}
// Accepts only what to_string() returns for an id other than 0.
template <PrefixedId Id>
std::optional<Id> parse_id(std::string_view text) {
  const auto number = parse_id_number(id_kind(Id()).prefix, text);
  return number ? std::optional(Id(*number)) : std::nullopt;
}
// These are short names for the common cases. A new kind of id needs none.
inline constexpr auto parse_vrf_id = parse_id<VrfId>;
inline constexpr auto parse_network_id = parse_id<NetworkId>;
inline constexpr auto parse_allocation_id = parse_id<AllocationId>;
inline constexpr auto parse_audit_id = parse_id<AuditId>;
inline constexpr auto parse_reservation_id = parse_id<ReservationId>;
inline constexpr auto parse_token_id = parse_id<TokenId>;
inline constexpr auto parse_vlan_id = parse_id<VlanId>;
inline constexpr auto parse_label_id = parse_id<LabelId>;

// What the texts of an object take, and what comes with each of them; the same on every node.
std::size_t text_bytes(const Network& network);
std::size_t text_bytes(const Allocation& allocation);
std::size_t text_bytes(const Reservation& reservation);

}  // namespace ipam
