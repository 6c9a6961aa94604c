// A copy of the address plan at one moment, as an administrator's lists and the DHCP export show
// it. It is copied directly from the state machine, because parsing responses after each write
// would be too slow. It has only stored records, and nothing that the server's checks have decided.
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

// Everything that protects one address. The pointers refer to the Plan.
struct Protection {
  const ipam::Allocation* holder = nullptr;
  bool is_gateway = false;
  bool has_router = false;  // This also counts the gateways of the surrounding networks.
  bool is_usable = false;
  bool is_reserved = false;
  bool is_pooled = false;
  ipam::Quarantine quarantine = {};
  const ipam::Observation* seen = nullptr;
  std::uint32_t period_seconds = 0;  // the quarantine that would start when the address is freed

  bool is_in_use() const { return holder != nullptr || is_pooled; }
  bool is_observed(ipam::TimeMs now) const;
};

using Quarantines = std::map<std::pair<ipam::NetworkId, ipam::Address>, ipam::Quarantine>;

struct Plan {
  Plan(const ipam::StateMachine& state, Quarantines stored);

  // The next four functions return nullptr if there is no such object.
  // network_of() returns the most specific network that contains the address.
  const ipam::Network* network_of(const Spot& spot) const;
  const ipam::Reservation* reservation_of(const Spot& spot) const;
  const ipam::Allocation* holder_of(const Spot& spot) const;
  const ipam::Vlan* vlan_of(const ipam::Network& network) const;

  // Returns the range that keeps the address vacated at that time, or nullptr.
  const ipam::VacatedRange* vacated_at(const Spot& spot, ipam::TimeMs now) const;
  Protection protection_of(const Spot& spot) const;
  std::set<Spot> protected_spots() const;

  ipam::VrfId vrf_of(const ipam::Network& network) const { return network.vrf; }
  ipam::VrfId vrf_of(const auto& range) const { return networks.at(range.network_id).vrf; }

  // Returns the addresses of an allocation or a reservation. For a huge range, it returns only the
  // first addresses.
  std::vector<Spot> spots_of(const auto& range) const {
    return spots_between(vrf_of(range), range.first, range.last);
  }

  // Ignores the quarantines, observations and vacated ranges, which have no history.
  bool operator==(const Plan& other) const;

  std::map<ipam::VrfId, ipam::Vrf> vrfs;
  std::map<ipam::NetworkId, ipam::Network> networks;
  // The active allocations.
  std::map<ipam::AllocationId, ipam::Allocation> allocations;
  std::map<ipam::ReservationId, ipam::Reservation> reservations;
  std::map<ipam::VlanId, ipam::Vlan> vlans;
  std::map<ipam::LabelId, ipam::Label> labels;
  std::map<ipam::CustomFieldId, ipam::CustomField> custom_fields;
  std::map<ipam::TokenId, ipam::Token> tokens;
  std::map<ipam::GrantId, ipam::Grant> grants;
  std::set<Spot> leasable;  // the addresses that a DHCP server may give to its clients
  Quarantines quarantines;
  std::map<Spot, ipam::Observation> observations;
  std::vector<ipam::VacatedRange> vacated;

  static std::vector<Spot> spots_between(ipam::VrfId vrf, ipam::Address first, ipam::Address last);
};

// Returns a pointer to the value for `key`, or nullptr if the map does not have the key.
template <class Map>
const typename Map::mapped_type* lookup(const Map& map, const typename Map::key_type& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

// Returns true if the server made the reservation for a router that is not the network's gateway.
bool replaces_a_gateway(const ipam::Reservation& reservation);
// Returns the MAC addresses that were seen recently, apart from the one recorded for the host.
std::set<ipam::MacNumber> unrecorded_macs(const ipam::Observation* seen,
                                          const ipam::Allocation& host, ipam::TimeMs now);
bool shows_other_device(const ipam::Observation& seen, const ipam::Allocation& host,
                        ipam::TimeMs now);
bool is_usable_in(const ipam::Network& network, const ipam::Address& address);
bool has_tag(const std::vector<std::string>& tags, std::string_view tag);
std::string describe(const Spot& spot);

}  // namespace hosts
