// All departures, by address and by age. The address plan owns this object, which does no I/O.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "ipam/model/addresses/departure.hpp"

namespace ipam {

class DepartureTable {
 public:
  using Key = std::tuple<VrfId, Address, MacNumber>;

  const std::map<Key, Departure>& all() const { return all_; }
  // REQUIRES: the table is not empty.
  const Departure& oldest() const { return all_.at(by_age_.begin()->second); }

  std::vector<Departure> at(VrfId vrf, const Address& address) const {
    std::vector<Departure> found;
    for (auto it = all_.lower_bound({vrf, address, 0});
         it != all_.end() && it->second.vrf == vrf && it->second.address == address; ++it)
      found.push_back(it->second);
    return found;
  }

  // REQUIRES: the table has no departure of this MAC address from this address.
  void add(const Departure& departure) {
    all_.emplace(key_of(departure), departure);
    by_age_.emplace(departure.revision, key_of(departure));
  }
  void remove(const Departure& departure) {
    by_age_.erase({departure.revision, key_of(departure)});
    all_.erase(key_of(departure));
  }

  static Key key_of(const Departure& one) { return {one.vrf, one.address, one.mac}; }

 private:
  std::map<Key, Departure> all_;
  std::set<std::pair<Revision, Key>> by_age_;
};

}  // namespace ipam
