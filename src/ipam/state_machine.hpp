// The address plan and everything that decides about it. Equal commands in equal order give equal
// state, outcomes and changes on every node: no clock, no randomness, no iteration over hash order.
// Pure; on a node it lives on the io thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

class Catalog;  // catalog.hpp
class FindingIndex;  // finding_index.hpp
class GrantTable;  // grant_table.hpp
class Permissions;  // permissions.hpp
class NatIndex;  // nat_index.hpp
struct PartUse;  // occupancy.hpp
class RecentChanges;  // recent_changes.hpp
struct SightingContext;  // sighting_rules.hpp
class Superseded;  // superseded.hpp
class TextIndex;  // text_index.hpp
class TwinSearch;  // twins.hpp
class UsageIndex;  // usage_index.hpp

class StateMachine {
 public:
  StateMachine();
  ~StateMachine();
  StateMachine(StateMachine&&) noexcept;
  StateMachine& operator=(StateMachine&&) noexcept;

  // Decides `command`. `timestamp` is the leader's clock when it appended the entry; the replicated
  // clock is the greatest one so far. An Outcome of Error changes nothing but the clock. It is
  // decided as `version` decides, which is the one that the entry was written in.
  // `on_progress` is called between rows and operations. It must not use the state machine.
  Applied apply(Revision revision, TimeMs timestamp, const Command& command,
                CommandVersion version = command_version_latest,
                const std::function<void()>& on_progress = {});

  // What apply() would give as the outcome; everything is as before then, the clock too.
  Outcome preview(Revision revision, TimeMs timestamp, const Command& command,
                  CommandVersion version = command_version_latest,
                  std::vector<Warning>* warnings = nullptr,
                  const std::function<void()>& on_progress = {});

  // ---- queries; O(log n) where not said otherwise ----
  // Allocations are values: in memory each is a few bytes (packed_allocation.hpp).
  // Returns a copy of a record of any kind. An allocation that has ended is not found.
  std::optional<PlanObject> find(const ObjectId& id) const;
  const Vrf* vrf(const VrfReference& vrf) const;  // nullptr: no such VRF
  std::size_t network_count_in(VrfId vrf) const;
  void for_each_vrf(const std::function<void(const Vrf&)>& visit) const;  // by id
  const Network* network(NetworkId id) const;       // nullptr: no such network
  const Network* network(const Prefix& prefix, VrfId vrf = vrf_default) const;
  // REQUIRES: the network is one of this state machine.
  NetworkContext context(const Network& network) const;
  // True only where that has been the same ever since the network's revision. Not replicated: it
  // is not known of a network that was loaded. REQUIRES: as above.
  bool has_kept_context(const Network& network) const;
  std::optional<Allocation> allocation(AllocationId id) const;  // active ones only
  // Returns the active allocation of the host that began with `first`.
  std::optional<Allocation> allocation_of_host(AllocationId first) const;
  // Returns a search that is valid until the next command.
  TwinSearch twins() const;
  // Applies check_computed_moves(), for the command versions whose decisions do not.
  Checked check_computed_moves(const Transaction& transaction) const;
  const Reservation* reservation(ReservationId id) const;
  // True where the id was once handed out, whether or not it is active.
  bool allocation_existed(AllocationId id) const;
  // REQUIRES: the network exists.
  NetworkStats stats(NetworkId id) const;
  // Also of the networks in it. O(those that have changed since the last call).
  NetworkStats stats_within(NetworkId id) const;
  std::size_t network_count() const;
  std::size_t allocation_count() const;  // active ones
  // Both return 0 if there is no such VRF or network. A network's count excludes its subnets.
  std::size_t allocation_count_in(VrfId vrf) const;
  std::size_t allocation_count_in(NetworkId id) const;
  // By id, ascending; the callback must not change the state machine. O(n).
  void for_each_network(const std::function<void(const Network&)>& visit) const;
  // Counts the networks of one VRF that lie in the prefix, including the prefix itself.
  std::size_t network_count_within(VrfId vrf, const Prefix& prefix) const;
  // Those of one VRF and of the family of `from` that are not less than it, ascending, until the
  // callback says false. Its base and length may be any.
  void visit_networks_from(VrfId vrf, const Prefix& from,
                           const std::function<bool(const Network&)>& visit) const;
  // Those whose parent it is, by address, from `from` on, until the callback says false.
  void visit_children_of(NetworkId id, const Address& from,
                         const std::function<bool(const Network&)>& visit) const;
  // Those of one VRF without a parent, by address, IPv4 first; the same.
  void visit_networks_without_parent(VrfId vrf, const Address& from,
                                     const std::function<bool(const Network&)>& visit) const;
  // What its parts are used for, and its addresses one by one: occupancy.hpp. REQUIRES: as there,
  // and that the network exists.
  std::vector<PartUse> uses_of_parts(NetworkId id, U128 first, U128 last, U128 size) const;
  std::string states_of_addresses(NetworkId id, U128 first, U128 last) const;
  // The lowest `limit` addresses that next-free could hand out. REQUIRES: the network exists.
  std::vector<Address> free_addresses(NetworkId id, std::size_t limit) const;
  // The same for an allocation from a reservation, from this value on. REQUIRES: it exists.
  std::vector<Address> free_addresses(ReservationId id, U128 from, std::size_t limit) const;
  // The lowest `limit` free blocks of the network: of this length, or the largest that there are.
  // REQUIRES: the network exists, and the length is longer than its own.
  std::vector<Prefix> free_blocks(NetworkId id, std::optional<int> length,
                                  std::size_t limit) const;
  // The largest of them that is all in [first, last]. REQUIRES: the network exists.
  std::optional<Prefix> largest_free_block(NetworkId id, U128 first, U128 last) const;
  // Returns whether automatic allocation could take every usable address in the range.
  bool is_all_free(NetworkId id, U128 first, U128 last) const;
  // Those that contain the prefix, itself included, the widest first.
  void for_each_network_containing(VrfId vrf, const Prefix& prefix,
                                   const std::function<void(const Network&)>& visit) const;
  void for_each_allocation(const std::function<void(const Allocation&)>& visit) const;
  // Active allocations that contain the address, at most one in each VRF, by VRF.
  std::vector<Allocation> allocations_holding(const Address& address) const;
  // The one in this VRF.
  std::optional<Allocation> allocation_of(const Address& address, VrfId vrf) const;
  // The most specific network that contains the address (longest match).
  const Network* network_of(const Address& address, VrfId vrf = vrf_default) const;

