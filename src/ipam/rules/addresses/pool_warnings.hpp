// Warns if a change of a DHCP pool may give one address to two hosts, or if a pool runs out. This
// code does no I/O.
#pragma once

#include "ipam/rules/decision.hpp"

namespace ipam {

// Warns of recently seen hosts without an allocation whose addresses the pool has gained. `before`
// is the reservation before the change, or nullptr.
void warn_of_hosts_in_pool(Decision& decision, const Reservation& pool, const Reservation* before);
// Does the same for the pools within `moved`, which has arrived in another VRF. Call it before the
// network's own observations arrive.
void warn_of_hosts_in_pools(Decision& decision, const Network& moved);

// Writes `pool_low` for each network whose pools the command has made low. It runs after the
// command, so that replacing a low pool does not begin another episode.
void audit_low_pools(Decision& decision);

}  // namespace ipam
