#include "scan/interfaces.hpp"

#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <netpacket/packet.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>
#include <memory>

namespace scan {
namespace {

// The value of IFF_LOWER_UP. Its header, <linux/if.h>, cannot be included together with <net/if.h>.
constexpr unsigned carrier_flag = 1U << 16;

bool has_family(const ifaddrs& entry, int family) {
  return entry.ifa_addr != nullptr && entry.ifa_addr->sa_family == family;
}

Address ip_in(const sockaddr* address) {
  if (address->sa_family == AF_INET6)
    return address_in(reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr);
  return address_in(reinterpret_cast<const sockaddr_in*>(address)->sin_addr);
}

// Returns a LocalAddress with only the interface's properties, such as its name and MAC address.
// The IP address is left unset.
LocalAddress link_of(const ifaddrs& entry) {
  LocalAddress link{.interface = entry.ifa_name,
                    .has_carrier = (entry.ifa_flags & carrier_flag) != 0};
  if (!has_family(entry, AF_PACKET)) return link;
  const auto* const hardware = reinterpret_cast<const sockaddr_ll*>(entry.ifa_addr);
  link.interface_index = hardware->sll_ifindex;
  Mac mac = {};
  std::copy_n(hardware->sll_addr, mac.size(), mac.begin());
  if (hardware->sll_hatype == ARPHRD_ETHER && (entry.ifa_flags & IFF_NOARP) == 0) link.mac = mac;
  return link;
}

}  // namespace

std::expected<std::vector<LocalAddress>, std::string> local_addresses(
    const std::string& interface) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0)
    return std::unexpected(
        fmt::format("cannot list the network interfaces: {}", std::strerror(errno)));
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  std::map<std::string, LocalAddress> links;
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    const bool is_link = entry->ifa_addr == nullptr || has_family(*entry, AF_PACKET);
    const bool is_wanted = interface.empty() || interface == entry->ifa_name;
    if (is_link && is_wanted && (entry->ifa_flags & IFF_UP) != 0)
      links.emplace(entry->ifa_name, link_of(*entry));
  }
  if (!interface.empty() && links.empty())
    return std::unexpected(fmt::format(
        "the interface '{}' does not exist or is down. List the interfaces with `ip link`",
        interface));
  std::vector<LocalAddress> locals;
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    const bool is_ip = has_family(*entry, AF_INET) || has_family(*entry, AF_INET6);
    if (!is_ip || entry->ifa_netmask == nullptr) continue;
    const std::string label = entry->ifa_name;  // An alias has a label such as eth0:1.
    const auto link = links.find(label.substr(0, label.find(':')));
    if (link == links.end()) continue;
    LocalAddress& local = locals.emplace_back(link->second);
    local.ip = ip_in(entry->ifa_addr);
    local.mask = ip_in(entry->ifa_netmask).value;
  }
  for (const auto& entry : links) locals.push_back(entry.second);
  return locals;
}

}  // namespace scan
