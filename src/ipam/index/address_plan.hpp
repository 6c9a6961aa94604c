// The VRFs, their networks, how they nest, which of their addresses are free, and the active
// allocations: the data of the state machine, which decides nothing. Every caller checks first; a
// broken REQUIRES is our bug. Pure; owned by StateMachine.
//
// Invariant: an address of a network is held by exactly one of its allocations, in quarantine after
// one of them, delegated, which means that it lies in a child network, or none of these: it is then
// withheld, where it is the gateway or reserved, else free. So an address is handed out by one
// network of each VRF at most, the most specific one that contains it.
//
// What lies beside the usable range (the network address, the broadcast address) can be held, too,
// but is never free or withheld.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/access/token_table.hpp"
#include "ipam/index/address_set.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/index/former_owners.hpp"
#include "ipam/index/lookups/nat_index.hpp"
#include "ipam/index/lookups/network_order.hpp"
#include "ipam/index/lookups/recent_changes.hpp"
#include "ipam/index/observations/departure_table.hpp"
#include "ipam/index/observations/observation_table.hpp"
#include "ipam/index/observations/unobserved.hpp"
#include "ipam/index/observations/vacated_table.hpp"
#include "ipam/index/packed_allocation.hpp"
#include "ipam/index/prefix_tree.hpp"
#include "ipam/index/superseded.hpp"
#include "ipam/index/undo_journal.hpp"
#include "ipam/index/usage/usage_index.hpp"
#include "ipam/index/withheld.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

class FindingIndex;
struct SightingContext;
class TextIndex;

// Allocations by the hash of their hostname in lower case.
using HostnameIndex = std::set<std::pair<std::uint64_t, AllocationId>>;

struct NetworkState {
  explicit NetworkState(Network&& n);

  Network network;
  UsableRange usable;
  AddressSet free;
  mutable Unobserved unobserved;
  std::unique_ptr<Withheld> withheld;  // only where there is a gateway or a reservation
  AllocationsByAddress allocations;
  U128 allocated = 0;  // addresses in `allocations`
  U128 quarantined = 0;
  std::uint64_t children_count = 0;  // the direct ones
  Revision placed_at;  // after it, its parent and the number of its children have not changed
  mutable bool is_summed = false;  // The tree of its VRF may have cached its statistics.
  // Only from the first request for a unique hostname on: most networks never need it.
  std::unique_ptr<HostnameIndex> hostnames;
  mutable NetworkUsage usage;

  // The lowest allocation that holds an address of [first, last]; none: no such.
  PackedAllocation first_allocation_in(U128 first, U128 last) const;
  // The lowest reservation that has an address of [first, last].
  const Reservation* first_reservation_in(U128 first, U128 last) const;
  std::size_t reservation_count() const { return withheld ? withheld->reservations.size() : 0; }
  bool is_withheld(U128 address) const { return withheld && withheld->has(address); }
  // How many of [first, last] are withheld: nobody has them, and yet they are not free. O(log n).
  U128 withheld_in(U128 first, U128 last) const;
  // Before command version 3, thresholds count only the allocated addresses.
  bool is_threshold_reached() const;
};

struct VrfState {
  Vrf vrf;
  PrefixTree<NetworkState> tree = {};  // points into AddressPlan::networks()
  std::size_t allocation_count = 0;
};

struct Lease {
  TimeMs expires_at = 0;
  AllocationId id;

  friend auto operator<=>(const Lease&, const Lease&) = default;
};

struct QuarantineEnd {
  TimeMs ends_at = 0;
  NetworkId network_id;
  U128 first = 0;

  friend auto operator<=>(const QuarantineEnd&, const QuarantineEnd&) = default;
};


class AddressPlan {
 public:
  AddressPlan();

  // Returns a copy of a record of any kind. An allocation that has ended is not found.
  std::optional<PlanObject> find(const ObjectId& id) const;

