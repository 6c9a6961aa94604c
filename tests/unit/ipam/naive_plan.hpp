// An address plan that is too simple to be wrong: it keeps no free space and no nesting, and
// answers every question by looking at all addresses of small networks.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "error_of.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/state_machine.hpp"

namespace {

using namespace ipam;

// A prefix of one VRF.
struct Place {
  VrfId vrf;
  Prefix prefix;
  friend bool operator==(const Place&, const Place&) = default;
};

class NaivePlan {
 public:
  std::set<VrfId> vrfs = {vrf_default};
  std::map<NetworkId, Place> networks;
  std::map<AllocationId, Allocation> allocations;
  struct Waiting {
    NetworkId network;
    TimeMs until = 0;
    AllocationId after;
  };
  // What each owner gave back last in a network.
  std::map<std::pair<NetworkId, std::string>, Allocation> last_held;
  std::map<NetworkId, TimeMs> wait_ms;
  std::map<NetworkId, Address> gateways;
  std::set<NetworkId> pools;  // hand out their first and last address, too
  std::map<ReservationId, Reservation> reservations;
  std::map<std::pair<NetworkId, Address>, Waiting> waiting;
  std::map<std::pair<VrfId, Address>, Observation> observations;
  Day today = 0;
  TimeMs time = 0;  // of the last command

  // Each edit or move is at least one millisecond later than the one before it.
  void change(auto& object, Revision revision) const {
    object.updated_at = std::max(time, last_change_of(object) + 1);
    object.revision = revision;
  }

  bool was_seen(NetworkId id, U128 value) const {
    const Place& place = networks.at(id);
    const auto it = observations.find({place.vrf, {place.prefix.base.family, value}});
    return it != observations.end() && it->second.last_seen + 30 >= today;
  }
  std::size_t forget(VrfId vrf, const Address& first, const Address& last) {
    const auto network = most_specific(vrf, first);
    const auto it = observations.find({vrf, first});
    if (first == last && it != observations.end() && it->second.other_mac != 0 &&
        it->second.other_mac_seen + 30 >= it->second.mac_seen && network &&
        held_in(*network).contains(first.value)) {
      it->second = {vrf, first, it->second.first_seen, it->second.last_seen};
      return 1;
    }
    return std::erase_if(observations, [&](const auto& entry) {
      return entry.first.first == vrf && first <= entry.first.second && entry.first.second <= last;
    });
  }
  ObservationReport observe(VrfId vrf, const std::vector<Sighting>& sightings) {
    ObservationReport report;
    std::set<std::optional<NetworkId>> touched;
    std::set<Address> changed;
    for (Sighting sighting : sightings) {
      const auto network = most_specific(vrf, sighting.address);
      if (!network) continue;
      touched.insert(network);
      sighting.day = std::min(sighting.day, today);
      const auto it = observations.find({vrf, sighting.address});
      const auto after = merged(it == observations.end() ? nullptr : &it->second, vrf, sighting);
      if (!after) continue;
      observations[{vrf, sighting.address}] = *after;
      changed.insert(sighting.address);
      ++report.recorded;
    }
    report.forgotten = std::erase_if(observations, [&](const auto& entry) {
      const Observation& one = entry.second;
      if (one.vrf != vrf || one.last_seen + 30 >= today || changed.contains(one.address))
        return false;
      const auto network = most_specific(vrf, one.address);
      return touched.contains(network) && !held_in(network.value()).contains(one.address.value);
    });
    return report;
  }

  void begin_day() {
    std::erase_if(observations, [&](const auto& entry) {
      const Observation& one = entry.second;
      const auto network = most_specific(one.vrf, one.address);
      return one.last_seen + 30 < today &&
             !(network && held_in(*network).contains(one.address.value));
    });
  }

  void move_observations(const Place& from, VrfId to) {
    for (auto [key, observation] : std::map(observations)) {
      if (key.first != from.vrf || !from.prefix.contains(key.second)) continue;
      observations.erase(key);
      observation.vrf = to;
      Observation& there = observations.try_emplace({to, key.second}, observation).first->second;
      if (there.last_seen <= observation.last_seen) there = observation;
    }
  }

  void end(Allocation allocation, TimeMs now, Revision revision, bool expires = false) {
    allocation.revision = revision;
    // No allocation of this model has a MAC address, so only a second one shows another device.
    std::erase_if(observations, [&](const auto& entry) {
      const Observation& one = entry.second;
      const bool stays = expires ? one.last_seen + 30 >= today
                                 : one.other_mac != 0 && one.other_mac_seen + 30 >= today;
      return one.vrf == networks.at(allocation.network_id).vrf && !stays &&
             allocation.first <= one.address && one.address <= allocation.last;
    });
    const TimeMs wait = wait_ms.at(allocation.network_id);
    for (Address a = allocation.first; wait > 0 && a <= allocation.last; ++a.value)
      waiting[{allocation.network_id, a}] = {allocation.network_id, now + wait, allocation.id};
    if (allocation.extras && allocation.first == allocation.last)
      last_held[{allocation.network_id, allocation.extras->owner}] = allocation;
  }

