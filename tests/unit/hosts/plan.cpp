#include "plan.hpp"

#include <algorithm>

#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/catalog.hpp"

namespace hosts {

Plan::Plan(const ipam::StateMachine& state)
    : vlans(state.catalog().vlans()), grants(state.grants().all()) {
  const auto into = [](auto& map) {
    return [&map](const auto& object) { return map.emplace(object.id, object).second; };
  };
  state.for_each_vrf(into(vrfs));
  state.for_each_network(into(networks));
  state.for_each_allocation(into(allocations));
  state.visit_reservations({}, into(reservations));
  state.catalog().labels().visit({}, into(labels));
  state.for_each_token(into(tokens));
  for (const auto& [id, pool] : reservations) {
    if (!has_tag(pool.tags, "dhcp")) continue;
    const ipam::Network& network = networks.at(pool.network_id);
    for (const Spot& spot : spots_of(pool))
      if (is_usable_in(network, spot.address) && network.gateway() != spot.address &&
          !state.allocation_of(spot.address, spot.vrf) &&
          state.quarantine_of(spot.address, spot.vrf) == nullptr)
        leasable.insert(spot);
  }
}

const ipam::Network* Plan::network_of(const Spot& spot) const {
  const ipam::Network* best = nullptr;
  for (const auto& [id, network] : networks)
    if (network.vrf == spot.vrf && network.prefix.contains(spot.address) &&
        (best == nullptr || network.prefix.length > best->prefix.length))
      best = &network;
  return best;
}

const ipam::Reservation* Plan::reservation_of(const Spot& spot) const {
  for (const auto& [id, range] : reservations)
    if (range.first <= spot.address && spot.address <= range.last && vrf_of(range) == spot.vrf)
      return &range;
  return nullptr;
}

const ipam::Vlan* Plan::vlan_of(const ipam::Network& network) const {
  const auto place = ipam::vlan_place_of(ipam::metadata_of(network));
  if (!place) return nullptr;
  for (const auto& [id, vlan] : vlans)
    if (vlan.vid == place->vid && vlan.group == place->group) return &vlan;
  return nullptr;
}

std::vector<Spot> Plan::spots_between(ipam::VrfId vrf, ipam::Address first, ipam::Address last) {
  constexpr std::size_t spots_max = 32;
  std::vector<Spot> spots{{vrf, first}};
  while (first < last && spots.size() < spots_max) {
    ++first.value;
    spots.push_back({vrf, first});
  }
  return spots;
}

bool is_usable_in(const ipam::Network& network, const ipam::Address& address) {
  const ipam::UsableRange usable = ipam::usable_range(network.prefix, network.is_pool());
  return usable.first <= address && address <= usable.last;
}

bool has_tag(const std::vector<std::string>& tags, std::string_view tag) {
  return std::ranges::find(tags, tag) != tags.end();
}

std::string describe(const Spot& spot) {
  return ipam::to_string(spot.address) + " in " + ipam::to_string(spot.vrf);
}

}  // namespace hosts
