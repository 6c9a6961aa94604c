// Remembers the hosts that have left, and forgets old departures and observations. This code does
// no I/O.
#pragma once

#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Records the departure of a host, and marks its observations as those of a former holder. Call it
// before any of them is deleted.
void note_departure(Decision& decision, const Network& network, const Allocation& ended);

// Records the departure of a moved host, and marks its observations as those of a leaving device.
void note_move(Decision& decision, const Network& network, const Allocation& ended);

// Does the same for the clients at the addresses of `pool` that no longer lie in the pool `rest`,
// which may be nullptr.
void note_former_clients(Decision& decision, const Reservation& pool, const Reservation* rest);

// Call this for a reservation that was no pool before. A network's only pool keeps only as much of
// the peaks of deleted pools as its own addresses explain.
void note_new_pool(Decision& decision, const Reservation& pool);

// Call this after an edit. It records the departure of the devices whose MAC addresses were
// replaced, and removes them from the host's observations.
void note_replacement(Decision& decision, const Allocation& before, const Allocation& after);

// After an undo, the host may still be there, so none of its observations is a trace.
void note_remaining_host(Decision& decision, VrfId vrf, const Allocation& ended);

// Call this before a network moves to another VRF. The originals stay in case it moves back.
void copy_departures(Decision& decision, const Network& network, VrfId to);

// Deletes the vacated ranges that have ended, and the departures and the observations of
// unallocated addresses that are no longer recent. The first log entry of each day calls it, so it
// also covers networks that nobody reports on.
void forget_outdated(AddressPlan& plan, std::vector<Change>& changes);

}  // namespace ipam