  void keep_wait(NetworkId from, NetworkId to) {
    wait_ms.at(to) = std::max(wait_ms.at(to), wait_ms.at(from));
  }

  // Mostly one that is there.
  NetworkId some_network(base::Random& random) const {
    if (networks.empty() || random.chance(3)) return NetworkId(random.below(500));
    return std::next(networks.begin(), static_cast<long>(random.below(networks.size())))->first;
  }

  bool is_reserved(NetworkId id, const Address& address) const {
    return std::ranges::any_of(reservations, [&](const auto& entry) {
      const Reservation& one = entry.second;
      return one.network_id == id && one.first <= address && address <= one.last;
    });
  }

  // Not handed out by itself, whoever has it.
  bool is_withheld(NetworkId id, const Address& address) const {
    return (gateways.contains(id) && gateways.at(id) == address) || is_reserved(id, address);
  }

  // Where the owner's last one is free, or waits after the owner alone.
  std::optional<U128> sticky(NetworkId id, const std::string& owner) const {
    const auto held = last_held.find({id, owner});
    if (held == last_held.end()) return std::nullopt;
    if (is_withheld(id, held->second.first)) return std::nullopt;
    if (was_seen(id, held->second.first.value)) return std::nullopt;
    const auto waits = waiting.find({id, held->second.first});
    const bool is_own = waits != waiting.end() && waits->second.after == held->second.id;
    if (!is_own && !free_in(id).contains(held->second.first.value)) return std::nullopt;
    return held->second.first.value;
  }

