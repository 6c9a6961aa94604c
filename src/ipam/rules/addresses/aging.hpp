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

// Gives the network's peaks back what they have lost, as far as the clients and hosts in the ranges
// that were `added` to `pool` explain it. If `replaces_pools` is true and the network has no other
// pool, nothing else remains of the peaks.
void note_returning_clients(Decision& decision, const Reservation& pool,
                            const std::vector<AddressRange>& added, bool replaces_pools);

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