  const VrfState* vrf(VrfId id) const;
  const VrfState* vrf(const VrfReference& reference) const;
  const NetworkState* network(NetworkId id) const;
  // nullptr also where there is no such VRF.
  const NetworkState* network(VrfId vrf, const Prefix& prefix) const;
  const NetworkState* network_of(VrfId vrf, const Address& address) const;  // the most specific
  const NetworkState* parent_of(VrfId vrf, const Prefix& prefix) const;
  // Returns the networks that may be the most specific one for an address of the range, sorted.
  std::vector<const NetworkState*> networks_over(VrfId vrf, const Address& first,
                                                 const Address& last) const;
  // REQUIRES: the network is one of this plan.
  NetworkContext context(const Network& network) const;
  PackedAllocation allocation(AllocationId id) const;  // none: it is not active
  // Returns the active allocation of the host that began with `first`, if it has one.
  PackedAllocation allocation_of_host(AllocationId first) const;
  // What it says of the networks within is that of the network alone.
  NetworkStats stats(const NetworkState& state) const;
  // The same for the decisions on thresholds, to which a vacated address is available. Its total
  // wraps around to 0 if ::/0 holds the address ::, which released command versions have made part
  // of their audit entries.
  NetworkStats threshold_stats(const NetworkState& state) const;
  // With that of all. O(networks within that have changed since the last call).
  NetworkStats stats_within(const NetworkState& state) const;
  // By an allocation or a quarantine of the network. O(log n).
  bool is_held(const NetworkState& state, U128 address) const;
  // All of [first, last] is in the network, and nobody has any of it. O(log n).
  bool is_available(const NetworkState& state, U128 first, U128 last) const;

  // Returns the addresses that automatic allocation chooses from, which are the free ones that are
  // neither vacated nor recently observed. The set stays current while allocations are added. The
  // first call for a network, and the first one on each day, take O(observations and vacated ranges
  // in it), and the others O(1).
  const AddressSet& allocatable(const NetworkState& state) const;
  // Is like allocatable(), but also leaves out the outside addresses of NAT entries. Those still
  // count as free in all figures.
  const AddressSet& unnamed(const NetworkState& state) const;
  // Is like allocatable(), but ignores the observations.
  const AddressSet& unvacated(const NetworkState& state) const;
  // These do the same for the withheld addresses that nobody has. REQUIRES: `state.withheld`.
  const AddressSet& allocatable_withheld(const NetworkState& state) const;
  const AddressSet& unvacated_withheld(const NetworkState& state) const;
  const AddressSet& unnamed_withheld(const NetworkState& state) const;

  const NatIndex& nat() const { return nat_; }
  // It rises whenever NAT entries may have come to mean addresses of another VRF.
  std::uint64_t nat_epoch() const { return nat_epoch_; }
  // Sets the replicated clock, which decides what is recently observed or vacated.
  void set_time(TimeMs now) { today_ = day_of(now); }
  Day today() const { return today_; }

  const ObservationTable& observations() const { return observations_; }
  // Adds the record, or replaces the one of its address. REQUIRES: its VRF exists.
  void put_observation(const Observation& observation);
  // Removes those from `first` to the address with the value `last`, and returns their number.
  std::size_t remove_observations(VrfId vrf, const Address& first, U128 last);
  // REQUIRES: `state` is the most specific network of the address.
  SightingContext sighting_context(const NetworkState& state, const Address& address,
                                   Revision began_at) const;
  const VacatedTable& vacated() const { return vacated_; }
  // Adds the range, or replaces the one that begins at the same address.
  // REQUIRES: its VRF exists, and it overlaps no other range.
  void put_vacated(const VacatedRange& range) { replace_vacated(range, true); }
  // REQUIRES: the table has it.
  void remove_vacated(const VacatedRange& range) { replace_vacated(range, false); }
  const DepartureTable& departures() const { return departures_; }
  void add_departure(const Departure& departure);
  void remove_departure(const Departure& departure);
  // A network without reports has a record without peaks, which pool_uses() leaves out.
  PoolUse pool_use(NetworkId id) const;
  void put_pool_use(const PoolUse& use);
  const std::map<NetworkId, PoolUse>& pool_uses() const { return pool_uses_; }

