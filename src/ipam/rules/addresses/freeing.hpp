// Addresses that a host may have used become free only through this file, which first puts them
// into the network's quarantine. taking.hpp is the counterpart for allocating. This code does no
// I/O.
#pragma once

#include <cstdint>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Why an allocation ends. Only a release means that the host is gone, so only a release deletes the
// host's observations.
enum class Ending : std::uint8_t { release, expiry, undo };

// Ends an active allocation, and records the change and its audit entry.
void end_allocation(Decision& decision, AllocationId id, Ending ending);

// Call this after removing or changing a reservation. If `before` was a DHCP pool, its addresses go
// into quarantine, except those that `after` still has in a pool. `after` may be nullptr.
void leave_dhcp_pool(Decision& decision, const Reservation& before, const Reservation* after);
// Call this after creating or changing a reservation. If the reservation is a DHCP pool, this ends
// the quarantine of its addresses that had left a pool, because the DHCP server knows which of them
// are leased.
void enter_dhcp_pool(Decision& decision, const Reservation& reservation);

}  // namespace ipam
