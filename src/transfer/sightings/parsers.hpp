// The parsers for files that show which hosts are on a network. `ipam observation import` calls
// them through sighting_reader.hpp, and `ipam import` calls them through devices/seen_hosts.cpp.
// This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/sightings/sighting.hpp"

namespace transfer::sightings {

inline constexpr std::string_view unreadable_lease = "unreadable lease";  // See Ignored::kind.

using TakeHost = std::function<void(std::uint64_t line, SeenHost host)>;

// All functions take text that is already decoded to UTF-8. The parsers report errors and skipped
// entries to `findings`.

// Returns whether the text has headings or entries that only the common ARP and neighbor tools
// print.
bool has_neighbor_signature(std::string_view text);
// Returns whether the text has the space-aligned column names of a neighbor table. This detects the
// tables of other vendors.
bool has_neighbor_columns(std::string_view text);
// Returns whether the text can be read as a neighbor table. Besides the two cases above, this
// accepts any text that has a line with an IP address and a MAC address.
bool is_neighbor_table(std::string_view text);
// Returns whether a neighbor table comes from `ip neigh`, `arp` or a similar tool of an operating
// system, and not from a router's `show arp`.
bool is_table_of_one_machine(std::string_view text);
// Passes each entry to `take`. The computer's own address, which Windows prints above its table, is
// passed without a MAC address.
void parse_neighbors(std::string_view text, Findings& findings, const TakeHost& take);

// An SNMP column with the MAC addresses of a router's neighbors.
struct SnmpColumn {
  std::string_view oid;
  std::optional<ipam::Family> family;  // If this is unset, each index names its family.
};
inline constexpr std::array<SnmpColumn, 3> snmp_columns = {{
    {"1.3.6.1.2.1.4.35.1.4", std::nullopt},           // ipNetToPhysicalPhysAddress, RFC 4293
    {"1.3.6.1.2.1.4.22.1.2", ipam::Family::ipv4},     // ipNetToMediaPhysAddress, RFC 1213
    {"1.3.6.1.2.1.55.1.12.1.2", ipam::Family::ipv6},  // ipv6NetToMediaPhysAddress, RFC 2465
}};
bool is_snmp_walk(std::string_view text);
// Reads net-snmp's output for one router, and passes each distinct host to `take`, in address
// order. The text may have any bytes, because no message quotes it.
void parse_snmp_walk(std::string_view text, Findings& findings, const TakeHost& take);

bool is_nmap_xml(std::string_view text);
void parse_nmap(std::string_view text, Findings& findings, const TakeHost& take);

// The following functions detect and parse lease files. Each parser calls `take`, in address order,
// for the address leases that are active at findings.options().now. An unreadable record is skipped
// with a warning, and makes all hosts partial.
bool is_kea_lease_file(std::string_view text);
void parse_kea_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dnsmasq_lease_file(std::string_view text);
void parse_dnsmasq_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dhcpd_lease_file(std::string_view text);
void parse_dhcpd_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_windows_lease_file(std::string_view text);
void parse_windows_leases(std::string_view text, Findings& findings, const TakeHost& take);

}  // namespace transfer::sightings
