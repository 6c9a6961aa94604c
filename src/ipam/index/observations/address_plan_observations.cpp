// Adds and removes observations and vacated ranges, and maintains each network's cache of the free
// addresses that they leave. This work is not counted in steps(). All nodes must count the same
// number of steps, but they build their caches at different times.
#include <algorithm>
#include <array>
#include <vector>

#include "base/assert.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/index/observations/finding_index.hpp"
#include "ipam/index/texts/text_index.hpp"
#include "ipam/index/usage/shortage.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/host_macs.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace ipam {
namespace {

// Maintains `cache`, which holds subsets of `source`.
struct UnobservedUpkeep {
  const AddressPlan& plan;
  const NetworkState& state;
  const AddressSet& source;
  Unobserved& cache;
  const ObservationTable& observations = plan.observations();

  const AddressSet& unvacated() const {
    if (plan.vacated().size() == 0) return source;
    bring_up_to_date();
    return cached_unvacated();
  }

  const AddressSet& allocatable() const {
    if (observations.size() == 0) return unvacated();
    bring_up_to_date();
    return cached_allocatable();
  }

  // A new entry never discards the other two sets, because a caller may still be reading them.
  const AddressSet& unnamed() const {
    if (plan.nat().empty()) return allocatable();
    bring_up_to_date();
    if (cache.nat_epoch != plan.nat_epoch()) {
      const auto& [first, last, count] = state.usable;
      cache.nat_epoch = plan.nat_epoch();
      cache.unnamed.reset();
      if (plan.nat().may_name(first, last.value))
        cache.unnamed = std::make_unique<AddressSet>(first.value, last.value);
      refresh_unnamed(first.value, last.value);
    }
    return cache.unnamed ? *cache.unnamed : cached_allocatable();
  }

  void refresh_unnamed(U128 first, U128 last) const {
    if (!cache.is_valid || cache.nat_epoch != plan.nat_epoch()) return;
    const Family family = state.network.prefix.base.family;
    if (!cache.unnamed) {
      if (plan.nat().may_name({family, first}, last)) cache.nat_epoch = 0;
      return;
    }
    copy_runs(
        cached_allocatable(), *cache.unnamed, first, last,
        [&](U128 from, U128 to, const auto& omit) {
          while (const auto* const one = plan.nat().find(state.network.vrf, {family, from}, to)) {
            const U128 named = one->entry.outside.value;
            omit(named, named);
            if (named == to) break;
            from = named + 1;
          }
        });
  }

  const AddressSet& cached_allocatable() const {
    return cache.set ? *cache.set : cached_unvacated();
  }
  const AddressSet& cached_unvacated() const { return cache.unvacated ? *cache.unvacated : source; }

  void bring_up_to_date() const {
    const Day today = plan.today();
    if (cache.unvacated && cache.day != today) cache.is_valid = false;
    if (cache.is_valid && cache.set && cache.day != today) age(today);
    if (cache.is_valid) return;
    cache = {.day = today, .is_valid = true};
    const VrfId vrf = state.network.vrf;
    const auto& [first, last, count] = state.usable;
    if (plan.vacated().first_in(vrf, first, last.value) != nullptr)
      cache.unvacated = std::make_unique<AddressSet>(first.value, last.value);
    if (observations.first_in(vrf, first, last.value))
      cache.set = std::make_unique<AddressSet>(first.value, last.value);
    refresh(first.value, last.value);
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
    if ((!cache.unvacated && plan.vacated().first_in(vrf, {family, first}, last) != nullptr) ||
        (!cache.set && observations.first_in(vrf, {family, first}, last))) {
      cache.is_valid = false;
      return;
    }
    if (cache.unvacated)
      copy_runs(source, *cache.unvacated, first, last, [&](U128 from, U128 to, const auto& omit) {
        plan.vacated().visit(vrf, {family, from}, to, cache.day, [&](const VacatedRange& part) {
          omit(part.first.value, part.last.value);
          return true;
        });
      });
    if (cache.set)
      copy_runs(cached_unvacated(), *cache.set, first, last,
                [&](U128 from, U128 to, const auto& omit) {
                  observations.visit(vrf, {family, from}, to, [&](PackedObservation one) {
                    if (is_recent(one.last_seen(), cache.day)) omit(one.value(), one.value());
                    return true;
                  });
                });
    refresh_unnamed(first, last);
  }

  // Makes `copy` equal to `original` in [first, last], except for what `find_holes` omits from each
  // run, in ascending order.
  static void copy_runs(const AddressSet& original, AddressSet& copy, U128 first, U128 last,
                        const auto& find_holes) {
    take_runs(copy, first, last);
    for (auto run = original.run_from(first); run && run->first <= last;
         run = original.run_from(run->last + 1)) {
      U128 from = std::max(run->first, first);
      const U128 to = std::min(run->last, last);
      bool has_rest = true;
      find_holes(from, to, [&](U128 hole_first, U128 hole_last) {
        if (hole_first > from) copy.give_back(from, hole_first - 1);
        has_rest = hole_last < to;
        from = hole_last + 1;
      });
      if (has_rest) copy.give_back(from, to);
      if (to == last) break;
    }
  }
};

UnobservedUpkeep upkeep_of_free(const AddressPlan& plan, const NetworkState& state) {
  return {plan, state, state.free, state.unobserved};
}

UnobservedUpkeep upkeep_of_withheld(const AddressPlan& plan, const NetworkState& state) {
  return {plan, state, state.withheld->nobodys, state.withheld->unobserved};
}

bool has_texts_of(PackedObservation stored, const Observation& seen) {
  if (!stored) return false;
  const Observation old = stored.unpacked(seen.vrf);
  return old.hostname == seen.hostname && old.mac == seen.mac && old.other_mac == seen.other_mac;
}

}  // namespace

