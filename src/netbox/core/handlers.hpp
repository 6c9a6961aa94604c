// Declares the handlers that the routes in route_table.cpp call. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

// These are defined in reads.cpp.
api::Handler get_prefix, get_address, get_vrf, list_available_ips, list_available_prefixes;
// These are defined in lists.cpp.
api::Handler list_prefixes, list_aggregates, list_addresses, list_ranges, list_vrfs;
// These are defined in writes.cpp. They accept one object or an array.
api::Handler create_prefixes, update_prefixes, delete_prefixes, take_available_prefixes;
api::Handler create_addresses, update_addresses, delete_addresses, take_available_ips;
// These are defined in vrf_writes.cpp.
api::Handler create_vrfs, update_vrfs, delete_vrfs;

// Returns the id in the path, or 0 if there is none. No object has the id 0.
inline std::uint64_t id_of(const api::Call& call) {
  return api::parse_whole_number(call.id).value_or(0);
}

}  // namespace netbox
