// Handlers for NetBox's IP ranges, which ipam stores as reservations. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

// These are defined in ranges.cpp.
api::Handler get_range, create_ranges, update_ranges, delete_ranges;
// These handle the route `available-ips`, and are defined in range_addresses.cpp.
api::Handler list_range_ips, take_range_ips;

// Returns nullptr if the range does not exist or the caller may not see it.
const ipam::Reservation* find_range(const ipam::StateMachine& state, const api::Caller& caller,
                                    std::uint64_t id);

}  // namespace netbox