const AddressSet& AddressPlan::allocatable(const NetworkState& state) const {
  return upkeep_of_free(*this, state).allocatable();
}

const AddressSet& AddressPlan::allocatable_withheld(const NetworkState& state) const {
  return upkeep_of_withheld(*this, state).allocatable();
}

const AddressSet& AddressPlan::unnamed(const NetworkState& state) const {
  return upkeep_of_free(*this, state).unnamed();
}

const AddressSet& AddressPlan::unnamed_withheld(const NetworkState& state) const {
  return upkeep_of_withheld(*this, state).unnamed();
}

void AddressPlan::index_nat(const Allocation* before, const Allocation* after) {
  const auto nat_in = [](const Allocation* host) {
    return host != nullptr && has_nat(metadata_of(*host))
               ? std::optional(nat_of(metadata_of(*host)))
               : std::nullopt;
  };
  const std::array versions = {nat_in(before), nat_in(after)};
  if (!versions[0] && !versions[1]) return;
  const Allocation& host = *(after != nullptr ? after : before);
  if (const auto& old = versions[0]) nat_.remove(host.id, *old);
  if (const auto& added = versions[1]) nat_.add(host.id, *added);
  for (const std::optional<HostNat>& nat : versions) {
    const VrfId vrf = nat ? nat_.outside_vrf(*nat, network(host.network_id)->network.vrf) : VrfId();
    if (!nat || !vrf) continue;
    for (const NatEntry& entry : nat->entries) {
      const NetworkState* const state = network_of(vrf, entry.outside);
      if (state == nullptr || entry.outside < state->usable.first ||
          state->usable.last < entry.outside)
        continue;
      const U128 value = entry.outside.value;
      upkeep_of_free(*this, *state).refresh_unnamed(value, value);
      if (state->withheld) upkeep_of_withheld(*this, *state).refresh_unnamed(value, value);
    }
  }
}

const AddressSet& AddressPlan::unvacated(const NetworkState& state) const {
  return upkeep_of_free(*this, state).unvacated();
}

const AddressSet& AddressPlan::unvacated_withheld(const NetworkState& state) const {
  return upkeep_of_withheld(*this, state).unvacated();
}

void AddressPlan::refresh_unobserved(const NetworkState& state, U128 first, U128 last) const {
  upkeep_of_free(*this, state).refresh(first, last);
  if (state.withheld) upkeep_of_withheld(*this, state).refresh(first, last);
}

std::vector<const NetworkState*> AddressPlan::networks_over(VrfId vrf, const Address& first,
                                                            const Address& last) const {
  std::vector<const NetworkState*> found;
  const PrefixTree<NetworkState>& tree = vrfs_.at(vrf).tree;
  const Prefix single{first, bits_of(first.family)};
  tree.for_each_containing(single, [&](const NetworkState& around) {
    if (around.network.prefix.contains(last)) found.clear();
    found.push_back(&around);
  });
  if (first < last)
    tree.visit_from({first, single.length + 1}, [&](const NetworkState& next) {
      if (last < next.network.prefix.base) return false;
      found.push_back(&next);
      return true;
    });
  return found;
}

const Quarantine* AddressPlan::first_quarantine_over(VrfId vrf, const AddressRange& range) const {
  // Each pass covers addresses that have the same most specific network.
  for (Address from = range.first;; ++from.value) {
    const NetworkState* const state = network_of(vrf, from);
    Address last =
        state != nullptr ? std::min(range.last, state->network.prefix.last()) : range.last;
    vrfs_.at(vrf).tree.visit_from({from, bits_of(from.family) + 1}, [&](const NetworkState& next) {
      if (next.network.prefix.base <= last) last.value = next.network.prefix.base.value - 1;
      return false;
    });
    if (state != nullptr)
      if (const Quarantine* const found =
              first_quarantine_in(state->network.id, from.value, last.value))
        return found;
    if (last == range.last) return nullptr;
    from = last;
  }
}

void AddressPlan::replace_vacated(VacatedRange place, bool is_put) {
  const VacatedRange* const there = vacated_.first_in(place.vrf, place.first, place.first.value);
  ASSERT(there != nullptr ? there->first == place.first : is_put);
  const Address last = there != nullptr ? std::max(there->last, place.last) : place.last;
  const auto networks = networks_over(place.vrf, place.first, last);
  for (const NetworkState* const state : networks) before_change(state);
  if (const auto old = vacated_.remove(place.vrf, place.first))
    journal_.note([old = *old](AddressPlan& plan) { plan.put_vacated(old); });
  else
    journal_.note([place](AddressPlan& plan) { plan.remove_vacated(place); });
  if (is_put) vacated_.add(place);
  for (const NetworkState* const state : networks) {
    const U128 from = std::max(place.first, state->usable.first).value;
    const U128 to = std::min(last, state->usable.last).value;
    if (from <= to) refresh_unobserved(*state, from, to);
  }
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
  if (state != nullptr) after_observation(*state, address);
}

void AddressPlan::after_observation(const NetworkState& state, const Address& address) const {
  refresh_unobserved(state, address.value, address.value);
  UsageIndex::note_observation(state);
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
    if (state != nullptr) after_observation(*state, address);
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
          .recorded_macs = recorded_macs(host),
          .planned_duid = duid_of(host)};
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
