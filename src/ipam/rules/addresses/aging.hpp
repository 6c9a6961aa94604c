// Remembers the hosts that have left, and forgets old departures and observations. This code does
// no I/O.
#pragma once

#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Records the departure of a host, and marks its observations as those of a former holder. Call it
// before any of them is deleted.
void note_departure(Decision& decision, const Network& network, const Allocation& ended);

// Deletes the departures and the observations of unallocated addresses that are no longer recent.
// The first log entry of each day calls it, so it also covers networks that nobody reports on.
void forget_outdated(AddressPlan& plan, std::vector<Change>& changes);

}  // namespace ipam
