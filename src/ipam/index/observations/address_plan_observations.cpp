// Adds and removes observations, and maintains each network's cache of the free addresses that have
// no recent observation. This work is not counted in steps(). All nodes must count the same number
// of steps, but they build their caches at different times.
#include <algorithm>
#include <vector>

#include "ipam/index/address_plan.hpp"
#include "ipam/index/observations/finding_index.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/index/usage/shortage.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/host_macs.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace ipam {
namespace {

// Maintains `cache`, which holds the addresses of `source` that have no recent observation.
struct UnobservedUpkeep {
  const ObservationTable& observations;
  const NetworkState& state;
  const AddressSet& source;
  Unobserved& cache;

  const AddressSet& on(Day today) const {
    if (observations.size() == 0) return source;
    if (cache.is_valid && cache.set && cache.day != today) age(today);
    if (!cache.is_valid) {
      cache = {.day = today, .is_valid = true};
      const UsableRange& usable = state.usable;
      if (observations.first_in(state.network.vrf, usable.first, usable.last.value)) {
        cache.set = std::make_unique<AddressSet>(usable.first.value, usable.last.value);
        refresh(usable.first.value, usable.last.value);
      }
    }
    return cache.set ? *cache.set : source;
  }

  // Updates the cache for a new day. It reads every observation of the network, but changes the set
  // only for those whose is_recent() result has changed.
  void age(Day today) const {
    const Day before = std::exchange(cache.day, today);
    bool has_any = false;
    const auto age_one = [&](PackedObservation one) {
      has_any = true;
      if (is_recent(one.last_seen(), before) != is_recent(one.last_seen(), today))
        refresh(one.value(), one.value());
      return true;
    };
    observations.visit(state.network.vrf, state.usable.first, state.usable.last.value, age_one);
    if (!has_any) cache.set.reset();
  }

  void refresh(U128 first, U128 last) const {
    if (!cache.is_valid) return;
    const VrfId vrf = state.network.vrf;
    const Family family = state.network.prefix.base.family;
    if (!cache.set) {
      cache.is_valid = !observations.first_in(vrf, {family, first}, last);
      return;
    }
    take_runs(*cache.set, first, last);
    for (auto run = source.run_from(first); run && run->first <= last;
         run = source.run_from(run->last + 1)) {
      U128 from = std::max(run->first, first);
      const U128 to = std::min(run->last, last);
      bool has_rest = true;
      observations.visit(vrf, {family, from}, to, [&](PackedObservation one) {
        if (!is_recent(one.last_seen(), cache.day)) return true;
        const U128 seen = one.value();
        if (seen > from) cache.set->give_back(from, seen - 1);
        has_rest = seen < to;
        from = seen + 1;
        return true;
      });
      if (has_rest) cache.set->give_back(from, to);
      if (to == last) break;
    }
  }
};

bool has_texts_of(PackedObservation stored, const Observation& seen) {
  if (!stored) return false;
  const Observation old = stored.unpacked(seen.vrf);
  return old.hostname == seen.hostname && old.mac == seen.mac && old.other_mac == seen.other_mac;
}

}  // namespace

const AddressSet& AddressPlan::allocatable(const NetworkState& state) const {
  return UnobservedUpkeep{observations_, state, state.free, state.unobserved}.on(today_);
}

const AddressSet& AddressPlan::allocatable_withheld(const NetworkState& state) const {
  const Withheld& withheld = *state.withheld;
  return UnobservedUpkeep{observations_, state, withheld.nobodys, withheld.unobserved}.on(today_);
}

void AddressPlan::refresh_unobserved(const NetworkState& state, U128 first, U128 last) const {
  UnobservedUpkeep{observations_, state, state.free, state.unobserved}.refresh(first, last);
  if (const Withheld* const withheld = state.withheld.get())
    UnobservedUpkeep{observations_, state, withheld->nobodys, withheld->unobserved}.refresh(first,
                                                                                            last);
}

