// Finds what a network shares or takes over unexpectedly, for write_warnings.cpp. This code does no
// I/O.
#pragma once

#include <functional>
#include <vector>

#include "ipam/state_machine.hpp"

namespace ipam {

// Returns a network that unusually shares this one's VLAN and that `is_wanted` accepts, or nullptr.
const Network* neighbor_in_vlan(const StateMachine& state, const Network& network,
                                const std::function<bool(const Network&)>& is_wanted);

// Returns the first reservations that a new network with this prefix would take from its parent.
// DHCP pools and gateways are left out, because they have warnings of their own.
std::vector<Reservation> reservations_under(const StateMachine& state, VrfId vrf,
                                            const Prefix& prefix);

}  // namespace ipam
