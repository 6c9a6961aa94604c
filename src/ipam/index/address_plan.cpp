#include "ipam/index/address_plan.hpp"

#include <algorithm>
#include <functional>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "ipam/index/observations/finding_index.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/model/digest.hpp"

namespace ipam {

namespace {

// What is usable of [first, last]; false: nothing.
bool cut_to_usable(const NetworkState& state, U128& first, U128& last) {
  first = std::max(first, state.usable.first.value);
  last = std::min(last, state.usable.last.value);
  return first <= last;
}

std::uint64_t hash_of(std::string_view hostname) {
  Digest digest;
  digest.add(std::string_view(base::lower_case(hostname)));
  return digest.value();
}

}  // namespace

NetworkState::NetworkState(Network&& n)
    : network(std::move(n)),
      usable(usable_range(network.prefix, network.is_pool())),
      free(usable.first.value, usable.last.value) {}

PackedAllocation NetworkState::first_allocation_in(U128 first, U128 last) const {
  auto it = allocations.upper_bound(first);
  if (it != allocations.begin()) {
    auto before = it;
    --before;
    if ((*before).last().value >= first) return *before;
  }
  return it != allocations.end() && (*it).first_value() <= last ? *it : PackedAllocation();
}

const Reservation* NetworkState::first_reservation_in(U128 first, U128 last) const {
  return withheld ? withheld->first_reservation_in(first, last) : nullptr;
}

U128 NetworkState::withheld_in(U128 first, U128 last) const {
  return withheld ? withheld->nobodys.free_count(first, last) : 0;
}

bool NetworkState::is_threshold_reached() const {
  return network.extras && reaches(allocated, usable.count, network.extras->threshold_percent);
}

AddressPlan::AddressPlan() {
  Vrf vrf;
  vrf.id = vrf_default;
  vrf.name = vrf_default_name;
  put_vrf(std::move(vrf));
}

const VrfState* AddressPlan::vrf(VrfId id) const {
  const auto it = vrfs_.find(id);
  return it == vrfs_.end() ? nullptr : &it->second;
}

const VrfState* AddressPlan::vrf(const VrfReference& reference) const {
  if (const auto* id = std::get_if<VrfId>(&reference)) return vrf(*id);
  const auto it = vrf_names_.find(std::get<std::string>(reference));
  return it == vrf_names_.end() ? nullptr : vrf(it->second);
}

const NetworkState* AddressPlan::network(NetworkId id) const {
  // One that was just made is asked for most, and lies deepest.
  if (!networks_.empty() && networks_.rbegin()->first == id) return &networks_.rbegin()->second;
  const auto it = networks_.find(id);
  return it == networks_.end() ? nullptr : &it->second;
}

const NetworkState* AddressPlan::network(VrfId id, const Prefix& prefix) const {
  const VrfState* state = vrf(id);
  return state != nullptr ? state->tree.find(prefix) : nullptr;
}

const NetworkState* AddressPlan::network_of(VrfId id, const Address& address) const {
  const VrfState* state = vrf(id);
  return state != nullptr ? state->tree.longest_match(address) : nullptr;
}

const NetworkState* AddressPlan::parent_of(VrfId id, const Prefix& prefix) const {
  const VrfState* state = vrf(id);
  return state != nullptr ? state->tree.parent_of(prefix) : nullptr;
}

NetworkContext AddressPlan::context(const Network& network) const {
  NetworkContext context;
  context.vrf = vrfs_.at(network.vrf).vrf.name;
  if (const NetworkState* parent = parent_of(network.vrf, network.prefix))
    context.parent_id = parent->network.id;
  const NetworkState* const state = this->network(network.id);
  ASSERT(state != nullptr);
  context.children_count = state->children_count;
  return context;
}

PackedAllocation AddressPlan::allocation(AllocationId id) const {
  return allocations_.by_id().find(id);
}

bool AddressPlan::is_held(const NetworkState& state, U128 address) const {
  return state.first_allocation_in(address, address) ||
         first_quarantine_in(state.network.id, address, address) != nullptr;
}

bool AddressPlan::is_available(const NetworkState& state, U128 first, U128 last) const {
  const Prefix& prefix = state.network.prefix;
  if (first < prefix.base.value || last > prefix.last().value) return false;
  for (const U128 end : {first, last}) {
    if (state.usable.first.value <= end && end <= state.usable.last.value) continue;
    const Address beside{prefix.base.family, end};
    if (is_held(state, end) || first_child_in(state, beside, beside) != nullptr) return false;
  }
  if (!cut_to_usable(state, first, last) || state.free.is_free(first, last)) return true;
  return state.free.free_count(first, last) + state.withheld_in(first, last) == last - first + 1;
}

NetworkStats AddressPlan::stats(const NetworkState& state) const {
  NetworkStats stats = threshold_stats(state);
  if (stats.total == 0) {
    // 2^128 does not fit, so the statistics of ::/0 leave out the address ::.
    stats.total_within = --stats.total;
    if (state.first_allocation_in(0, 0)) {
      stats.allocated_within = --stats.allocated;
    } else {
      --stats.quarantined;
      --stats.reserved;
    }
    stats.threshold_reached = reaches(stats.used(), stats.total, stats.threshold_percent);
  }
  stats.vacated = stats.available - unvacated(state).free_count();
  stats.available -= stats.vacated;
  stats.reserved += stats.vacated;
  return stats;
}

NetworkStats AddressPlan::threshold_stats(const NetworkState& state) const {
  NetworkStats stats;
  stats.network_id = state.network.id;
  stats.total = state.usable.count;
  const Prefix& prefix = state.network.prefix;
  for (const Address& end : {prefix.base, prefix.last()}) {
    const bool is_usable = state.usable.first <= end && end <= state.usable.last;
    if (!is_usable && is_held(state, end.value)) ++stats.total;
  }
  stats.allocated = state.allocated;
  stats.available = state.free.free_count();
  if (state.network.extras) stats.threshold_percent = state.network.extras->threshold_percent;
  stats.threshold_reached = reaches(stats.used(), stats.total, stats.threshold_percent);
  stats.quarantined = state.quarantined;
  stats.reserved = stats.total - stats.allocated - stats.available;
  const U128 withheld = state.withheld_in(state.usable.first.value, state.usable.last.value);
  stats.delegated = stats.reserved - stats.quarantined - withheld;
  const Family family = state.network.prefix.base.family;
  const auto first = allocatable(state).first_free();
  if (first && hands_out_addresses(state.network.status()))
    stats.first_available = Address{family, *first};
  // Allocations do not overlap, so the one that begins last also ends last.
  if (!state.allocations.empty()) stats.last_allocated = (*--state.allocations.end()).last();
  stats.total_within = stats.total;
  stats.allocated_within = stats.allocated;
  return stats;
}

void AddressPlan::before_change(const NetworkState* state) {
  if (state == nullptr) return;
  const Network& network = state->network;
  if (std::exchange(state->is_summed, false))
    vrfs_.at(network.vrf).tree.forget_sums(network.prefix);
  if (superseded_->needs<NetworkVersion>(network.id))
    superseded_->keep(NetworkVersion{network, stats(*state), state->children_count});
  if (network.extras && network.extras->threshold_percent > 0 && !thresholds_.contains(network.id))
    thresholds_.emplace(network.id, threshold_stats(*state).threshold_reached);
}

void AddressPlan::take(NetworkState& state, U128 first, U128 last) {
  if (!cut_to_usable(state, first, last)) return;
  const auto take_cached = [first, last](const Unobserved& cache) {
    if (cache.unvacated) take_runs(*cache.unvacated, first, last);
    if (cache.set) take_runs(*cache.set, first, last);
    if (cache.unnamed) take_runs(*cache.unnamed, first, last);
  };
  take_cached(state.unobserved);
  if (!state.withheld) return state.free.take(first, last);
  take_cached(state.withheld->unobserved);
  steps_ += take_runs(state.free, first, last);
  steps_ += take_runs(state.withheld->nobodys, first, last);
}

void AddressPlan::give_back(NetworkState& state, U128 first, U128 last) {
  if (!cut_to_usable(state, first, last)) return;
  if (!state.withheld) state.free.give_back(first, last);
  for (U128 from = first; state.withheld;) {
    const Withheld::Part part = state.withheld->part_at(from, last);
    ++steps_;
    (part.is_withheld ? state.withheld->nobodys : state.free).give_back(from, part.last);
    if (part.last == last) break;
    from = part.last + 1;
  }
  refresh_unobserved(state, first, last);
}

void AddressPlan::delegate(NetworkState& parent, const Prefix& child) {
  take(parent, child.base.value, child.last().value);
}

void AddressPlan::take_back(NetworkState& parent, const Prefix& child) {
  give_back(parent, child.base.value, child.last().value);
}

void AddressPlan::move_gateway(NetworkState& state, const std::optional<Address>& before) {
  const auto after = state.network.gateway();
  const auto is_usable = [&](const std::optional<Address>& address) {
    return address && state.usable.first <= *address && *address <= state.usable.last;
  };
  if (before == after) return;
  for (const auto& gateway : {before, after})
    if (gateway) forget_findings(state.network.vrf, *gateway, *gateway);
  if (is_usable(after) && !state.withheld)
    state.withheld = std::make_unique<Withheld>(state.usable);
  if (!state.withheld) return;
  Withheld& withheld = *state.withheld;
  withheld.gateway.reset();
  if (is_usable(before) && !withheld.has(before->value))
    move_runs(withheld.nobodys, state.free, before->value, before->value);
  if (is_usable(after)) {
    withheld.gateway = after->value;
    move_runs(state.free, withheld.nobodys, after->value, after->value);
  }
  for (const auto& gateway : {before, after})
    if (is_usable(gateway)) refresh_unobserved(state, gateway->value, gateway->value);
  if (withheld.is_empty()) state.withheld.reset();
}

void AddressPlan::put_vrf(Vrf vrf) {
  ++nat_epoch_;
  const VrfId id = vrf.id;
  const auto [it, is_new] = vrfs_.try_emplace(id, VrfState{vrf});
  if (is_new) {
    journal_.note([id](AddressPlan& plan) { plan.remove_vrf(id); });
  } else {
    if (journal_.is_open())
      journal_.note([old = it->second.vrf](AddressPlan& plan) { plan.put_vrf(old); });
    superseded_->keep(it->second.vrf);
    vrf_names_.erase(it->second.vrf.name);
  }
  const bool is_free = vrf_names_.emplace(vrf.name, id).second;
  ASSERT(is_free);
  it->second.vrf = std::move(vrf);
  recent_changes_->note({ObjectKind::vrf, id.value()});
}

void AddressPlan::remove_vrf(VrfId id) {
  ++nat_epoch_;
  const auto it = vrfs_.find(id);
  ASSERT(it != vrfs_.end() && it->second.tree.size() == 0 && id != vrf_default);
  for (const Family family : {Family::ipv4, Family::ipv6}) {
    remove_observations(id, {family, 0}, ~U128{0});
    while (const VacatedRange* const range = vacated_.first_in(id, {family, 0}, ~U128{0}))
      remove_vacated(*range);
    if (!finding_index_) continue;
    finding_index_->forget(id, {family, 0}, ~U128{0});
    finding_index_->forget_texts(id, {family, 0}, ~U128{0});
  }
  if (journal_.is_open())
    journal_.note([old = it->second.vrf](AddressPlan& plan) { plan.put_vrf(old); });
  superseded_->keep(it->second.vrf);
  vrf_names_.erase(it->second.vrf.name);
  vrfs_.erase(it);
  recent_changes_->note({ObjectKind::vrf, id.value()});
}

const Network& AddressPlan::add_network(Network network) {
  const NetworkId id = network.id;
  const std::size_t count = networks_.size();
  NetworkState& state = networks_.try_emplace(networks_.end(), id, std::move(network))->second;
  ASSERT(networks_.size() > count);
  const Prefix& prefix = state.network.prefix;
  PrefixTree<NetworkState>& tree = vrfs_.at(state.network.vrf).tree;
  NetworkState* const parent = tree.parent_of(prefix);
  before_change(parent);
  tree.for_each_child_of(prefix, [&](NetworkState& child) {
    child.placed_at = revision_;
    if (parent != nullptr) take_back(*parent, child.network.prefix);
    delegate(state, child.network.prefix);
    ++state.children_count;
    ++steps_;
  });
  if (parent != nullptr) {
    UsageIndex::note_subnet(*parent, state, 1);
    delegate(*parent, prefix);
    parent->children_count = parent->children_count - state.children_count + 1;
    parent->placed_at = revision_;
  }
  state.placed_at = revision_;
  const bool is_inserted = tree.insert(prefix, &state);
  ASSERT(is_inserted);
  move_gateway(state, std::nullopt);
  forget_findings(state.network.vrf, prefix.base, prefix.last());
  catalog_.add_terms(state.network);
  add_lookups(state);
  if (state.network.extras && state.network.extras->threshold_percent > 0)
    thresholds_.emplace(id, false);
  journal_.note([id](AddressPlan& plan) { plan.remove_network(id); });
  return state.network;
}

const Network& AddressPlan::replace_network(Network network) {
  NetworkState& state = networks_.at(network.id);
  Network& there = state.network;
  ASSERT(there.prefix == network.prefix && there.vrf == network.vrf);
  if (pool_uses_.contains(state.network.id)) note_pools(state);
  before_change(&state);
  if (journal_.is_open())
    journal_.note([old = there](AddressPlan& plan) { plan.replace_network(old); });
  const auto gateway = there.gateway();
  const bool was_pool = there.is_pool();
  catalog_.replace_terms(there, network);
  // If it had a threshold before, it is already noted.
  if (network.extras && network.extras->threshold_percent > 0) thresholds_.emplace(there.id, false);
  const bool keeps_terms = there.tags == network.tags && metadata_of(there) == metadata_of(network);
  if (!keeps_terms) remove_lookups(state);
  there = std::move(network);
  if (keeps_terms) note_changed(there);
  else add_lookups(state);
  state.placed_at = revision_;
  move_gateway(state, gateway);
  if (there.is_pool() != was_pool) resize_free_set(state, there.prefix);
  return there;
}

void AddressPlan::remove_network(NetworkId id) {
  const auto it = networks_.find(id);
  ASSERT(it != networks_.end() && it->second.allocations.empty() && it->second.quarantined == 0 &&
         it->second.reservation_count() == 0);
  while (const LastHeld* const held = any_last_held(id))
    remove_last_held(id, std::string(held->owner));
  if (pool_uses_.contains(id)) put_pool_use({id});
  const Prefix prefix = it->second.network.prefix;
  if (journal_.is_open())
    journal_.note([network = it->second.network](AddressPlan& plan) { plan.add_network(network); });
  PrefixTree<NetworkState>& tree = vrfs_.at(it->second.network.vrf).tree;
  const std::uint64_t children_count = it->second.children_count;
  before_change(&it->second);
  NetworkState* const parent = tree.parent_of(prefix);
  before_change(parent);
  if (parent != nullptr) UsageIndex::note_subnet(*parent, it->second, -1);
  catalog_.remove_terms(it->second.network);
  remove_lookups(it->second);
  forget_findings(it->second.network.vrf, prefix.base, prefix.last());
  tree.erase(prefix);
  networks_.erase(it);
  tree.for_each_child_of(prefix, [&](NetworkState& child) { child.placed_at = revision_; });
  if (parent == nullptr) return;
  parent->children_count = parent->children_count - 1 + children_count;
  parent->placed_at = revision_;
  take_back(*parent, prefix);
  tree.for_each_child_of(prefix, [&](const NetworkState& child) {
    delegate(*parent, child.network.prefix);
    ++steps_;
  });
}

PackedAllocation AddressPlan::hostname_holder(NetworkId id, std::string_view hostname,
                                              AllocationId except, AllocationId from) {
  NetworkState& state = networks_.at(id);
  if (!state.hostnames) {
    std::vector<HostnameIndex::value_type> entries;
    entries.reserve(state.allocations.size());
    for (const PackedAllocation allocation : state.allocations)
      if (!allocation.hostname().empty())
        entries.emplace_back(hash_of(allocation.hostname()), allocation.id());
    // In order, so that each goes to the end: several times as fast as where it belongs.
    std::sort(entries.begin(), entries.end());
    state.hostnames = std::make_unique<HostnameIndex>(entries.begin(), entries.end());
  }
  const std::uint64_t hash = hash_of(hostname);
  for (auto it = state.hostnames->lower_bound({hash, from});
       it != state.hostnames->end() && it->first == hash; ++it) {
    const PackedAllocation holder = allocation(it->second);
    if (it->second != except && base::equal_ignoring_case(holder.hostname(), hostname))
      return holder;
  }
  return {};
}

void AddressPlan::add_allocation(const Allocation& allocation) {
  const AllocationId id = allocation.id;
  const auto network = networks_.find(allocation.network_id);
  ASSERT(network != networks_.end());
  NetworkState& state = network->second;
  before_change(&state);
  UsageIndex::note_allocation(state, allocation, 1);
  take(state, allocation.first.value, allocation.last.value);
  const PackedAllocation added = allocations_.add(allocation);
  const bool is_new = state.allocations.insert(added);
  ASSERT(is_new);
  if (text_index_) text_index_->note_write(id, added);
  forget_findings(state.network.vrf, allocation.first, allocation.last);
  state.allocated += allocation.last.value - allocation.first.value + 1;
  ++vrfs_.at(state.network.vrf).allocation_count;
  if (state.hostnames && !allocation.hostname.empty())
    state.hostnames->emplace(hash_of(allocation.hostname), id);
  if (allocation.expires_at) leases_.insert({*allocation.expires_at, id});
  catalog_.add_terms(allocation);
  if (allocation.extras) index_nat(nullptr, &allocation);
  note_changed(ObjectKind::allocation, state, allocation.first);
  journal_.note([id](AddressPlan& plan) { plan.remove_allocation(id); });
}

void AddressPlan::replace_allocation(const Allocation& allocation) {
  const AllocationId id = allocation.id;
  const PackedAllocation held = this->allocation(id);
  ASSERT(held);
  Allocation before = held.unpacked();
  ASSERT(before.network_id == allocation.network_id && before.first == allocation.first &&
         before.last == allocation.last);
  superseded_->keep(before);
  catalog_.replace_terms(before, allocation);
  NetworkState& state = networks_.at(before.network_id);
  note_changed(ObjectKind::allocation, state, allocation.first);
  if (state.hostnames && before.hostname != allocation.hostname) {
    if (!before.hostname.empty()) state.hostnames->erase({hash_of(before.hostname), id});
    if (!allocation.hostname.empty())
      state.hostnames->emplace(hash_of(allocation.hostname), id);
  }
  if (before.expires_at != allocation.expires_at) {
    if (before.expires_at) leases_.erase({*before.expires_at, id});
    if (allocation.expires_at) leases_.insert({*allocation.expires_at, id});
  }
  const PackedAllocation after = allocations_.make(allocation);
  state.allocations.replace(after);  // while the one before can still be read
  allocations_.replace(after);
  if (text_index_) text_index_->note_write(id, after);
  if (before.extras || allocation.extras) index_nat(&before, &allocation);
  if (finding_index_ && planned_mac_of(before) != planned_mac_of(allocation))
    forget_findings(state.network.vrf, allocation.first, allocation.last);
  if (journal_.is_open())
    journal_.note([before = std::move(before)](AddressPlan& plan) {
      plan.replace_allocation(before);
    });
}

Allocation AddressPlan::remove_allocation(AllocationId id) {
  const PackedAllocation held = allocation(id);
  ASSERT(held);
  Allocation removed = held.unpacked();
  NetworkState& state = networks_.at(removed.network_id);
  before_change(&state);
  superseded_->keep(removed);
  catalog_.remove_terms(removed);
  note_changed(ObjectKind::allocation, state, removed.first);
  UsageIndex::note_allocation(state, removed, -1);
  const bool was_there = state.allocations.erase(removed.first.value);
  ASSERT(was_there);  // what stays behind would be read after it is gone
  allocations_.remove(id);
  if (text_index_) text_index_->note_write(id, {});
  forget_findings(state.network.vrf, removed.first, removed.last);
  state.allocated -= removed.last.value - removed.first.value + 1;
  --vrfs_.at(state.network.vrf).allocation_count;
  // The index must not keep an allocation that is gone, because give_back() reads it.
  if (removed.extras) index_nat(&removed, nullptr);
  give_back(state, removed.first.value, removed.last.value);
  if (state.hostnames && !removed.hostname.empty())
    state.hostnames->erase({hash_of(removed.hostname), id});
  if (removed.expires_at) leases_.erase({*removed.expires_at, id});
  if (journal_.is_open())
    journal_.note([removed](AddressPlan& plan) { plan.add_allocation(removed); });
  return removed;
}

const Reservation* AddressPlan::reservation(ReservationId id) const {
  const auto it = reservations_.find(id);
  return it == reservations_.end() ? nullptr : &it->second;
}

const NetworkState* AddressPlan::first_child_in(const NetworkState& state, const Address& first,
                                                const Address& last) const {
  const Network& network = state.network;
  const NetworkState* const around = network_of(network.vrf, first);
  if (around != &state) return around;
  return vrfs_.at(network.vrf).tree.first_beginning_in(network.prefix, first, last);
}

const Reservation& AddressPlan::add_reservation(Reservation reservation) {
  const ReservationId id = reservation.id;
  NetworkState& state = networks_.at(reservation.network_id);
  before_change(&state);
  if (pool_uses_.contains(state.network.id)) note_pools(state);
  const auto [it, is_new] = reservations_.try_emplace(id, std::move(reservation));
  ASSERT(is_new);
  const Reservation& added = it->second;
  catalog_.add_terms(added);
  note_changed(ObjectKind::reservation, state, added.first);
  UsageIndex::note_reservation(state, added);
  forget_findings(state.network.vrf, added.first, added.last);
  if (!state.withheld) state.withheld = std::make_unique<Withheld>(state.usable);
  ASSERT(state.first_reservation_in(added.first.value, added.last.value) == nullptr);
  state.withheld->reservations.emplace(added.first.value, &added);
  steps_ += move_runs(state.free, state.withheld->nobodys, added.first.value, added.last.value);
  refresh_unobserved(state, added.first.value, added.last.value);
  journal_.note([id](AddressPlan& plan) { plan.remove_reservation(id); });
  return added;
}

const Reservation& AddressPlan::replace_reservation(Reservation reservation) {
  Reservation& there = reservations_.at(reservation.id);
  ASSERT(there.network_id == reservation.network_id && there.first == reservation.first &&
         there.last == reservation.last);
  if (pool_uses_.contains(there.network_id)) note_pools(networks_.at(there.network_id));
  superseded_->keep(there);
  catalog_.replace_terms(there, reservation);
  note_changed(ObjectKind::reservation, networks_.at(there.network_id), there.first);
  if (there.tags != reservation.tags) networks_.at(there.network_id).usage.reserved.reset();
  std::swap(there, reservation);
  if (journal_.is_open())
    journal_.note([before = std::move(reservation)](AddressPlan& plan) {
      plan.replace_reservation(before);
    });
  return there;
}

void AddressPlan::remove_reservation(ReservationId id) {
  const auto it = reservations_.find(id);
  ASSERT(it != reservations_.end());
  NetworkState& state = networks_.at(it->second.network_id);
  if (pool_uses_.contains(state.network.id)) note_pools(state);
  const Reservation removed = std::move(it->second);
  before_change(&state);
  superseded_->keep(removed);
  catalog_.remove_terms(removed);
  note_changed(ObjectKind::reservation, state, removed.first);
  UsageIndex::note_reservation(state, removed);
  forget_findings(state.network.vrf, removed.first, removed.last);
  Withheld& withheld = *state.withheld;
  withheld.reservations.erase(removed.first.value);
  reservations_.erase(it);
  U128 first = removed.first.value;
  U128 last = removed.last.value;
  if (cut_to_usable(state, first, last)) {
    steps_ += move_runs(withheld.nobodys, state.free, first, last);
    // The gateway is still kept back.
    if (withheld.gateway)
      move_runs(state.free, withheld.nobodys, *withheld.gateway, *withheld.gateway);
    refresh_unobserved(state, first, last);
  }
  if (withheld.is_empty()) state.withheld.reset();
  if (journal_.is_open())
    journal_.note([removed](AddressPlan& plan) { plan.add_reservation(removed); });
}

void AddressPlan::add_quarantine(Quarantine quarantine) {
  const NetworkId id = quarantine.network_id;
  const U128 first = quarantine.first.value;
  NetworkState& state = networks_.at(id);
  before_change(&state);
  take(state, first, quarantine.last.value);
  if (state.first_reservation_in(first, quarantine.last.value)) state.usage.reserved.reset();
  state.quarantined += quarantine.last.value - first + 1;
  quarantine_ends_.insert({quarantine.ends_at, id, first});
  const bool is_new = quarantines_.emplace(std::pair(id, first), std::move(quarantine)).second;
  ASSERT(is_new);
  journal_.note([id, first](AddressPlan& plan) { plan.remove_quarantine(id, first); });
}

Quarantine AddressPlan::remove_quarantine(NetworkId id, U128 first) {
  const auto it = quarantines_.find({id, first});
  ASSERT(it != quarantines_.end());
  const Quarantine removed = it->second;
  before_change(network(id));
  quarantines_.erase(it);
  ++steps_;
  quarantine_ends_.erase({removed.ends_at, id, first});
  NetworkState& state = networks_.at(id);
  if (state.first_reservation_in(first, removed.last.value)) state.usage.reserved.reset();
  state.quarantined -= removed.last.value - first + 1;
  give_back(state, first, removed.last.value);
  journal_.note([removed](AddressPlan& plan) { plan.add_quarantine(removed); });
  return removed;
}

const Quarantine* AddressPlan::first_quarantine_in(NetworkId id, U128 first, U128 last) const {
  auto it = quarantines_.upper_bound({id, first});
  if (it != quarantines_.begin()) {
    const Quarantine& before = std::prev(it)->second;
    if (before.network_id == id && before.last.value >= first) return &before;
  }
  const bool is_found =
      it != quarantines_.end() && it->first.first == id && it->first.second <= last;
  return is_found ? &it->second : nullptr;
}

const LastHeld* AddressPlan::last_held(NetworkId id, const std::string& owner) const {
  return former_owners_.find({id, owner});
}

const LastHeld* AddressPlan::any_last_held(NetworkId id) const {
  const auto it = last_held().lower_bound({id, std::string()});
  return it == last_held().end() || it->first.first != id ? nullptr : &it->second;
}

void AddressPlan::put_last_held(LastHeld held) {
  if (journal_.is_open()) {
    const OwnerKey key(held.network_id, held.owner);
    if (const LastHeld* const before = last_held(key.first, key.second))
      journal_.note([old = *before](AddressPlan& plan) { plan.put_last_held(old); });
    else
      journal_.note([key](AddressPlan& plan) { plan.remove_last_held(key.first, key.second); });
  }
  former_owners_.put(std::move(held));
}

void AddressPlan::remove_last_held(NetworkId id, const std::string& owner) {
  const LastHeld removed = former_owners_.remove({id, owner});
  if (journal_.is_open())
    journal_.note([removed](AddressPlan& plan) { plan.put_last_held(removed); });
}

void AddressPlan::put_token(Token token) {
  const TokenId id = token.id;
  if (const Token* const before = tokens_.find(id)) {
    if (journal_.is_open())
      journal_.note([old = *before](AddressPlan& plan) { plan.put_token(old); });
  } else {
    journal_.note([id](AddressPlan& plan) { plan.remove_token(id); });
  }
  tokens_.put(std::move(token));
}

void AddressPlan::remove_token(TokenId id) {
  Token removed = tokens_.remove(id);
  if (journal_.is_open())
    journal_.note([removed = std::move(removed)](AddressPlan& plan) { plan.put_token(removed); });
}

void AddressPlan::add_grant(Grant grant) {
  journal_.note([id = grant.id](AddressPlan& plan) { plan.remove_grant(id); });
  grants_.add(std::move(grant));
}

void AddressPlan::remove_grant(GrantId id) {
  journal_.note([removed = grants_.remove(id)](AddressPlan& plan) { plan.add_grant(removed); });
}

}  // namespace ipam