void AddressPlan::put_observation(const Observation& observation) {
  const VrfId vrf = observation.vrf;
  const Address& address = observation.address;
  const NetworkState* const state = network_of(vrf, address);
  before_change(state);
  if (journal_.is_open()) {
    if (const PackedObservation old = observations_.find(vrf, address))
      journal_.note([was = old.unpacked(vrf)](AddressPlan& plan) { plan.put_observation(was); });
    else
      journal_.note([vrf, address](AddressPlan& plan) {
        plan.remove_observations(vrf, address, address.value);
      });
  }
  forget_findings(vrf, address, address);
  if (finding_index_ && !has_texts_of(observations_.find(vrf, address), observation))
    finding_index_->forget_texts(vrf, address, address.value);
  observations_.put(observation);
  if (text_index_ && state != nullptr)
    if (const PackedAllocation host = state->first_allocation_in(address.value, address.value))
      text_index_->note_observation(host.id());
  if (state != nullptr) refresh_unobserved(*state, address.value, address.value);
}

std::size_t AddressPlan::remove_observations(VrfId vrf, const Address& first, U128 last) {
  std::size_t count = 0;
  while (const PackedObservation old = observations_.first_in(vrf, first, last)) {
    const Address address{first.family, old.value()};
    const NetworkState* const state = network_of(vrf, address);
    before_change(state);
    if (journal_.is_open())
      journal_.note([was = old.unpacked(vrf)](AddressPlan& plan) { plan.put_observation(was); });
    observations_.remove(vrf, address);
    forget_findings(vrf, address, address);
    if (finding_index_) finding_index_->forget_texts(vrf, address, address.value);
    if (state != nullptr) refresh_unobserved(*state, address.value, address.value);
    ++count;
  }
  return count;
}

SightingContext AddressPlan::sighting_context(const NetworkState& state, const Address& address,
                                              Revision began_at) const {
  const PackedAllocation holder = state.first_allocation_in(address.value, address.value);
  const Reservation* const range = state.first_reservation_in(address.value, address.value);
  std::vector<Departure> departures = departures_.at(state.network.vrf, address);
  // After the clock was set back, a departure from the future would excuse every reply.
  std::erase_if(departures, [this](const Departure& one) { return one.day > today_; });
  const Allocation host = holder ? holder.unpacked() : Allocation();
  return {.is_allocated = static_cast<bool>(holder),
          .planned_mac = planned_mac_of(host),
          .is_leasable = !holder && range != nullptr && is_dhcp_pool(*range) &&
                         state.network.gateway() != address,
          .departures = std::move(departures),
          .began_at = began_at,
          .recorded_macs = recorded_macs(host)};
}

void AddressPlan::add_departure(const Departure& departure) {
  journal_.note([departure](AddressPlan& plan) { plan.remove_departure(departure); });
  departures_.add(departure);
}

void AddressPlan::remove_departure(const Departure& departure) {
  journal_.note([departure](AddressPlan& plan) { plan.add_departure(departure); });
  departures_.remove(departure);
}

PoolUse AddressPlan::pool_use(NetworkId id) const {
  const auto found = pool_uses_.find(id);
  return found != pool_uses_.end() ? found->second : PoolUse{id};
}

void AddressPlan::note_pools(const NetworkState& state) {
  const NetworkId id = state.network.id;
  if (!pool_notes_.contains(id))
    pool_notes_.emplace(id, pool_shortage(state, pool_use(id), today_).has_value());
}

void AddressPlan::put_pool_use(const PoolUse& use) {
  journal_.note([was = pool_use(use.network_id)](AddressPlan& plan) { plan.put_pool_use(was); });
  if (use == PoolUse{use.network_id})
    pool_uses_.erase(use.network_id);
  else
    pool_uses_[use.network_id] = use;
}

}  // namespace ipam
