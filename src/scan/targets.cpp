#include "scan/targets.hpp"

#include <algorithm>
#include <utility>

namespace scan {
namespace {

// Returns the local address whose subnet contains `ip`, or null. If several match, it prefers a
// local address equal to `ip`, then the longest prefix, then an interface with a carrier.
const LocalAddress* subnet_of(const Address& ip, const std::vector<LocalAddress>& locals) {
  const LocalAddress* best = nullptr;
  for (const LocalAddress& local : locals) {
    if (!local.has_ip()) continue;
    if (local.ip == ip) return &local;
    if (!local.is_in_subnet(ip)) continue;
    if (best == nullptr ||
        std::pair(local.mask, local.has_carrier) > std::pair(best->mask, best->has_carrier))
      best = &local;
  }
  return best;
}

// Returns whether `ip` is the network or broadcast address of an interface's subnet. A scan can
// include such an address, because the scanned network can be larger than that subnet.
bool is_network_or_broadcast(const Address& ip, ipam::U128 mask) {
  const ipam::U128 host_bits = ~mask & 0xffff'ffffU;
  const ipam::U128 host = ip.value & host_bits;
  return !is_ipv6(ip) && host_bits > 1 && (host == 0 || host == host_bits);
}

// Returns the LocalAddress with the IP address 0.0.0.0 for this interface, which is the source of
// ARP probes. Returns null if the interface does not use ARP.
const LocalAddress* arp_link(int interface_index, const std::vector<LocalAddress>& locals) {
  const auto found = std::ranges::find_if(locals, [interface_index](const LocalAddress& local) {
    return !local.has_ip() && local.interface_index == interface_index && local.mac;
  });
  return found != locals.end() ? &*found : nullptr;
}

void add_own(const LocalAddress& own, const std::vector<LocalAddress>& locals, bool is_privileged,
             Targets& targets) {
  targets.own.push_back({own.ip, own.mac});
  const LocalAddress* const link = arp_link(own.interface_index, locals);
  if (is_privileged && link != nullptr && link->has_carrier)
    targets.probed.push_back({own.ip, Method::neighbor, link});
}

// Adds `ip` to `targets` as probed or unreachable, depending on its route. This function handles
// the addresses outside the subnets of this machine's interfaces.
void add_by_route(const Address& ip, const Route& route, const std::vector<LocalAddress>& locals,
                  bool is_privileged, Targets& targets) {
  using enum Unreachable::Cause;
  if (route.error != 0) return targets.unreachable.push_back({ip, no_route, route.error});
  const LocalAddress* const link = arp_link(route.interface_index, locals);
  if (link != nullptr && !link->has_carrier)
    return targets.unreachable.push_back({ip, no_carrier, 0, link});
  if (link == nullptr || !route.is_on_link) return targets.probed.push_back({ip, Method::echo});
  const bool has_address = std::ranges::any_of(locals, [&](const LocalAddress& local) {
    return local.has_ip() && local.ip.family == ip.family &&
           local.interface_index == link->interface_index;
  });
  // Unlike ARP, a neighbor solicitation needs a source address, which may be link-local.
  if (is_privileged && (has_address || !is_ipv6(ip)))
    targets.probed.push_back({ip, Method::neighbor, link, has_address && !is_ipv6(ip)});
  else if (has_address)
    targets.probed.push_back({ip, Method::attached_echo, link});
  else
    targets.unreachable.push_back({ip, no_source_address, 0, link});
}

}  // namespace

Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool is_privileged, const FindRoute& find_route) {
  std::vector<Address> addresses;
  for (const Range& range : ranges)
    for (ipam::U128 offset = 0; offset <= range.last.value - range.first.value; ++offset)
      addresses.push_back({range.first.family, range.first.value + offset});
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  Targets targets;
  for (const Address& ip : addresses) {
    const LocalAddress* const local = subnet_of(ip, locals);
    if (local == nullptr)
      add_by_route(ip, find_route(ip), locals, is_privileged, targets);
    else if (local->ip == ip)
      add_own(*local, locals, is_privileged, targets);
    else if (is_network_or_broadcast(ip, local->mask))
      continue;
    else if (!local->mac)
      targets.probed.push_back({ip, Method::echo, nullptr});
    else if (!local->has_carrier)  // The kernel would discard the probe without an error.
      targets.unreachable.push_back({ip, Unreachable::Cause::no_carrier, 0, local});
    else
      targets.probed.push_back(
          {ip, is_privileged ? Method::neighbor : Method::attached_echo, local});
  }
  return targets;
}

std::vector<Target> choose_groups(const std::vector<Network>& networks,
                                  const std::vector<LocalAddress>& locals) {
  std::vector<Target> groups;
  for (const LocalAddress& local : locals) {
    const auto overlaps = [&local](const Network& network) {
      return network.range.contains(local.ip) || local.is_in_subnet(network.range.first);
    };
    const auto is_same = [&local](const Target& group) {
      return group.source->interface_index == local.interface_index &&
             group.source->is_in_subnet(local.ip);
    };
    if (is_ipv6(local.ip) && local.mac && local.has_carrier &&
        std::ranges::any_of(networks, overlaps) && std::ranges::none_of(groups, is_same))
      groups.push_back({all_nodes, Method::group_echo, &local});
  }
  return groups;
}

}  // namespace scan
