#include "ipam/rules/addresses/aging.hpp"

#include <algorithm>

namespace ipam {
namespace {

void forget_departure(AddressPlan& plan, std::vector<Change>& changes, Departure departure) {
  plan.remove_departure(departure);
  changes.emplace_back(DepartureForgotten{departure});
}

void record_departure(Decision& decision, VrfId vrf, const Address& address, MacNumber mac) {
  AddressPlan& plan = decision.plan;
  const std::vector<Departure> earlier = plan.departures().at(vrf, address);
  if (const auto same = std::ranges::find(earlier, mac, &Departure::mac); same != earlier.end())
    forget_departure(plan, decision.changes, *same);
  else if (earlier.size() == departures_per_address_max)
    forget_departure(plan, decision.changes,
                     *std::ranges::min_element(earlier, {}, &Departure::revision));
  else if (plan.departures().all().size() == departures_max)
    forget_departure(plan, decision.changes, plan.departures().oldest());
  const Departure departure{vrf, address, mac, plan.today(), decision.revision};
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
  if (own.empty() || own.front().address != ended.first)
    record_departure(decision, vrf, ended.first, planned);
  for (Observation& seen : own) {
    const bool shows_holder = planned == 0 && seen.released_on == 0;
    record_departure(decision, vrf, seen.address, shows_holder ? seen.mac : planned);
    // A release deletes the observation. Without evidence, no later scan could show that it ended.
    if (ended.status != AllocationStatus::expired || seen.evidence == 0) continue;
    seen.released_on = plan.today();
    plan.put_observation(seen);
    decision.changes.emplace_back(ObservationPut{std::move(seen)});
  }
}

void forget_outdated(AddressPlan& plan, std::vector<Change>& changes) {
  const DepartureTable& departures = plan.departures();
  for (std::size_t count = 0; count < observations_pruned_max; ++count) {
    if (departures.all().empty() || is_recent(departures.oldest().day, plan.today())) break;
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
