#include "scan/targets.hpp"

#include <algorithm>
#include <utility>

namespace scan {
namespace {

// Prefers the address itself, then the longest prefix, then an interface with a carrier.
const LocalAddress* subnet_of(Ipv4 ip, const std::vector<LocalAddress>& locals) {
  const LocalAddress* best = nullptr;
  for (const LocalAddress& local : locals) {
    if (local.ip == ip) return &local;
    if ((local.ip & local.mask) != (ip & local.mask)) continue;
    if (best == nullptr ||
        std::pair(local.mask, local.has_carrier) > std::pair(best->mask, best->has_carrier))
      best = &local;
  }
  return best;
}

// A network of the address plan can be larger than the subnet of the interface.
bool is_network_or_broadcast(Ipv4 ip, Ipv4 mask) {
  const Ipv4 host_bits = ~mask;
  return host_bits > 1 && ((ip & host_bits) == 0 || (ip & host_bits) == host_bits);
}

}  // namespace

Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool can_send_arp) {
  std::vector<Ipv4> addresses;
  for (const Range& range : ranges)
    for (std::uint64_t ip = range.first; ip <= range.last; ++ip)
      addresses.push_back(static_cast<Ipv4>(ip));
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  Targets targets;
  for (const Ipv4 ip : addresses) {
    const LocalAddress* const local = subnet_of(ip, locals);
    if (local != nullptr && local->ip == ip)
      targets.own.push_back({ip, local->mac});
    else if (local != nullptr && is_network_or_broadcast(ip, local->mask))
      continue;
    else if (local == nullptr || !local->mac)
      targets.probed.push_back({ip, Method::echo, nullptr});
    else
      targets.probed.push_back({ip, can_send_arp ? Method::arp : Method::attached_echo, local});
  }
  return targets;
}

}  // namespace scan
