// Chooses the network that matches the `where` filter of a request for addresses or subnets. This
// code does no I/O.
#pragma once

#include <expected>
#include <functional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// A LAN is no container, and has its own gateway, VLAN or DHCP pool.
bool is_lan(const NetworkState& state);

bool is_selected(const NetworkSelector& selector, const Network& network, CommandVersion version);

// Returns the first matching network in which the caller has `role` and for which `has_room`
// returns true. Networks are ordered by family (IPv4 first), address, prefix length and VRF.
// `wanted` completes "has room for …" in the error message.
// REQUIRES: `room` includes every part of the command on which `has_room` depends.
std::expected<const NetworkState*, Error> select_network(
    Decision& decision, const NetworkSelector& selector, Role role, const WantedRoom& room,
    std::string_view wanted, const std::function<bool(const NetworkState&)>& has_room);

// Chooses the parent for a command with a filter. Subnets copy the values of their parent and thus
// match its filter, so the outermost matches come first. Nested matches follow, unless they are
// assigned to somebody else, and then networks that may be LANs. A network in use is spared.
std::expected<const NetworkState*, Error> select_parent(
    Decision& decision, const CarveNetworks& command,
    const std::function<bool(const NetworkState&)>& has_room);

// Returns whether `accepts` returns true for a matching network in which the caller has `role`.
bool has_match(Decision& decision, const NetworkSelector& selector, Role role,
               const std::function<bool(const NetworkState&)>& accepts);

// Returns all matching networks in the caller's VRFs, whatever the caller's role in them is.
std::vector<const NetworkState*> selected_networks(Decision& decision,
                                                   const NetworkSelector& selector);

}  // namespace ipam