  std::size_t waiting_in(NetworkId id) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        waiting, [&](const auto& entry) { return entry.second.network == id; }));
  }

  bool has(const Place& place) const {
    return std::any_of(networks.begin(), networks.end(),
                       [&](const auto& other) { return other.second == place; });
  }

  std::optional<NetworkId> most_specific(VrfId vrf, const Address& address,
                                         int length_max = 128) const {
    std::optional<NetworkId> best;
    for (const auto& [id, place] : networks)
      if (place.vrf == vrf && place.prefix.contains(address) &&
          place.prefix.length <= length_max &&
          (!best || place.prefix.length > networks.at(*best).prefix.length))
        best = id;
    return best;
  }

  std::optional<NetworkId> parent_of(const Place& place) const {
    return most_specific(place.vrf, place.prefix.base, place.prefix.length - 1);
  }

  // The parent of a network there has an allocation or a reservation of which it would have a part.
  bool cuts(const Place& place) const {
    const auto parent = parent_of(place);
    const auto is_cut = [&](const auto& entry) {
      const auto& one = entry.second;
      return one.network_id == parent &&
             place.prefix.contains(one.first) != place.prefix.contains(one.last);
    };
    const auto surrounds = [&](const auto& entry) {
      const auto& one = entry.second;
      return one.network_id == parent && one.first < place.prefix.base &&
             place.prefix.last() < one.last;
    };
    return parent && (std::ranges::any_of(allocations, is_cut) ||
                      std::ranges::any_of(allocations, surrounds) ||
                      std::ranges::any_of(reservations, is_cut) ||
                      std::ranges::any_of(reservations, surrounds));
  }

  // What the parent has in the prefix is the network's. Gives how many allocations that were.
  std::uint64_t take_over(NetworkId to, const Place& place, Revision revision) {
    const auto parent = parent_of(place);
    if (!parent) return 0;
    std::uint64_t count = 0;
    for (auto& [id, held] : allocations) {
      if (held.network_id != *parent || !place.prefix.contains(held.first)) continue;
      held.network_id = to;
      change(held, revision);
      ++count;
    }
    for (auto& [id, reservation] : reservations) {
      if (reservation.network_id != *parent || !place.prefix.contains(reservation.first)) continue;
      reservation.network_id = to;
      change(reservation, revision);
    }
    const auto waits = waiting;
    for (const auto& [key, wait] : waits) {
      if (key.first != *parent || !place.prefix.contains(key.second)) continue;
      waiting.erase(key);
      waiting[{to, key.second}] = {to, wait.until, wait.after};
    }
    return count;
  }

  // All that `from` has is the network's that `home(address)` gives, if there is one.
  template <class HomeOf>
  void move(NetworkId from, Revision revision, HomeOf home) {
    for (auto& [id, held] : allocations) {
      if (held.network_id != from) continue;
      held.network_id = *home(held.first);
      change(held, revision);
    }
    const auto waits = waiting;
    for (const auto& [key, wait] : waits) {
      if (key.first != from) continue;
      waiting.erase(key);
      const NetworkId id = *home(key.second);
      waiting[{id, key.second}] = {id, wait.until, wait.after};
    }
    const auto owners = last_held;
    for (const auto& [key, held] : owners) {
      if (key.first != from) continue;
      last_held.erase(key);
      const std::optional<NetworkId> id = home(held.first);
      if (!id) continue;
      const auto other = last_held.find({*id, key.second});
      const auto age = [](const Allocation& one) { return std::pair(one.revision, one.id); };
      if (other == last_held.end() || age(held) > age(other->second))
        last_held[{*id, key.second}] = held;
    }
    for (auto& [id, reservation] : reservations) {
      if (reservation.network_id != from) continue;
      reservation.network_id = *home(reservation.first);
      change(reservation, revision);
    }
    networks.erase(from);
    gateways.erase(from);
    pools.erase(from);
    wait_ms.erase(from);
  }

  // If the network had this prefix.
  bool is_usable(NetworkId id, const Prefix& prefix, const Address& address) const {
    const UsableRange usable = usable_range(prefix, pools.contains(id));
    return usable.first <= address && address <= usable.last;
  }
  bool is_usable(NetworkId id, const Address& address) const {
    return is_usable(id, networks.at(id).prefix, address);
  }
  // It has an allocation, a reservation or a quarantine there.
  bool holds_some_of(NetworkId id, const Prefix& prefix) const {
    const auto is_there = [&](const auto& entry) {
      const auto& one = entry.second;
      return one.network_id == id && one.first <= prefix.last() && prefix.base <= one.last;
    };
    return std::ranges::any_of(allocations, is_there) ||
           std::ranges::any_of(reservations, is_there) ||
           std::ranges::any_of(waiting, [&](const auto& entry) {
             return entry.first.first == id && prefix.contains(entry.first.second);
           });
  }
  // Held or waiting where the network hands out nothing by itself.
  std::size_t beside(NetworkId id) const {
    const Prefix& prefix = networks.at(id).prefix;
    const std::set<U128> held = held_in(id);
    return static_cast<std::size_t>(std::ranges::count_if(
        std::set{prefix.base, prefix.last()}, [&](const Address& address) {
          return !is_usable(id, address) &&
                 (held.contains(address.value) || waiting.contains({id, address}));
        }));
  }

  // A network within this one has some of the addresses.
  bool is_delegated(NetworkId id, const Address& first, const Address& last) const {
    const Place& place = networks.at(id);
    return std::ranges::any_of(networks, [&](const auto& entry) {
      const Prefix& other = entry.second.prefix;
      return entry.second.vrf == place.vrf && other.length > place.prefix.length &&
             place.prefix.contains(other) && other.base <= last && first <= other.last();
    });
  }

  std::set<U128> held_in(NetworkId id) const {
    std::set<U128> held;
    for (const auto& [other, allocation] : allocations)
      if (allocation.network_id == id)
        for (U128 v = allocation.first.value; v <= allocation.last.value; ++v) held.insert(v);
    return held;
  }

  // Nobody has them; with `of_withheld` those of them that are not handed out by themselves.
  std::set<U128> free_in(NetworkId id, bool of_withheld = false) const {
    const auto& [vrf, prefix] = networks.at(id);
    const UsableRange usable = usable_range(prefix, pools.contains(id));
    const std::set<U128> held = held_in(id);
    std::vector<Prefix> within;
    for (const auto& [other, child] : networks)
      if (child.vrf == vrf && child.prefix.length > prefix.length &&
          prefix.contains(child.prefix))
        within.push_back(child.prefix);
    std::set<U128> free;
    for (U128 v = usable.first.value; v <= usable.last.value; ++v) {
      const Address address{prefix.base.family, v};
      const bool is_delegated = std::any_of(within.begin(), within.end(), [&](const Prefix& child) {
        return child.contains(address);
      });
      const bool is_nobodys =
          !is_delegated && held.count(v) == 0 && !waiting.contains({id, address});
      if (is_nobodys && is_withheld(id, address) == of_withheld) free.insert(v);
    }
    return free;
  }

  std::optional<U128> first_fit(NetworkId id, U128 count) const {
    U128 run = 0, previous = 0;
    for (const U128 v : free_in(id)) {
      if (was_seen(id, v)) continue;
      run = run > 0 && v == previous + 1 ? run + 1 : 1;
      if (run == count) return v - (count - 1);
      previous = v;
    }
    return std::nullopt;
  }
};

}  // namespace