  // Adds it, or replaces the one of the same id. REQUIRES: no other VRF has its name.
  void put_vrf(Vrf vrf);
  // Its observations and vacated ranges are deleted. REQUIRES: it exists, has no networks, and is
  // not vrf_default.
  void remove_vrf(VrfId id);

  // Puts it between its parent and its children. REQUIRES: a valid prefix, the VRF exists, id and
  // prefix are new in it, the parent has no allocation, quarantine or reservation in it.
  const Network& add_network(Network network);
  // Puts it in the place of the one with its id. REQUIRES: which has the same VRF and prefix.
  const Network& replace_network(Network network);
  // It and all networks in it are in this VRF from now on. REQUIRES: which exists, has no networks
  // in the prefix, and holds nothing there in the one around it.
  void move_network(NetworkId id, VrfId vrf);
  // It has this prefix from now on: children that are no longer in it go to its parent, and
  // networks that are in it now become its children. REQUIRES: the prefix contains the one it has
  // or is contained in it, no network of the VRF has it, its parent is the same network, the parent
  // has no allocations, quarantines and reservations in it, and its own are within the prefix.
  const Network& resize_network(NetworkId id, const Prefix& prefix);
  // Its children go to its parent; what was last held in it is forgotten. REQUIRES: it exists,
  // without allocations, quarantines and reservations.
  void remove_network(NetworkId id);

  // The allocation of the network, other than `except`, that has this hostname, in whatever case;
  // the oldest of several. The first call for a network makes its index, in O(n log n) of its
  // allocations. Holders that are older than `from` are skipped.
  PackedAllocation hostname_holder(NetworkId id, std::string_view hostname,
                                   AllocationId except = AllocationId(),
                                   AllocationId from = AllocationId());

  // REQUIRES: the id is new, the network exists and all the addresses are available in it.
  void add_allocation(const Allocation& allocation);
  // Puts it in the place of the one with its id. REQUIRES: that exists, in the same network and
  // with the same addresses.
  void replace_allocation(const Allocation& allocation);
  // REQUIRES: it exists.
  Allocation remove_allocation(AllocationId id);

  const Reservation* reservation(ReservationId id) const;
  // The network's lowest direct child that has an address of [first, last], or one within that.
  // REQUIRES: all of it is in the network.
  const NetworkState* first_child_in(const NetworkState& state, const Address& first,
                                     const Address& last) const;
  // REQUIRES: the id is new, the network exists and has all of the addresses, none of them in a
  // child or in another reservation.
  const Reservation& add_reservation(Reservation reservation);
  // Puts it in the place of the one with its id. REQUIRES: that exists, in the same network and
  // with the same addresses.
  const Reservation& replace_reservation(Reservation reservation);
  // REQUIRES: it exists.
  void remove_reservation(ReservationId id);

  // REQUIRES: the network exists and all the addresses are available in it.
  void add_quarantine(Quarantine quarantine);
  // REQUIRES: one of the network begins there.
  Quarantine remove_quarantine(NetworkId id, U128 first);
  // The lowest of the network that has an address of [first, last]. O(log n).
  const Quarantine* first_quarantine_in(NetworkId id, U128 first, U128 last) const;
  // Does the same in all networks of a VRF. It takes a step for each network that it passes.
  const Quarantine* first_quarantine_over(VrfId vrf, const AddressRange& range) const;

  // What the owner gave back last in the network; nullptr: nothing, or it is forgotten.
  const LastHeld* last_held(NetworkId id, const std::string& owner) const;
  const LastHeld* any_last_held(NetworkId id) const;  // of the network, of whichever owner
  // In the place of the owner's in the network, where it has one.
  void put_last_held(LastHeld held);
  // REQUIRES: it exists.
  void remove_last_held(NetworkId id, const std::string& owner);
  // REQUIRES: there is one.
  const LastHeld& oldest_last_held() const { return former_owners_.oldest(); }
  const LastHeld* surplus_last_held(NetworkId id) const { return former_owners_.surplus(id); }