  // The quarantine that the address is in, in the network that would hand it out; or nullptr.
  const Quarantine* quarantine_of(const Address& address, VrfId vrf = vrf_default) const;
  // Returns the lowest quarantine that overlaps the range, or nullptr.
  const Quarantine* first_quarantine_over(VrfId vrf, const AddressRange& range) const;
  std::size_t quarantine_count() const;

  // The reservation that covers the address, in the network that would hand it out; or nullptr.
  const Reservation* reservation_of(const Address& address, VrfId vrf = vrf_default) const;
  // Those of one network that begin at this value or above, by address, until the callback says
  // false. O(visited).
  void visit_reservations_in(NetworkId id, U128 from,
                             const std::function<bool(const Reservation&)>& visit) const;
  // All from this id on, until the callback says false. O(visited).
  void visit_reservations(ReservationId from,
                          const std::function<bool(const Reservation&)>& visit) const;
  std::size_t reservation_count() const;

  // Whether it is free, even if observed or vacated. REQUIRES: network_of() has one.
  bool is_free(const Address& address, VrfId vrf = vrf_default) const;
  // Networks and active allocations from this id on, until the callback says false. O(visited).
  void visit_networks(NetworkId from, const std::function<bool(const Network&)>& visit) const;
  void visit_vrfs(VrfId from, const std::function<bool(const Vrf&)>& visit) const;
  // Of one network, by address, from this value on.
  void visit_allocations_in(NetworkId id, U128 from,
                            const std::function<bool(const Allocation&)>& visit) const;
  // Visits the networks that network_count_within() counts, by address, until `visit` is false.
  void visit_networks_within(VrfId vrf, const Prefix& prefix,
                             const std::function<bool(const Network&)>& visit) const;
  void visit_allocations(AllocationId from,
                         const std::function<bool(const Allocation&)>& visit) const;
  // Active ones of one network that begin at this address or above, by address. O(visited).
  void visit_allocations_in(NetworkId id, const Address& from,
                            const std::function<bool(const Allocation&)>& visit) const;

