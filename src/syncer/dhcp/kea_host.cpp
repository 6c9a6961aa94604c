#include "syncer/dhcp/kea_host.hpp"

#include "client/json.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

KeaHost kea_host_of(ipam::Family family, std::string_view mac, std::string_view duid,
                    const std::vector<std::string_view>& addresses) {
  KeaHost host;
  if (auto parsed = ipam::parse_mac(mac.substr(mac.starts_with("0x") ? 2 : 0)))
    host.identifier = {"hw-address", *std::move(parsed)};
  else if (auto other = family == ipam::Family::ipv6 ? ipam::parse_duid(duid) : std::nullopt)
    host.identifier = {"duid", *std::move(other)};
  for (const std::string_view text : addresses) {
    if (text.empty() || text == "0.0.0.0") continue;  // Kea prints this for a missing address.
    const auto address = family == ipam::Family::ipv6 ? ipam::parse_address(text) : std::nullopt;
    host.addresses.push_back(address ? ipam::to_string(*address) : std::string(text));
  }
  return host;
}

KeaHost kea_host_of(ipam::Family family, const boost::json::value& host) {
  std::vector<std::string_view> addresses{string_at(host, "ip-address")};
  for (const auto& address : list_at(host, "ip-addresses"))
    addresses.push_back(client::view_of(address));
  return kea_host_of(family, string_at(host, "hw-address"), string_at(host, "duid"), addresses);
}

}  // namespace syncer::dhcp
