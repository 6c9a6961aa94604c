// All departures, by address and by age. The address plan owns this object, which does no I/O.
#pragma once

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "ipam/index/hashed_map.hpp"
#include "ipam/model/addresses/departure.hpp"

namespace ipam {

class DepartureTable {
 public:
  using Place = std::pair<VrfId, Address>;
  using Departures = std::vector<Departure>;  // These are in the order of their MAC addresses.

  const std::map<Place, Departures>& by_address() const { return by_address_.ordered(); }
  std::size_t size() const { return by_age_.size(); }
  // REQUIRES: the table is not empty.
  const Departure& oldest() const { return *by_age_.begin(); }

  Departures at(VrfId vrf, const Address& address) const {
    const Departures* const found = by_address_.find({vrf, address});
    return found != nullptr ? *found : Departures();
  }

  // REQUIRES: the table has no departure of this MAC address from this address.
  void add(const Departure& departure) {
    const Place place(departure.vrf, departure.address);
    Departures* const known = by_address_.find(place);
    Departures& list = known != nullptr ? *known : by_address_.insert(place);
    list.insert(std::ranges::lower_bound(list, departure.mac, {}, &Departure::mac), departure);
    by_age_.insert(by_age_.end(), departure);
  }
  // REQUIRES: the table has it.
  void remove(Departure departure) {
    const Place place(departure.vrf, departure.address);
    Departures& list = *by_address_.find(place);
    std::erase(list, departure);
    if (list.empty()) by_address_.erase(place);
    by_age_.erase(oldest() == departure ? by_age_.begin() : by_age_.find(departure));
  }

 private:
  struct PlaceHash {
    std::uint64_t operator()(const Place& place) const {
      const auto& [vrf, address] = place;
      constexpr std::uint64_t odd = 0x9e3779b97f4a7c15;
      return (vrf.value() * odd + static_cast<std::uint64_t>(address.value >> 64)) * odd +
             static_cast<std::uint64_t>(address.value);
    }
  };
  // Released commands depend on this order within a revision.
  struct ByAge {
    bool operator()(const Departure& one, const Departure& other) const {
      return std::tie(one.revision, one.vrf, one.address, one.mac) <
             std::tie(other.revision, other.vrf, other.address, other.mac);
    }
  };

  HashedMap<Place, Departures, PlaceHash> by_address_;
  std::set<Departure, ByAge> by_age_;
};

}  // namespace ipam
