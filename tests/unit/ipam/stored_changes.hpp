// Follows the change stream as state.db does, and loads a state machine from the result.
#pragma once

#include <doctest/doctest.h>

#include <map>
#include <vector>

#include "base/random.hpp"
#include "ipam/state_machine.hpp"

namespace stored_changes {

using namespace ipam;

struct Stored {
  std::map<VrfId, Vrf> vrfs;
  std::map<NetworkId, Network> networks;
  std::map<AllocationId, Allocation> active;
  std::map<std::pair<NetworkId, Address>, Quarantine> quarantines;
  std::map<std::pair<NetworkId, std::string>, LastHeld> last_held;
  std::map<ReservationId, Reservation> reservations;
  std::map<std::pair<VrfId, Address>, Observation> observations;
  std::map<std::pair<VrfId, Address>, VacatedRange> vacated;
  std::vector<Departure> departures;
  std::uint64_t audits = 0;

  void follow(const std::vector<Change>& changes) {
    for (const auto& change : changes) {
      if (const auto* put = std::get_if<NetworkPut>(&change)) {
        networks[put->network.id] = put->network;
      } else if (const auto* deleted = std::get_if<NetworkDeleted>(&change)) {
        REQUIRE(networks.erase(deleted->id) == 1);
        const auto is_of = [&](const auto& entry) { return entry.first.first == deleted->id; };
        std::erase_if(quarantines, is_of);
        std::erase_if(last_held, is_of);
      } else if (const auto* waits = std::get_if<QuarantinePut>(&change)) {
        const Quarantine& quarantine = waits->quarantine;
        quarantines[{quarantine.network_id, quarantine.first}] = quarantine;
      } else if (const auto* ended = std::get_if<QuarantineEnded>(&change)) {
        REQUIRE(quarantines.erase({ended->network_id, ended->first}) == 1);
      } else if (const auto* held = std::get_if<LastHeldPut>(&change)) {
        last_held[{held->held.network_id, held->held.owner}] = held->held;
      } else if (const auto* reserved = std::get_if<ReservationPut>(&change)) {
        reservations[reserved->reservation.id] = reserved->reservation;
      } else if (const auto* unreserved = std::get_if<ReservationDeleted>(&change)) {
        REQUIRE(networks.contains(unreserved->network_id));
        REQUIRE(reservations.erase(unreserved->id) == 1);
      } else if (const auto* vrf = std::get_if<VrfPut>(&change)) {
        vrfs[vrf->vrf.id] = vrf->vrf;
      } else if (const auto* gone = std::get_if<VrfDeleted>(&change)) {
        REQUIRE(vrfs.erase(gone->id) == 1);
        std::erase_if(observations, [&](const auto& one) { return one.first.first == gone->id; });
        std::erase_if(vacated, [&](const auto& one) { return one.first.first == gone->id; });
      } else if (const auto* given_up = std::get_if<VacatedPut>(&change)) {
        vacated[{given_up->range.vrf, given_up->range.first}] = given_up->range;
      } else if (const auto* freed = std::get_if<VacatedEnded>(&change)) {
        REQUIRE(vacated.erase({freed->vrf, freed->first}) == 1);
      } else if (const auto* seen = std::get_if<ObservationPut>(&change)) {
        observations[{seen->observation.vrf, seen->observation.address}] = seen->observation;
      } else if (const auto* range = std::get_if<ObservationsDeleted>(&change)) {
        observations.erase(observations.lower_bound({range->vrf, range->first}),
                           observations.upper_bound({range->vrf, range->last}));
      } else if (const auto* left = std::get_if<DeparturePut>(&change)) {
        departures.push_back(left->departure);
      } else if (const auto* old = std::get_if<DepartureForgotten>(&change)) {
        REQUIRE(std::erase(departures, old->departure) == 1);
      } else if (const auto* allocation = std::get_if<AllocationPut>(&change)) {
        active.erase(allocation->allocation.id);
        if (allocation->allocation.status == AllocationStatus::allocated)
          active[allocation->allocation.id] = allocation->allocation;
      } else if (const auto* former = std::get_if<FormerClientPut>(&change)) {
        REQUIRE(former->stay.from <= former->stay.until);
      } else if (!std::holds_alternative<ThresholdCrossed>(change) &&
                 !std::holds_alternative<FormerClientsDeleted>(change) &&
                 !std::holds_alternative<FormerClientsAged>(change)) {
        REQUIRE(std::get<AuditAppended>(change).entry.id == AuditId(++audits));
      }
    }
  }
};

template <class T>
void shuffle(std::vector<T>& items, base::Random& random) {
  for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[random.below(i)]);
}

inline StateMachine loaded_from(const Stored& stored, const Counters& counters,
                                base::Random& random) {
  StateMachine machine;
  machine.load_counters(counters);
  for (const auto& [id, vrf] : stored.vrfs) machine.load_vrf(vrf);
  for (const auto& [key, observation] : stored.observations) machine.load_observation(observation);
  for (const auto& [key, range] : stored.vacated) machine.load_vacated(range);
  for (const Departure& departure : stored.departures) machine.load_departure(departure);
  std::vector<Network> networks;
  networks.reserve(stored.networks.size());
  for (const auto& [id, network] : stored.networks) networks.push_back(network);
  std::vector<Allocation> allocations;
  allocations.reserve(stored.active.size());
  for (const auto& [id, allocation] : stored.active) allocations.push_back(allocation);
  std::vector<Reservation> reservations;
  reservations.reserve(stored.reservations.size());
  for (const auto& [id, reservation] : stored.reservations) reservations.push_back(reservation);
  shuffle(networks, random);
  shuffle(reservations, random);
  shuffle(allocations, random);
  for (auto& network : networks) machine.load_network(std::move(network));
  // Before or after the allocations: either way nobody but next-free minds.
  const bool is_first = random.chance(50);
  const auto load_reservations = [&] {
    for (auto& reservation : reservations) machine.load_reservation(std::move(reservation));
  };
  if (is_first) load_reservations();
  for (const auto& allocation : allocations) machine.load_allocation(allocation);
  if (!is_first) load_reservations();
  for (const auto& [key, quarantine] : stored.quarantines) machine.load_quarantine(quarantine);
  for (const auto& [key, held] : stored.last_held) machine.load_last_held(held);
  machine.finish_loading();
  return machine;
}

}  // namespace stored_changes
