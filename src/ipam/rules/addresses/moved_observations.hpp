// Moves observations along with a network that moves to another VRF, because the network's hosts
// move too. Removing and adding the observations are separate steps, so that an undo can swap
// networks between two VRFs. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// The maximum number of observations that move with a network. The limit exists because each moved
// observation queues a change for state.db.
inline constexpr std::size_t observations_moved_max = 100'000;

// Returns an error if the network has too many observations to move.
Checked check_observations_movable(Decision& decision, const Network& network);
// Removes and returns the observations of the network and its subnets. Before command version 4, it
// removes nothing.
std::vector<Observation> take_observations(Decision& decision, const Network& network);
// Adds the observations to the VRF. If the VRF already has a record for an address, the more recent
// of the two records is kept.
void put_observations(Decision& decision, VrfId vrf, std::vector<Observation> observations);

}  // namespace ipam
