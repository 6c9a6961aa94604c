// Lists what differs between Kea's servers for DHCPv4 and DHCPv6. The export, the import and
// `ipam dhcp sync` share this table. This code does no I/O.
#pragma once

#include <cstdint>
#include <string_view>

#include "ipam/model/address.hpp"

namespace transfer::dhcp {

struct KeaFamily {
  ipam::Family family;
  std::string_view program;
  std::string_view server;   // The top-level key of its configuration.
  std::string_view subnets;  // The key of a list of subnets, which also begins their commands.
  std::string_view option_space;
  std::string_view default_socket;
  std::string_view lease_table;
  std::string_view metric_prefix;

  constexpr bool is_ipv6() const { return family == ipam::Family::ipv6; }
};

inline constexpr KeaFamily kea4{.family = ipam::Family::ipv4,
                                .program = "kea-dhcp4",
                                .server = "Dhcp4",
                                .subnets = "subnet4",
                                .option_space = "dhcp4",
                                .default_socket = "/run/kea/kea4-ctrl-socket",
                                .lease_table = "lease4",
                                .metric_prefix = "ipam_dhcp_"};
inline constexpr KeaFamily kea6{.family = ipam::Family::ipv6,
                                .program = "kea-dhcp6",
                                .server = "Dhcp6",
                                .subnets = "subnet6",
                                .option_space = "dhcp6",
                                .default_socket = "/run/kea/kea6-ctrl-socket",
                                .lease_table = "lease6",
                                .metric_prefix = "ipam_dhcp6_"};

constexpr const KeaFamily& kea_family(ipam::Family family) {
  return family == ipam::Family::ipv6 ? kea6 : kea4;
}

// Kea stores the ID of a subnet with each lease, so it depends only on the network address. The
// modulus is a prime above 2^31, so no two /64s of one /33 get the same ID.
constexpr std::uint64_t derived_subnet_id(const ipam::Prefix& subnet) {
  constexpr std::uint64_t modulus = 2'654'435'761;
  const ipam::U128 number = subnet.base.value;
  return static_cast<std::uint64_t>(
      subnet.base.family == ipam::Family::ipv6 ? 1 + (number % modulus) : number);
}

}  // namespace transfer::dhcp
