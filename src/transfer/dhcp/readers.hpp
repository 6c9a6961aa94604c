// Declares the import readers for hosts files and for the files of Unix DHCP servers. formats.cpp
// registers them. Subnets become networks, dynamic ranges become reservations, and hosts become
// allocations. This code does no I/O.
#pragma once

#include <memory>
#include <string_view>

#include "transfer/rows/format_reader.hpp"

namespace transfer::dhcp {

// Reads the format of hosts(5).
Match match_hosts(std::string_view head);
std::unique_ptr<FormatReader> make_hosts(std::string_view head);

// Reads the files of dnsmasq(8): the configuration, dhcp-hostsfile, dhcp-optsfile and the lease
// file.
Match match_dnsmasq(std::string_view head);
std::unique_ptr<FormatReader> make_dnsmasq(std::string_view head);

// Reads dhcpd.conf(5) and dhcpd.leases(5) of ISC DHCP, for IPv4 and IPv6.
Match match_dhcpd(std::string_view head);
std::unique_ptr<FormatReader> make_dhcpd(std::string_view head);

// Reads the configuration of kea-dhcp4 or kea-dhcp6, or their response to config-get.
Match match_kea(std::string_view head);
std::unique_ptr<FormatReader> make_kea(std::string_view head);

}  // namespace transfer::dhcp
