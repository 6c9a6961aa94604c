// Warns if a command releases or moves hosts that a DHCP server's own file may declare. This is no
// part of a decision: only the node that responds to the client calls it, so it needs no version
// rule. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/state_machine.hpp"

namespace ipam {

// Returns whether dhcp.sync is off for the host, by its own setting or an inherited one.
bool is_unsynchronized(const StateMachine& state, const Allocation& host);

// `state` is the state before the command, because the command may also delete the network from
// which a host inherits dhcp.sync. The warnings apply only if the command then succeeds.
std::vector<std::string> release_warnings(const StateMachine& state, const CommandBody& body);

}  // namespace ipam
