// The filters of the lists of prefixes, aggregates, IP addresses, IP ranges and VRFs. Pure.
#pragma once

#include "netbox/core/filter_parameters.hpp"

namespace netbox {

enum class Listed : std::uint8_t { prefixes, aggregates, addresses, ranges, vrfs };

FilterTable filters_of(Listed listed);

// This field is an IP address or the start of an IP range, with the prefix length that it shows.
api::Field first_address_field;

}  // namespace netbox
