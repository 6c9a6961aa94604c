// The parsers for files that show which hosts are on a network. `ipam observation import` calls
// them through sighting_reader.hpp, and `ipam import` calls them through devices/seen_hosts.cpp.
// This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/sightings/sighting.hpp"

namespace transfer::sightings {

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
// Passes each entry to `take`. The computer's own address, which Windows prints above its table, is
// passed without a MAC address.
void parse_neighbors(std::string_view text, Findings& findings, const TakeHost& take);

bool is_nmap_xml(std::string_view text);
void parse_nmap(std::string_view text, Findings& findings, const TakeHost& take);

// The following functions detect and parse lease files. Each parser calls `take`, in address order,
// for the IPv4 leases that are active at findings.options().now.
bool is_kea_lease_file(std::string_view text);
void parse_kea_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dnsmasq_lease_file(std::string_view text);
void parse_dnsmasq_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dhcpd_lease_file(std::string_view text);
void parse_dhcpd_leases(std::string_view text, Findings& findings, const TakeHost& take);

}  // namespace transfer::sightings
