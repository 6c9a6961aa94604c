#include "scan/targets.hpp"

#include <algorithm>
#include <utility>

namespace scan {
namespace {

// Returns the local address whose subnet contains `ip`, or null. If several match, it prefers a
// local address equal to `ip`, then the longest prefix, then an interface with a carrier.
const LocalAddress* subnet_of(Ipv4 ip, const std::vector<LocalAddress>& locals) {
  const LocalAddress* best = nullptr;
  for (const LocalAddress& local : locals) {
    if (local.ip == 0) continue;
    if (local.ip == ip) return &local;
    if ((local.ip & local.mask) != (ip & local.mask)) continue;
    if (best == nullptr ||
        std::pair(local.mask, local.has_carrier) > std::pair(best->mask, best->has_carrier))
      best = &local;
  }
  return best;
}

// Returns whether `ip` is the network or broadcast address of an interface's subnet. A scan can
// include such an address, because the scanned network can be larger than that subnet.
bool is_network_or_broadcast(Ipv4 ip, Ipv4 mask) {
  const Ipv4 host_bits = ~mask;
  return host_bits > 1 && ((ip & host_bits) == 0 || (ip & host_bits) == host_bits);
}

// Returns the LocalAddress with the IP address 0.0.0.0 for this interface, which is the source of
// ARP probes. Returns null if the interface does not use ARP.
const LocalAddress* arp_link(int interface_index, const std::vector<LocalAddress>& locals) {
  const auto found = std::ranges::find_if(locals, [interface_index](const LocalAddress& local) {
    return local.ip == 0 && local.interface_index == interface_index && local.mac;
  });
  return found != locals.end() ? &*found : nullptr;
}

void add_own(const LocalAddress& own, const std::vector<LocalAddress>& locals, bool can_send_arp,
             Targets& targets) {
  targets.own.push_back({own.ip, own.mac});
  const LocalAddress* const link = arp_link(own.interface_index, locals);
  if (can_send_arp && link != nullptr && link->has_carrier)
    targets.probed.push_back({own.ip, Method::arp, link});
}

// Adds `ip` to `targets` as probed or unreachable, depending on its route. This function handles
// the addresses outside the subnets of this machine's interfaces.
void add_by_route(Ipv4 ip, const Route& route, const std::vector<LocalAddress>& locals,
                  bool can_send_arp, Targets& targets) {
  using enum Unreachable::Cause;
  if (route.error != 0) return targets.unreachable.push_back({ip, no_route, route.error});
  const LocalAddress* const link = arp_link(route.interface_index, locals);
  if (link != nullptr && !link->has_carrier)
    return targets.unreachable.push_back({ip, no_carrier, 0, link});
  if (link == nullptr || !route.is_on_link) return targets.probed.push_back({ip, Method::echo});
  const bool has_address = std::ranges::any_of(locals, [link](const LocalAddress& local) {
    return local.ip != 0 && local.interface_index == link->interface_index;
  });
  if (can_send_arp)
    targets.probed.push_back({ip, Method::arp, link, has_address});
  else if (has_address)
    targets.probed.push_back({ip, Method::attached_echo, link});
  else
    targets.unreachable.push_back({ip, no_source_address, 0, link});
}

}  // namespace

Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool can_send_arp, const FindRoute& find_route) {
  std::vector<Ipv4> addresses;
  for (const Range& range : ranges)
    for (std::uint64_t ip = range.first; ip <= range.last; ++ip)
      addresses.push_back(static_cast<Ipv4>(ip));
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  Targets targets;
  for (const Ipv4 ip : addresses) {
    const LocalAddress* const local = subnet_of(ip, locals);
    if (local == nullptr)
      add_by_route(ip, find_route(ip), locals, can_send_arp, targets);
    else if (local->ip == ip)
      add_own(*local, locals, can_send_arp, targets);
    else if (is_network_or_broadcast(ip, local->mask))
      continue;
    else if (!local->mac)
      targets.probed.push_back({ip, Method::echo, nullptr});
    else if (!local->has_carrier)  // The kernel would discard the probe without an error.
      targets.unreachable.push_back({ip, Unreachable::Cause::no_carrier, 0, local});
    else
      targets.probed.push_back({ip, can_send_arp ? Method::arp : Method::attached_echo, local});
  }
  return targets;
}

}  // namespace scan
