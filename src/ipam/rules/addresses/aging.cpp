#include "ipam/rules/addresses/aging.hpp"

#include <algorithm>
#include <utility>

#include "ipam/rules/addresses/moved_observations.hpp"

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
  else if (plan.departures().all().size() == departures_max)
    forget_departure(plan, decision.changes, plan.departures().oldest());
  plan.add_departure(departure);
  decision.changes.emplace_back(DeparturePut{departure});
}

}  // namespace

void note_departure(Decision& decision, const Network& network, const Allocation& ended) {
  AddressPlan& plan = decision.plan;
  const VrfId vrf = network.vrf;
  const MacNumber planned = planned_mac_of(ended);
  // A host without a known MAC address is worth a record only where somebody scans.
  if (planned == 0 &&
      !plan.observations().first_in(vrf, network.prefix.base, network.prefix.last().value))
    return;
  std::vector<Observation> own;
  plan.observations().visit(vrf, ended.first, ended.last.value, [&](PackedObservation one) {
    Observation seen = one.unpacked(vrf);
    if (!shows_other_device(seen, planned, plan.today())) own.push_back(std::move(seen));
    return own.size() < observe_sightings_max;
  });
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
  const auto& all = decision.plan.departures().all();
  const auto end = all.upper_bound({network.vrf, network.prefix.last(), mac_number_max});
  std::vector<Departure> copies;
  for (auto it = all.lower_bound({network.vrf, network.prefix.base, 0}); it != end; ++it)
    copies.emplace_back(it->second).vrf = to;
  decision.plan.note_steps(copies.size());
  for (const Departure& copy : copies) record_departure(decision, copy);
}

void forget_outdated(AddressPlan& plan, std::vector<Change>& changes) {
  const DepartureTable& departures = plan.departures();
  for (std::size_t count = 0; count < observations_pruned_max; ++count) {
    if (departures.all().empty()) break;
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
    plan.remove_observations(one.vrf, one.first, one.last.value);
    changes.emplace_back(one);
  }
}

}  // namespace ipam
