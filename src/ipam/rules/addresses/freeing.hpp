// Addresses that a host may have used become free only through this file, which first puts them
// into the network's quarantine. taking.hpp is the counterpart for allocating. Pure.
#pragma once

#include <cstdint>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Only a release says that the host is gone, so only a release deletes its observations.
enum class Ending : std::uint8_t { release, expiry, undo };

// Ends an active allocation, and reports and audits that.
void end_allocation(Decision& decision, AllocationId id, Ending ending);

// Must follow the removal or change of a reservation. If `before` was a DHCP pool, its addresses go
// into quarantine unless `after`, which may be nullptr, is a pool that has them.
void leave_dhcp_pool(Decision& decision, const Reservation& before, const Reservation* after);
// Must follow the creation or change of a reservation. A DHCP pool ends the quarantines of
// addresses that left a pool, because the DHCP server knows which of them are leased.
void enter_dhcp_pool(Decision& decision, const Reservation& reservation);

}  // namespace ipam