  // Who may change it: kept here so that the same journal takes it back.
  // REQUIRES: no other token has its name.
  void put_token(Token token);
  // REQUIRES: it exists.
  void remove_token(TokenId id);
  const TokenTable& tokens() const { return tokens_; }
  // REQUIRES: the id is new.
  void add_grant(Grant grant);
  // REQUIRES: it exists.
  void remove_grant(GrantId id);
  const GrantTable& grants() const { return grants_; }

  // Returns the networks that have the term, until the next change. The first call for a term sorts
  // them, and later changes keep them sorted.
  using OrderedNetworks = std::set<const NetworkState*, ByNetworkRank>;
  const OrderedNetworks& networks_in_order(Term term);

  const Catalog& catalog() const { return catalog_; }
  // Between these calls, allocations may be added, but not searched, replaced or removed.
  void begin_loading() { catalog_.begin_loading(); }
  void finish_loading() { catalog_.finish_loading(); }
  // REQUIRES: the id is new, and no other record has its place, or its name or slug.
  template <CatalogRecord Record>
  void add_record(Record record) {
    journal_.note([id = record.id](AddressPlan& plan) { plan.remove_record(id); });
    recent_changes_->note({object_kind<Record>(), record.id.value()});
    catalog_.add(std::move(record));
  }
  // REQUIRES: it exists.
  template <class Id>
  RecordOf<Id> remove_record(Id id) {
    RecordOf<Id> removed = catalog_.remove(id);
    superseded_->keep(removed);
    recent_changes_->note({object_kind<RecordOf<Id>>(), id.value()});
    if (journal_.is_open())
      journal_.note([removed](AddressPlan& plan) { plan.add_record(removed); });
    return removed;
  }
  // The caller has changed a record in a way that may call for an implicit one, or end one.
  void touch(Catalog::Name name) { catalog_.touch(std::move(name)); }

  // The networks that have a threshold and have changed, and whether they had reached it before.
  std::map<NetworkId, bool> take_threshold_notes() { return std::exchange(thresholds_, {}); }
  // Forgets these notes and Catalog::touched(). Neither is part of the replicated state.
  void forget_notes() {
    thresholds_.clear();
    catalog_.forget_touched();
  }
  // Call this before a change that may make the pools of a network low.
  void note_pools(const NetworkState& state);
  // The networks that were passed to note_pools(), and whether their pools were low before.
  const std::map<NetworkId, bool>& pool_notes() const { return pool_notes_; }
  // Each command begins with this, because loading and rolling back also leave notes.
  void forget_pool_notes() { pool_notes_.clear(); }

  // Each add_, put_, remove_ and replace_ notes its inverse in it, so that all can be taken back.
  // Nothing else changes the plan.
  UndoJournal<AddressPlan>& journal() { return journal_; }

  // Each change first saves here what open views still need to see.
  const std::shared_ptr<Superseded>& superseded() const { return superseded_; }
  const std::shared_ptr<RecentChanges>& recent_changes() const { return recent_changes_; }
  TextIndex& text_index();  // The first call creates it.
  FindingIndex& finding_index();  // The first call creates it.
  UsageIndex& usage() { return usage_; }

  // Of the changes that follow, for NetworkState::placed_at.
  void set_revision(Revision revision) { revision_ = revision; }

  // How many networks, free runs and quarantines were gone over by the changes until now: what one
  // change costs beyond O(log n). It follows from what is in the plan, not from how it came there.
  std::uint64_t steps() const { return steps_; }
  void note_steps(std::uint64_t count) { steps_ += count; }