  std::optional<Observation> observation(const Address& address, VrfId vrf) const;
  // Visits the observations of one VRF and of the family of `from`, in ascending order from that
  // address on, until the callback returns false. O(visited).
  void visit_observations(VrfId vrf, const Address& from,
                          const std::function<bool(const Observation&)>& visit) const;
  std::size_t observation_count() const;
  // Returns false only if state.db has no former client. No decision may depend on this.
  bool may_have_former_clients() const { return may_have_former_clients_; }
  // Counts the network's own free addresses that a recent observation withholds. It costs as much
  // as AddressPlan::allocatable(). REQUIRES: the network exists.
  std::uint64_t observed_count(NetworkId id) const;
  // Visits the vacated parts of the range in ascending order, until the callback returns false.
  void visit_vacated(VrfId vrf, const AddressRange& within,
                     const std::function<bool(const VacatedRange&)>& visit) const;
  std::size_t vacated_count() const;  // of ranges
  // Returns the complete range, if the address is vacated.
  const VacatedRange* vacated_range_of(const Address& address, VrfId vrf) const;
  // REQUIRES: `id` is the most specific network of the address.
  SightingContext sighting_context(NetworkId id, const Address& address, Revision began_at) const;
  PoolUse pool_use(NetworkId id) const;

  const NatIndex& nat() const;
  // The VLANs and labels, and the indexes of tags and documented metadata keys.
  const Catalog& catalog() const;

  // nullptr: no such token.
  const Token* token(const TokenReference& reference) const;
  const Token* token_of(const base::Sha256& hash) const;  // by the hash of its secret
  void for_each_token(const std::function<void(const Token&)>& visit) const;  // by id
  const Token* token_after(TokenId id) const;  // Returns nullptr after the last one.
  std::vector<const Token*> tokens_of_person(const std::string& identity) const;

  const GrantTable& grants() const;
  // `token` may be nullptr, and `groups` are those of a person. Both must outlive the result.
  Permissions permissions(const Token* token, std::span<const std::string> groups) const;
  Position position(const Network& network) const;

  // The time at which a command with this timestamp of the Raft log would be decided.
  TimeMs date_of(TimeMs timestamp) const;
  // When the next lease or quarantine ends; the leader proposes ExpireLeases once its clock has
  // passed it.
  std::optional<TimeMs> next_expiry() const;
  // Whether ExpireLeases would end something. It takes one step for each overdue guarded lease.
  bool is_anything_due(const ExpiryClock& clock) const;
  // The lowest id from which on all leases were created between `time` and now. O(leases).
  AllocationId first_lease_since(TimeMs time) const;
  const Counters& counters() const;
  // Returns whether the command's idempotency key is stored. It may have expired.
  bool has_key(const Command& command, CommandVersion version) const;
  KeyUsage key_usage() const;
  // The old versions of objects that a PinnedView reads.
  const std::shared_ptr<Superseded>& superseded() const;
  const std::shared_ptr<RecentChanges>& recent_changes() const;
  // Reads build these two indexes, and no decision may depend on them.
  TextIndex& text_index() const;
  FindingIndex& finding_index() const;
  UsageIndex& usage() const;  // No decision may depend on this index either.
  // Returns the work that all commands so far have counted against change_steps_max.
  std::uint64_t steps() const;

  // ---- loading from state.db, in this order: counters, VRFs, labels, VLANs, networks, … ----
  // Rows that contradict one another (an address held twice, a network that does not exist) are a
  // broken file: load_vrf, load_network and load_allocation throw std::runtime_error that says why.
  void load_counters(const Counters& counters);
  void load_vrf(Vrf vrf);
  void load_label(const Label& label);
  void load_vlan(Vlan vlan);
  // Loads a record of any of the CatalogKinds, and throws like the others.
  void load_record(PlanObject object);
  void load_network(Network network);
  void load_allocation(const Allocation& allocation);
  void load_reservation(Reservation reservation);  // after the networks; throws like them
  void load_quarantine(Quarantine quarantine);  // after the allocations; throws like them
  void load_last_held(LastHeld held);           // after the networks; throws like them
  void load_token(Token token);  // throws like them
  void load_grant(Grant grant);  // after the labels; throws like them
  void load_observation(const Observation& observation);  // after the VRFs; throws like them
  void load_vacated(const VacatedRange& range);           // after the VRFs; throws like them
  void load_departure(const Departure& departure);
  void note_former_clients() { may_have_former_clients_ = true; }
  void load_pool_use(const PoolUse& use);  // after the networks; throws like them
  void load_outcome(StoredOutcome stored);
  void load_clock_offset(const ClockOffset& offset);
  // The keys follow the offsets, in revision order. The record's outcome can be left empty.
  void load_key(const KeyRecord& record, std::size_t outcome_bytes);
  // Must be called last. It completes the index of the allocations, and gives the names in data of
  // earlier releases their ids (rules/catalog/implied_records.hpp).
  void finish_loading();

  // A digest of the whole state, equal on all nodes that have applied the same entries. O(n).
  std::uint64_t digest() const;

 private:
  struct Implementation;
  std::unique_ptr<Implementation> implementation_;
  bool may_have_former_clients_ = false;
};

}  // namespace ipam
