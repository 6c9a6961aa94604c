#include "plan.hpp"

#include <algorithm>
#include <tuple>

#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace hosts {
namespace {

bool is_within_30_days(ipam::Day day, ipam::TimeMs now) { return day + 30 >= ipam::day_of(now); }

}  // namespace

bool Protection::is_observed(ipam::TimeMs now) const {
  return seen != nullptr && is_within_30_days(seen->last_seen, now);
}

Plan::Plan(const ipam::StateMachine& state, Quarantines stored)
    : vlans(state.catalog().vlans()), grants(state.grants().all()), quarantines(std::move(stored)) {
  const auto into = [](auto& map) {
    return [&map](const auto& object) { return map.emplace(object.id, object).second; };
  };
  state.for_each_vrf(into(vrfs));
  state.for_each_network(into(networks));
  state.for_each_allocation(into(allocations));
  state.visit_reservations({}, into(reservations));
  state.catalog().labels().visit({}, into(labels));
  custom_fields = state.catalog().custom_fields();
  state.for_each_token(into(tokens));
  for (const auto& [vrf, unused] : vrfs)
    for (const ipam::Family family : {ipam::Family::ipv4, ipam::Family::ipv6}) {
      state.visit_observations(vrf, {family, 0}, [this](const ipam::Observation& seen) {
        return observations.emplace(Spot{seen.vrf, seen.address}, seen).second;
      });
      state.visit_vacated(vrf, {{family, 0}, {family, ~ipam::U128{0}}}, [this](const auto& range) {
        vacated.push_back(range);
        return true;
      });
    }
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

const ipam::Allocation* Plan::holder_of(const Spot& spot) const {
  for (const auto& [id, host] : allocations)
    if (host.first <= spot.address && spot.address <= host.last && vrf_of(host) == spot.vrf)
      return &host;
  return nullptr;
}

const ipam::Vlan* Plan::vlan_of(const ipam::Network& network) const {
  const auto place = ipam::vlan_place_of(ipam::metadata_of(network));
  if (!place) return nullptr;
  for (const auto& [id, vlan] : vlans)
    if (vlan.vid == place->vid && vlan.group == place->group) return &vlan;
  return nullptr;
}

const ipam::VacatedRange* Plan::vacated_at(const Spot& spot, ipam::TimeMs now) const {
  for (const ipam::VacatedRange& range : vacated)
    if (range.vrf == spot.vrf && range.first <= spot.address && spot.address <= range.last &&
        range.last_day >= ipam::day_of(now))
      return &range;
  return nullptr;
}

Protection Plan::protection_of(const Spot& spot) const {
  Protection protection{.holder = holder_of(spot), .seen = lookup(observations, spot)};
  for (const auto& [key, one] : quarantines)
    if (one.first <= spot.address && spot.address <= one.last && vrf_of(one) == spot.vrf)
      protection.quarantine = one;
  if (const ipam::Network* const home = network_of(spot)) {
    protection.is_gateway = home->gateway() == spot.address;
    protection.is_usable = is_usable_in(*home, spot.address);
    protection.period_seconds = home->quarantine_seconds;
  }
  if (const ipam::Reservation* const range = reservation_of(spot)) {
    (replaces_a_gateway(*range) ? protection.is_gateway : protection.is_reserved) = true;
    protection.is_pooled = has_tag(range->tags, "dhcp");
  }
  protection.has_router =
      protection.is_gateway || std::ranges::any_of(networks, [&](const auto& entry) {
        return entry.second.vrf == spot.vrf && entry.second.gateway() == spot.address;
      });
  return protection;
}

std::set<Spot> Plan::protected_spots() const {
  std::set<Spot> spots;
  const auto into = std::inserter(spots, spots.end());
  for (const auto& [id, host] : allocations) std::ranges::copy(spots_of(host), into);
  for (const auto& [id, range] : reservations) std::ranges::copy(spots_of(range), into);
  for (const auto& [id, network] : networks)
    if (const auto gateway = network.gateway()) spots.insert({network.vrf, *gateway});
  for (const auto& [key, range] : quarantines) std::ranges::copy(spots_of(range), into);
  for (const auto& [spot, unused] : observations) spots.insert(spot);
  return spots;
}

bool Plan::operator==(const Plan& other) const {
  const auto objects = [](const Plan& plan) {
    return std::tie(plan.vrfs, plan.networks, plan.allocations, plan.reservations, plan.vlans,
                    plan.labels, plan.custom_fields, plan.tokens, plan.grants, plan.leasable);
  };
  return objects(*this) == objects(other);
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

bool replaces_a_gateway(const ipam::Reservation& reservation) {
  return reservation.first == reservation.last && reservation.reason.starts_with("Gateway of ") &&
         reservation.tags.empty() && reservation.metadata.empty();
}

std::set<ipam::MacNumber> unrecorded_macs(const ipam::Observation* seen,
                                          const ipam::Allocation& host, ipam::TimeMs now) {
  std::set<ipam::MacNumber> macs;
  if (seen == nullptr) return macs;
  if (is_within_30_days(seen->mac_seen, now)) macs.insert(seen->mac);
  if (is_within_30_days(seen->other_mac_seen, now)) macs.insert(seen->other_mac);
  if (const auto recorded = ipam::mac_of(host)) macs.erase(ipam::to_number(*recorded));
  return macs;
}

bool shows_other_device(const ipam::Observation& seen, const ipam::Allocation& host,
                        ipam::TimeMs now) {
  return unrecorded_macs(&seen, host, now).size() > (ipam::mac_of(host) ? 0U : 1U);
}

bool is_usable_in(const ipam::Network& network, const ipam::Address& address) {
  const ipam::UsableRange usable = ipam::usable_range(network.prefix, network.is_pool());
  return usable.first <= address && address <= usable.last;
}

bool has_tag(const std::vector<std::string>& tags, std::string_view tag) {
  return std::ranges::contains(tags, tag);
}

std::string describe(const Spot& spot) {
  return ipam::to_string(spot.address) + " in " + ipam::to_string(spot.vrf);
}

}  // namespace hosts
