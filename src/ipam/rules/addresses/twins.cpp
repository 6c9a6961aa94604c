#include "ipam/rules/addresses/twins.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "ipam/index/access/permissions.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/addresses/nat.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

bool are_twins(const Allocation& one, const Allocation& other) {
  const MacNumber mac = planned_mac_of(one);
  const MacNumber other_mac = planned_mac_of(other);
  if (mac != 0 && other_mac != 0) return mac == other_mac;
  const auto holder = [](const Allocation& host) {
    const std::string* const tenant = find_value(metadata_of(host), tenant_key);
    return std::pair(host.extras ? std::string_view(host.extras->owner) : std::string_view(),
                     tenant != nullptr ? std::string_view(*tenant) : std::string_view());
  };
  return holder(one) == holder(other);
}

bool is_key_of_address(std::string_view key) { return key == "prefix_length" || is_nat_key(key); }

Address mirror_of(const Address& ipv4, int length, const Prefix& twin) {
  Address mirror = twin.base;
  for (int octet = 0; octet == 0 || 8 * octet < 32 - length; ++octet) {
    const auto number = static_cast<unsigned>(ipv4.value >> (8 * octet)) & 0xffU;
    mirror.value += U128{number / 100 << 8 | number / 10 % 10 << 4 | number % 10} << (16 * octet);
  }
  return mirror;
}

bool is_unique_local(const Address& address) {
  return address.family == Family::ipv6 && address.value >> 121 == 0xfc >> 1;
}

bool WholeHost::is_ambiguous() const {
  std::set<NetworkId> networks;
  std::size_t ipv4_count = 0;
  for (const Allocation& one : allocations) {
    networks.insert(one.network_id);
    if (one.first.family == Family::ipv4) ++ipv4_count;
  }
  return networks.size() < allocations.size() || ipv4_count > 1;
}

const std::vector<const Network*>& TwinSearch::networks_of(const Network& network) {
  const auto [known, is_new] = networks_.try_emplace(network.id);
  if (is_new) known->second = find_networks(network);
  return known->second;
}

std::vector<const Network*> TwinSearch::find_networks(const Network& network) {
  const auto place = vlan_place_of(metadata_of(network));
  if (!place || network.status() == NetworkStatus::container) return {};
  const auto& linked = plan_.networks_in_order(Term::link(*place).in_vrf(network.vrf));
  const Family family = network.prefix.base.family == Family::ipv4 ? Family::ipv6 : Family::ipv4;
  std::vector<const Network*> found;
  for (auto it = linked.lower_bound(NetworkRank{{{family, 0}, 0}, VrfId()});
       it != linked.end() && (*it)->network.prefix.base.family == family; ++it) {
    ++steps_;
    if (found.size() == twin_candidates_max) return {};
    found.push_back(&(*it)->network);
  }
  if (found.empty()) return found;
  const Position own = position_of(plan_, network.vrf, network.prefix, steps_);
  const auto differ = [](LabelId one, LabelId other) { return one && other && one != other; };
  std::erase_if(found, [&](const Network* other) {
    if (other->vrf != network.vrf || other->status() == NetworkStatus::container ||
        vlan_place_of(metadata_of(*other)) != place)
      return true;
    const Position position = position_of(plan_, other->vrf, other->prefix, steps_);
    return differ(own.site, position.site) || differ(own.tenant, position.tenant);
  });
  if (found.size() > twin_networks_max) found.clear();
  return found;
}

std::vector<Allocation> TwinSearch::namesakes_of(const Allocation& host) {
  std::vector<Allocation> found;
  const NetworkState* const home = plan_.network(host.network_id);
  if (home == nullptr || host.hostname.empty() || host.first != host.last) return found;
  for (const Network* const network : networks_of(home->network))
    for (auto one = plan_.hostname_holder(network->id, host.hostname); one;
         one = plan_.hostname_holder(network->id, host.hostname, one.id(), one.id())) {
      ++steps_;
      if (one.first() == one.last()) found.push_back(one.unpacked());
    }
  return found;
}

std::vector<Allocation> TwinSearch::twins_of(const Allocation& host) {
  std::vector<Allocation> found = namesakes_of(host);
  std::erase_if(found, [&host](const Allocation& other) { return !are_twins(host, other); });
  return found;
}

WholeHost TwinSearch::whole_host(const Allocation& host) {
  std::map<Address, Allocation> members{{host.first, host}};
  std::map<Address, Allocation> others;
  const auto add_namesakes = [&](const Allocation& of) {
    for (const Allocation& one : namesakes_of(of))
      (are_twins(of, one) ? members : others).try_emplace(one.first, one);
  };
  add_namesakes(host);
  // More twins than networks are ambiguous, whatever twins they have.
  if (members.size() <= 1 + twin_networks_max)
    for (const auto& [address, twin] : std::map(members))
      if (twin.id != host.id) add_namesakes(twin);
  WholeHost whole;
  for (auto& [address, one] : others)
    if (!members.contains(address)) whole.strangers.push_back(std::move(one));
  for (auto& [address, one] : members) whole.allocations.push_back(std::move(one));
  return whole;
}

bool TwinSearch::may_have_twins(AllocationId id) {
  const PackedAllocation host = plan_.allocation(id);
  if (!host) return false;
  const Network& network = plan_.network(host.network_id())->network;
  return find_value(metadata_of(network), vlan_key) != nullptr && !host.hostname().empty() &&
         !networks_of(network).empty();
}

}  // namespace ipam
