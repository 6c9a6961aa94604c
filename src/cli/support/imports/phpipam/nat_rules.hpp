// Turns phpIPAM's NAT rules into the NAT entries of inside hosts. This code does no I/O.
#pragma once

#include <boost/json/array.hpp>
#include <cstdint>
#include <map>
#include <set>

#include "transfer/rows/findings.hpp"
#include "transfer/rows/row.hpp"

namespace cli::phpipam {

// Returns the IDs of the addresses that rules with one address on each side name.
std::set<std::uint64_t> addresses_in_rules(const boost::json::array& rules);

// `hosts` has the rows of those addresses. Each rule that cannot be converted counts as ignored.
void convert_nat_rules(const boost::json::array& rules,
                       std::map<std::uint64_t, transfer::Row>& hosts, transfer::Findings& findings);

}  // namespace cli::phpipam
