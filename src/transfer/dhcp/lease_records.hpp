// Interprets single records of lease files, both for the address plan and for observations. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/inventory/items.hpp"
#include "transfer/rows/findings.hpp"

namespace transfer::dhcp {

// Applies one statement of a lease block of ISC DHCP. REQUIRES: the statement has words.
void read_lease_statement(const Statement& statement, Lease& lease, Findings& findings);

// REQUIRES: dnsmasq_lease_words() returned the words, and they are not empty.
Lease dnsmasq_lease(const std::vector<std::string_view>& words);

// Whether the columns `state` and `valid_lifetime` of Kea show that a lease was ended. The lease
// file has numbers for states, and a dump of the database has their names.
bool is_ended_kea_lease(std::string_view state, std::string_view lifetime);
bool is_declined_kea_lease(std::string_view state);
inline constexpr std::string_view kea_infinite_lifetime = "4294967295";

}  // namespace transfer::dhcp