  const std::map<VrfId, VrfState>& vrfs() const { return vrfs_; }
  const std::map<NetworkId, NetworkState>& networks() const { return networks_; }
  const AllocationTable::ById& allocations() const { return allocations_.by_id(); }
  const std::map<ReservationId, Reservation>& reservations() const { return reservations_; }
  const std::set<Lease>& leases() const { return leases_; }  // by when they end
  // By network and first address.
  using Quarantines = std::map<std::pair<NetworkId, U128>, Quarantine>;
  const Quarantines& quarantines() const { return quarantines_; }
  const std::set<QuarantineEnd>& quarantine_ends() const { return quarantine_ends_; }
  const auto& last_held() const { return former_owners_.all(); }

 private:
  // Must be called before anything changes the network, its statistics or its number of children.
  // It accepts nullptr for a missing parent.
  void before_change(const NetworkState* state);
  // Of [first, last], what is usable and nobody has.
  void take(NetworkState& state, U128 first, U128 last);
  // What is usable of it to the free set, or to what is withheld. REQUIRES: nobody has any of it,
  // and it is in neither.
  void give_back(NetworkState& state, U128 first, U128 last);
  void delegate(NetworkState& parent, const Prefix& child);
  void take_back(NetworkState& parent, const Prefix& child);
  // The network's usable range is that of the prefix from now on, and of what the network is.
  void resize_free_set(NetworkState& state, const Prefix& prefix);
  // The network's gateway is another than it was before.
  void move_gateway(NetworkState& state, const std::optional<Address>& before);
  // Must be called after addresses of this range became free or withheld, or their observations
  // changed.
  void refresh_unobserved(const NetworkState& state, U128 first, U128 last) const;
  // Must follow the change of an allocation. Either version may be nullptr.
  void index_nat(const Allocation* before, const Allocation* after);
  void after_observation(const NetworkState& state, const Address& address) const;
  // Removes the range that begins where `place` does, and adds `place` if `is_put` is true.
  void replace_vacated(VacatedRange place, bool is_put);
  // Calls FindingIndex::forget() if that index exists.
  void forget_findings(VrfId vrf, const Address& first, const Address& last);
  // These two enclose every change to the prefix, the VRF, the tags or the metadata of a network.
  void remove_lookups(const NetworkState& state);
  void add_lookups(const NetworkState& state);
  // These three add to recent_changes().
  void note_changed(const Network& network);
  void note_changed(ObjectKind kind, const NetworkState& state, const Address& first);
  void note_changed_contents(const Network& network);

  std::map<VrfId, VrfState> vrfs_;
  std::map<std::string, VrfId, std::less<>> vrf_names_;
  std::map<NetworkId, NetworkState> networks_;
  AllocationTable allocations_;
  std::map<ReservationId, Reservation> reservations_;
  std::set<Lease> leases_;
  Quarantines quarantines_;
  std::set<QuarantineEnd> quarantine_ends_;
  FormerOwners former_owners_;
  ObservationTable observations_;
  VacatedTable vacated_;
  DepartureTable departures_;
  std::map<NetworkId, PoolUse> pool_uses_;
  Day today_ = 0;
  TokenTable tokens_;
  GrantTable grants_;
  Catalog catalog_;
  std::map<NetworkId, bool> thresholds_;
  std::map<NetworkId, bool> pool_notes_;
  UndoJournal<AddressPlan> journal_;
  std::shared_ptr<Superseded> superseded_ = std::make_shared<Superseded>();
  std::shared_ptr<RecentChanges> recent_changes_ = std::make_shared<RecentChanges>();
  std::map<std::uint64_t, OrderedNetworks> ordered_;  // The key is the hash of a term.
  std::shared_ptr<TextIndex> text_index_;
  std::shared_ptr<FindingIndex> finding_index_;
  UsageIndex usage_{*this};
  NatIndex nat_{*this};
  std::uint64_t nat_epoch_ = 1;
  std::uint64_t steps_ = 0;
  Revision revision_{UINT64_MAX};  // while the plan is loaded: later than any
};

}  // namespace ipam
