// Adds "interface" to the DHCPv6 subnets on Kea's own links. A client there sends from its
// link-local address, so Kea cannot choose a subnet without that member. This code does no I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

// Maps the name of each interface of this machine to its IPv6 addresses.
using Interfaces = std::map<std::string, std::vector<ipam::Address>>;

// Returns warnings. A subnet keeps its interface of the `present` file while that interface exists,
// so a lost link causes no reload. REQUIRES: `wanted` is as SubnetTexts::of() needs it.
std::vector<std::string> add_interfaces(std::string& wanted, std::string_view present,
                                        const Interfaces& interfaces, const KeaSettings& settings);

}  // namespace syncer::dhcp
