// The parsers for files that show which hosts are on a network. `ipam observation import` uses them
// through sighting_reader.hpp, and `ipam import` through devices/seen_hosts.cpp. This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/sightings/sighting.hpp"

namespace transfer::sightings {

using TakeHost = std::function<void(std::uint64_t line, SeenHost host)>;

// All functions take decoded text. The parsers report errors and skipped entries to the findings.

// Recognizes the headings and entries of the common tools, which no other format has.
bool has_neighbor_signature(std::string_view text);
// Recognizes the tables of other vendors by their column names, which are aligned with spaces.
bool has_neighbor_columns(std::string_view text);
// Recognizes the tables above, and also any other text that has a line with an IP address and a MAC
// address.
bool is_neighbor_table(std::string_view text);
// Passes each entry to `take`. The computer's own address, which Windows prints above its table, is
// passed without a MAC address.
void parse_neighbors(std::string_view text, Findings& findings, const TakeHost& take);

bool is_nmap_xml(std::string_view text);
void parse_nmap(std::string_view text, Findings& findings, const TakeHost& take);

// The lease parsers pass to `take` the IPv4 leases that are active at findings.options().now, in
// address order.
bool is_kea_lease_file(std::string_view text);
void parse_kea_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dnsmasq_lease_file(std::string_view text);
void parse_dnsmasq_leases(std::string_view text, Findings& findings, const TakeHost& take);
bool is_dhcpd_lease_file(std::string_view text);
void parse_dhcpd_leases(std::string_view text, Findings& findings, const TakeHost& take);

}  // namespace transfer::sightings
