// What an administrator's lists and the DHCP export show at one moment. It is copied from the state
// machine, because parsing the responses after each write would take most of the test's time. The
// copy has no quarantines, observations or free addresses, which the oracle works out for itself.
#pragma once

#include <map>
#include <set>

#include "api/core/caller.hpp"
#include "ipam/state_machine.hpp"

namespace hosts {

// An address in a VRF.
struct Spot {
  ipam::VrfId vrf;
  ipam::Address address;

  friend auto operator<=>(const Spot&, const Spot&) = default;
};

struct Plan {
  explicit Plan(const ipam::StateMachine& state);

  // These three return nullptr if there is none.
  const ipam::Network* network_of(const Spot& spot) const;  // the most specific one
  const ipam::Reservation* reservation_of(const Spot& spot) const;
  const ipam::Vlan* vlan_of(const ipam::Network& network) const;

  ipam::VrfId vrf_of(const ipam::Network& network) const { return network.vrf; }
  ipam::VrfId vrf_of(const auto& range) const { return networks.at(range.network_id).vrf; }

  // The addresses of an allocation or a reservation. A huge range yields only its first addresses.
  std::vector<Spot> spots_of(const auto& range) const {
    return spots_between(vrf_of(range), range.first, range.last);
  }

  friend bool operator==(const Plan&, const Plan&) = default;

  std::map<ipam::VrfId, ipam::Vrf> vrfs;
  std::map<ipam::NetworkId, ipam::Network> networks;
  std::map<ipam::AllocationId, ipam::Allocation> allocations;  // the active ones
  std::map<ipam::ReservationId, ipam::Reservation> reservations;
  std::map<ipam::VlanId, ipam::Vlan> vlans;
  std::map<ipam::LabelId, ipam::Label> labels;
  std::map<ipam::TokenId, ipam::Token> tokens;
  std::map<ipam::GrantId, ipam::Grant> grants;
  std::set<Spot> leasable;  // the addresses that a DHCP server may give to its clients

 private:
  static std::vector<Spot> spots_between(ipam::VrfId vrf, ipam::Address first, ipam::Address last);
};

// Returns nullptr if the key is absent.
template <class Map>
const typename Map::mapped_type* lookup(const Map& map, const typename Map::key_type& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

bool is_usable_in(const ipam::Network& network, const ipam::Address& address);
bool has_tag(const std::vector<std::string>& tags, std::string_view tag);
std::string describe(const Spot& spot);

}  // namespace hosts
