// Reads the identifier and the addresses of a host in Kea's notation, for both families. This code
// does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"

namespace syncer::dhcp {

struct KeaHost {
  // A MAC address, or in IPv6 a DUID. Both members are empty for a host with any other identifier,
  // which only the base file can have.
  struct Identifier {
    std::string type = {};  // Kea's key, which is "hw-address" or "duid".
    std::string value = {};

    friend auto operator<=>(const Identifier&, const Identifier&) = default;
  };
  Identifier identifier = {};
  std::vector<std::string> addresses = {};

  std::string first_address() const { return addresses.empty() ? "" : addresses.front(); }
};

// Takes the values of "hw-address", "duid" and "ip-address" or "ip-addresses", and normalizes them.
KeaHost kea_host_of(ipam::Family family, std::string_view mac, std::string_view duid,
                    const std::vector<std::string_view>& addresses);
KeaHost kea_host_of(ipam::Family family, const boost::json::value& host);

}  // namespace syncer::dhcp
