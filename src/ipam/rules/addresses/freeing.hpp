// Frees addresses that a host may have used. All such addresses are freed by these functions, which
// put them into quarantine or vacate them. taking.hpp is the counterpart for allocating. This code
// does no I/O.
#pragma once

#include <cstdint>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Why an allocation ends. Only a release can mean that the host is gone, so only a release deletes
// the host's recent observations. Only `undo_into_pool` starts no quarantine: it returns the
// addresses of an imported name to the DHCP server, which knows whether they are leased.
enum class Ending : std::uint8_t { release, expiry, undo, undo_into_pool, undo_of_move };

// Ends an active allocation, and records the change and its audit entry. `successor` is the new
// allocation of a host that moves.
void end_allocation(Decision& decision, AllocationId id, Ending ending,
                    AllocationId successor = {});

enum class PoolEntry : std::uint8_t { edit, undo };

// Gives up the addresses that have left a DHCP pool. Call it after removing or changing a
// reservation. `before` is the old reservation, and `after` is the new reservation or nullptr.
void leave_dhcp_pool(Decision& decision, const Reservation& before, const Reservation* after,
                     PoolExit exit);
// Hands the addresses that have entered a DHCP pool to the DHCP server. Call it after creating or
// changing a reservation. `before` is the old reservation or nullptr.
void enter_dhcp_pool(Decision& decision, const Reservation& reservation, const Reservation* before,
                     PoolEntry entry = PoolEntry::edit);

// Warns that the quarantine ends early, because no network contains its addresses any more.
void warn_of_lost_quarantine(Decision& decision, const Quarantine& quarantine);

}  // namespace ipam
