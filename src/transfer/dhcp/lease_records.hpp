// Interprets single records of lease files, for imports of both allocations and observations. This
// code does no I/O.
#pragma once

#include <string_view>
#include <vector>

#include "transfer/dhcp/dhcpd_lexer.hpp"
#include "transfer/inventory/items.hpp"
#include "transfer/rows/findings.hpp"

namespace transfer::dhcp {

// Updates `lease` from one statement inside a lease block of dhcpd.leases.
// REQUIRES: the statement has at least one word.
void read_lease_statement(const Statement& statement, Lease& lease, Findings& findings);

// Converts the words of a line in dnsmasq's lease file. REQUIRES: `words` is a non-empty result of
// dnsmasq_lease_words().
Lease dnsmasq_lease(const std::vector<std::string_view>& words);

// Returns whether a Kea lease has ended, according to its columns `state` and `valid_lifetime`.
// `state` is a number in Kea's lease file, and a name in a database dump.
bool is_ended_kea_lease(std::string_view state, std::string_view lifetime);
bool is_declined_kea_lease(std::string_view state);
inline constexpr std::string_view kea_infinite_lifetime = "4294967295";

}  // namespace transfer::dhcp
