#include "ipam/rules/addresses/aging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/host_macs.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/rules/addresses/former_clients.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/vacating.hpp"

namespace ipam {
namespace {

void forget_departure(AddressPlan& plan, std::vector<Change>& changes, Departure departure) {
  plan.remove_departure(departure);
  changes.emplace_back(DepartureForgotten{departure});
}

void record_departure(Decision& decision, const Departure& departure) {
  AddressPlan& plan = decision.plan;
  const std::vector<Departure> earlier = plan.departures().at(departure.vrf, departure.address);
  if (const auto same = std::ranges::find(earlier, departure.mac, &Departure::mac);
      same != earlier.end())
    forget_departure(plan, decision.changes, *same);
  else if (earlier.size() == departures_per_address_max)
    forget_departure(plan, decision.changes,
                     *std::ranges::min_element(earlier, {}, &Departure::revision));
  else if (plan.departures().size() == departures_max)
    forget_departure(plan, decision.changes, plan.departures().oldest());
  plan.add_departure(departure);
  decision.changes.emplace_back(DeparturePut{departure});
}

// The limit bounds the work of a write. Devices beyond it are later reported as unplanned.
std::vector<Observation> observations_between(Decision& decision, VrfId vrf, const Address& first,
                                              U128 last) {
  std::vector<Observation> found;
  decision.plan.observations().visit(vrf, first, last, [&](PackedObservation one) {
    found.push_back(one.unpacked(vrf));
    return found.size() < observe_sightings_max;
  });
  if (found.size() > 1) decision.plan.note_steps(found.size());
  return found;
}

void record_leaving(Decision& decision, Observation seen) {
  const Day today = decision.plan.today();
  if (is_conflict(seen) || !is_recent(seen.last_seen, today)) return;
  record_departure(decision, {seen.vrf, seen.address, seen.mac, today, decision.revision});
  seen.released_on = today;
  seen.evidence |= mark_leaving;
  decision.plan.put_observation(seen);
  decision.changes.emplace_back(ObservationPut{std::move(seen)});
}

void record_departures(Decision& decision, VrfId vrf, const Address& address,
                       const std::vector<MacNumber>& macs) {
  for (std::size_t at = 0; at < std::min(macs.size(), departures_per_address_max); ++at)
    record_departure(decision, {vrf, address, macs[at], decision.plan.today(), decision.revision});
}

// Counts the allocated addresses of a range that have no observation, up to a limit.
std::uint64_t count_unseen_hosts(Decision& decision, const NetworkState& state, U128 first,
                                 U128 last) {
  if (!decision.rules.pool_peaks_follow_addresses) return 0;
  const VrfId vrf = state.network.vrf;
  U128 count = 0;
  for (std::size_t hosts = 0; hosts < observe_sightings_max; ++hosts) {
    const PackedAllocation packed = state.first_allocation_in(first, last);
    if (!packed) break;
    const Allocation host = packed.unpacked();
    const Address begin{host.first.family, std::max(first, host.first.value)};
    const U128 end = std::min(last, host.last.value);
    count += end - begin.value + 1 - observations_between(decision, vrf, begin, end).size();
    decision.plan.note_steps(1);
    if (end == last) break;
    first = end + 1;
  }
  return static_cast<std::uint64_t>(std::min<U128>(count, observe_sightings_max));
}

std::vector<const Reservation*> other_pools(const NetworkState& state, const Reservation& pool) {
  std::vector<const Reservation*> pools;
  if (state.withheld)
    for (const auto& [begin, other] : state.withheld->reservations)
      if (other->id != pool.id && is_dhcp_pool(*other)) pools.push_back(&*other);
  return pools;
}

// Counts the clients and hosts in a range, up to a limit.
std::uint64_t count_used(Decision& decision, const NetworkState& state, const Address& first,
                         U128 last) {
  return observations_between(decision, state.network.vrf, first, last).size() +
         count_unseen_hosts(decision, state, first.value, last);
}

void put_pool_peaks(Decision& decision, const NetworkState& state, const PoolUse& use) {
  if (use == decision.plan.pool_use(use.network_id)) return;
  decision.plan.note_pools(state);
  decision.plan.put_pool_use(use);
  decision.changes.emplace_back(PoolUsePut{use});
}

// Takes the `left` addresses that are no longer in a pool out of the network's peaks. Clients come
// and go, so a peak stays as high as the addresses in use in the remaining `pools` can explain.
void lower_pool_peaks(Decision& decision, const NetworkState& state,
                      const std::vector<const Reservation*>& pools, std::uint64_t left) {
  PoolUse use = decision.plan.pool_use(state.network.id);
  const bool can_return = decision.rules.pool_peaks_follow_addresses;
  if (can_return && use == PoolUse{state.network.id}) return;
  std::uint64_t stayed = 0;
  for (const Reservation* const one : pools)
    if (stayed < observe_sightings_max)
      stayed += count_used(decision, state, one->first, one->last.value);
  if (stayed >= observe_sightings_max) return;
  for (PoolPeak* const peak : {&use.latest, &use.earlier}) {
    const std::uint64_t count = peak->count;
    peak->adjust(std::max(count - std::min(count, left), std::min(count, stayed)));
    if (!can_return) peak->whole_count = 0;
  }
  put_pool_peaks(decision, state, use);
}

}  // namespace

void note_departure(Decision& decision, const Network& network, const Allocation& ended) {
  AddressPlan& plan = decision.plan;
  const VrfId vrf = network.vrf;
  const MacNumber planned = planned_mac_of(ended);
  if (decision.rules.discovery_follows_devices) {
    std::vector<MacNumber> others = recorded_macs(ended);
    std::erase(others, planned);
    record_departures(decision, vrf, ended.first, others);
  }
  // A host without a known MAC address is worth a record only where somebody scans.
  if (planned == 0 &&
      !plan.observations().first_in(vrf, network.prefix.base, network.prefix.last().value))
    return;
  std::vector<Observation> own;
  // These stay for the sake of an earlier device, but the released host is not an unknown one.
  std::vector<Observation> shared;
  const Day arrival = day_of(ended.allocated_at);
  const bool marks_shared = decision.rules.discovery_follows_devices && planned != 0 &&
                            ended.status == AllocationStatus::released;
  plan.observations().visit(vrf, ended.first, ended.last.value, [&](PackedObservation one) {
    Observation seen = one.unpacked(vrf);
    if (!shows_other_device(seen, planned, plan.today()))
      own.push_back(std::move(seen));
    else if (marks_shared && seen.mac == planned && seen.other_mac_seen <= arrival)
      shared.push_back(std::move(seen));
    return own.size() + shared.size() < observe_sightings_max;
  });
  for (Observation& seen : shared) record_leaving(decision, std::move(seen));
  const auto record = [&](const Address& address, MacNumber mac) {
    record_departure(decision, {vrf, address, mac, plan.today(), decision.revision});
  };
  if (own.empty() || own.front().address != ended.first) record(ended.first, planned);
  for (Observation& seen : own) {
    const bool shows_holder = planned == 0 && seen.released_on == 0;
    record(seen.address, shows_holder ? seen.mac : planned);
    // A release deletes the observation. Without evidence, no later scan could show that it ended.
    if (ended.status != AllocationStatus::expired || seen.evidence == 0) continue;
    seen.released_on = plan.today();
    plan.put_observation(seen);
    decision.changes.emplace_back(ObservationPut{std::move(seen)});
  }
}

void note_move(Decision& decision, const Network& network, const Allocation& ended) {
  const std::vector<MacNumber> macs = recorded_macs(ended);
  record_departures(decision, network.vrf, ended.first, macs);
  // The observation may still show the device that the host has just replaced.
  const auto has_departed = [&decision](const Observation& seen) {
    return std::ranges::any_of(
        decision.plan.departures().at(seen.vrf, seen.address),
        [&seen](const Departure& one) { return one.mac == seen.mac && one.day >= seen.mac_seen; });
  };
  for (Observation& seen :
       observations_between(decision, network.vrf, ended.first, ended.last.value)) {
    const bool is_latest_unidentified = seen.mac == 0 || seen.mac_seen < seen.last_seen;
    if (macs.empty() || is_latest_unidentified || seen.released_on != 0 ||
        std::ranges::contains(macs, seen.mac) || has_departed(seen))
      record_leaving(decision, std::move(seen));
  }
}

void note_former_clients(Decision& decision, const Reservation& pool, const Reservation* rest) {
  if (!decision.rules.discovery_follows_devices) return;
  const NetworkState& state = *decision.plan.network(pool.network_id);
  std::uint64_t left = 0;
  const bool has_peaks = decision.plan.pool_uses().contains(pool.network_id);
  const auto leave = [&](U128 first, U128 last) {
    if (has_peaks) left += count_unseen_hosts(decision, state, first, last);
    for (Observation& seen :
         observations_between(decision, state.network.vrf, {pool.first.family, first}, last)) {
      ++left;
      if (!state.first_allocation_in(seen.address.value, seen.address.value) &&
          state.network.gateway() != seen.address)
        record_leaving(decision, std::move(seen));
    }
  };
  const U128 first = pool.first.value, last = pool.last.value;
  if (rest == nullptr) {
    leave(first, last);
  } else {
    if (pool.first < rest->first) leave(first, std::min(last, rest->first.value - 1));
    if (rest->last < pool.last) leave(std::max(first, rest->last.value + 1), last);
  }
  if (left == 0 || !decision.rules.pool_peaks_lose_former_clients) return;
  std::vector<const Reservation*> pools = other_pools(state, pool);
  // The addresses that `rest` adds are counted when they enter it.
  std::optional<Reservation> kept;
  if (rest != nullptr) kept = *rest;
  if (kept && decision.rules.pool_peaks_follow_addresses) {
    kept->first = std::max(kept->first, pool.first);
    kept->last = std::min(kept->last, pool.last);
  }
  if (kept && kept->first <= kept->last) pools.insert(pools.begin(), &*kept);
  // Earlier versions cannot raise the peaks again, so they keep those of the last pool for an undo.
  if (!pools.empty() || decision.rules.pool_peaks_follow_addresses)
    lower_pool_peaks(decision, state, pools, left);
}

void note_returning_clients(Decision& decision, const Reservation& pool,
                            const std::vector<AddressRange>& added, bool replaces_pools) {
  if (!decision.rules.pool_peaks_follow_addresses) return;
  const NetworkState& state = *decision.plan.network(pool.network_id);
  PoolUse use = decision.plan.pool_use(pool.network_id);
  if (use == PoolUse{pool.network_id}) return;
  if (replaces_pools && other_pools(state, pool).empty()) {
    use.latest.adjust(0);
    use.earlier.adjust(0);
  }
  if (use.latest.whole_count == 0 && use.earlier.whole_count == 0) return;
  std::uint64_t returned = 0;
  for (const AddressRange& part : added)
    returned += count_used(decision, state, part.first, part.last.value);
  for (PoolPeak* const peak : {&use.latest, &use.earlier})
    peak->adjust(returned < observe_sightings_max ? peak->count + returned : UINT64_MAX);
  put_pool_peaks(decision, state, use);
}

void note_replacement(Decision& decision, const Allocation& before, const Allocation& after) {
  if (!decision.rules.discovery_follows_devices) return;
  const std::vector<MacNumber> macs = recorded_macs(after);
  std::vector<MacNumber> gone = recorded_macs(before);
  if (macs.empty() || macs == gone) return;
  const bool was_recorded = !gone.empty();
  std::erase_if(gone, [&](MacNumber mac) { return std::ranges::contains(macs, mac); });
  const VrfId vrf = decision.plan.network(after.network_id)->network.vrf;
  record_departures(decision, vrf, after.first, gone);
  for (const Observation& stored :
       observations_between(decision, vrf, after.first, after.last.value)) {
    Observation seen = with_main_mac(stored, macs);
    const bool is_replaced = std::ranges::contains(gone, seen.mac);
    // A first MAC address may just be wrong, so the mismatch stays until its device appears.
    const bool may_be_replaced =
        !was_recorded && seen.mac != 0 && seen.mac != macs.front() && !is_conflict(seen);
    if (may_be_replaced || (is_replaced && seen.address != after.first))
      record_departures(decision, vrf, seen.address, {seen.mac});
    if ((is_replaced || may_be_replaced) && (seen.evidence & seen_as_lease) != 0 &&
        is_recent(seen.last_seen, decision.plan.today()) && !decision.is_importing)
      decision.warn(fmt::format(
          "{} may still be leased to {}. The new device may get another address until that lease "
          "ends, so delete it on the DHCP server once the old device is disconnected.",
          to_string(seen.address), mac_text(seen.mac)));
    for (const MacNumber mac : gone) drop_device(seen, mac);
    if (seen != stored) put_observations(decision, vrf, {seen});
  }
}

void note_remaining_host(Decision& decision, VrfId vrf, const Allocation& ended) {
  std::vector<Observation> traces;
  decision.plan.observations().visit(vrf, ended.first, ended.last.value,
                                     [&](PackedObservation one) {
                                       Observation seen = one.unpacked(vrf);
                                       if (std::exchange(seen.released_on, 0) != 0)
                                         traces.push_back(std::move(seen));
                                       return true;
                                     });
  put_observations(decision, vrf, std::move(traces));
}

void copy_departures(Decision& decision, const Network& network, VrfId to) {
  const auto& all = decision.plan.departures().by_address();
  const auto end = all.upper_bound({network.vrf, network.prefix.last()});
  std::vector<Departure> copies;
  for (auto it = all.lower_bound({network.vrf, network.prefix.base}); it != end; ++it)
    for (const Departure& departure : it->second) copies.emplace_back(departure).vrf = to;
  decision.plan.note_steps(copies.size());
  for (const Departure& copy : copies) record_departure(decision, copy);
}

void forget_outdated(AddressPlan& plan, std::vector<Change>& changes) {
  forget_past_vacated(plan, changes);
  const DepartureTable& departures = plan.departures();
  for (std::size_t count = 0; count < observations_pruned_max; ++count) {
    if (departures.size() == 0) break;
    const Day day = departures.oldest().day;
    if (day <= plan.today() && is_recent(day, plan.today())) break;
    forget_departure(plan, changes, departures.oldest());
  }
  std::vector<ObservationsDeleted> outdated;
  for (const auto& entry : plan.vrfs()) {
    const VrfId vrf = entry.first;
    for (const Family family : {Family::ipv4, Family::ipv6})
      plan.observations().visit(vrf, {family, 0}, ~U128{0}, [&](PackedObservation one) {
        if (outdated.size() == observations_pruned_max) return false;
        if (is_recent(one.last_seen(), plan.today())) return true;
        const Address address{family, one.value()};
        const NetworkState* const state = plan.network_of(vrf, address);
        if (state == nullptr || !state->first_allocation_in(address.value, address.value))
          outdated.push_back({vrf, address, address});
        return true;
      });
  }
  for (const ObservationsDeleted& one : outdated) {
    end_stay(plan, plan.observations().find(one.vrf, one.first).unpacked(one.vrf),
             start_of(plan.today()), changes);
    plan.remove_observations(one.vrf, one.first, one.last.value);
    changes.emplace_back(one);
  }
}

}  // namespace ipam
