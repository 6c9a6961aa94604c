// Chooses the network that matches the `where` filter of a request for addresses or subnets. This
// code does no I/O.
#pragma once

#include <functional>
#include <vector>

#include "base/result.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the first matching network in which the caller has `role` and for which `has_room`
// returns true. Networks are ordered by family (IPv4 first), address, prefix length and VRF.
// `wanted` completes "has room for …" in the error message.
// REQUIRES: `room` includes every part of the command on which `has_room` depends.
base::Result<const NetworkState*, Error> select_network(
    Decision& decision, const NetworkSelector& selector, Role role, const WantedRoom& room,
    std::string_view wanted, const std::function<bool(const NetworkState&)>& has_room);

// Chooses the parent for a command with a filter. Subnets copy the values of their parent and thus
// match its filter, so the outermost matches come first. A nested match is a last resort, and only
// if it is not assigned to somebody else.
base::Result<const NetworkState*, Error> select_parent(
    Decision& decision, const CarveNetworks& command,
    const std::function<bool(const NetworkState&)>& has_room);

// Returns all matching networks in the caller's VRFs, whatever the caller's role in them is.
std::vector<const NetworkState*> selected_networks(Decision& decision,
                                                   const NetworkSelector& selector);

}  // namespace ipam
