#include "transfer/devices/pfsense_skipped.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::devices {
namespace {

// Returns a fixed description of where the value is, for use in messages. Messages must not quote
// the file, because it contains passwords.
std::string_view firewall_place(const XmlValue& value) {
  constexpr auto places = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"wireguard", "WireGuard"},
      {"openvpn", "OpenVPN"},
      {"ipsec", "IPsec"},
      {"swanctl", "IPsec"},
      {"l2tp", "the L2TP server"},
      {"pppoes", "a PPPoE server"},
      {"prefixrange", "a prefix delegation"},
      {"nat", "a NAT rule"},
      {"filter", "a firewall rule"},
      {"aliases", "a firewall alias"},
      {"gateways", "a gateway"},
      {"dhcpd", "a DHCP setting"},
      {"dhcpdv6", "a DHCP setting"},
      {"kea", "a DHCP setting"},
  });
  for (const auto& [section, place] : places)
    if (value.is_in(section)) return place;
  return "a setting of the firewall";
}

// The excluded fields belong to pools and hosts, which have rows unless they are disabled.
bool names_dhcp_servers(const XmlValue& value) {
  const bool is_dhcp = value.is_in("dhcpd") || value.is_in("dhcpdv6") || value.is_in("kea") ||
                       value.is_in("Kea") || value.is_in("dhcp_options");
  return is_dhcp && !is_one_of(value.name(), {"from", "to", "pools", "subnet", "ipaddr", "ipaddrv6",
                                              "ip_address"});
}

}  // namespace

void FirewallValues::note(const XmlValue& value) {
  const std::string_view name = value.name();
  // Skip the fields whose addresses need no warning. For example, `username` only records the
  // address from which a rule was edited. `start_addr` and `end_addr` belong to a dnsmasq range,
  // which is either imported or only selects a network.
  if (is_secret_name(name) || value.is_in("rrddata") ||
      is_one_of(name, {"descr", "description", "detail", "username", "start_addr", "end_addr"}))
    return;
  const std::string_view place = firewall_place(value);
  if (const std::string range = range_in_use(value); !range.empty())
    inventory_.findings().note_dropped(value.line, place, range);
  else if (names_dhcp_servers(value))
    inventory_.add_servers(value.line, place, value.text);
  else
    inventory_.findings().note_skipped(value.line, place, value.text);
  if (is_one_of(name, {"address", "pool_address", "pool_address_v6", "remoteip", "from"}))
    start_ = ipam::parse_address(value.text) ? value.text : "";
}

std::string FirewallValues::range_in_use(const XmlValue& value) const {
  const std::string_view name = value.name();
  // Only the server side of WireGuard defines a tunnel network. The addresses of a peer are routes,
  // which can cover any network.
  const bool is_tunnel =
      value.is_in("wireguard") && !value.is_in("client") && !value.is_in("peers");
  if (is_one_of(name, {"tunnel_network", "tunnel_networkv6"}) ||
      (is_tunnel && name == "tunneladdress") || (value.is_in("swanctl") && name == "addrs") ||
      (value.is_in("openvpn") && is_one_of(name, {"server", "server_ipv6"})))
    return std::string(value.text);
  if (start_.empty()) return {};
  if ((is_tunnel && name == "mask") || is_one_of(name, {"pool_netbits", "pool_netbits_v6"}))
    return fmt::format("{}/{}", start_, value.text);
  if (value.is_in("prefixrange") && name == "to") return fmt::format("{}-{}", start_, value.text);
  if (!is_one_of(name, {"n_l2tp_units", "n_pppoe_units"})) return {};
  auto last = ipam::parse_address(start_);
  const auto count = base::parse_integer<std::uint16_t>(value.text);
  if (!last || !count || *count == 0 || last->family != ipam::Family::ipv4) return {};
  last->value = std::min<decltype(last->value)>(last->value + *count - 1, UINT32_MAX);
  return fmt::format("{}-{}", start_, to_string(*last));
}

}  // namespace transfer::devices
