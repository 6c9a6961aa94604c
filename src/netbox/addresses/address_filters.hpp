// The filters of the lists of prefixes, aggregates, IP addresses, IP ranges and VRFs. This code
// does no I/O.
#pragma once

#include "api/filter/clue.hpp"
#include "netbox/core/filter_parameters.hpp"

namespace netbox {

enum class Listed : std::uint8_t { prefixes, aggregates, addresses, ranges, vrfs };

FilterTable filters_of(Listed listed);

// Extracts the value that filters compare for an IP address or for the start of an IP range. The
// value includes the prefix length that the API shows with the address.
api::Field first_address_field;

// Returns a clue to the addresses that match the lookups of `dns_name`, such as `dns_name__ic`.
api::Clue clue_of_dns_names(const api::Filter& filter);

}  // namespace netbox
