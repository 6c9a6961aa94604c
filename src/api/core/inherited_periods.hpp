// Gives a new network the quarantine period of its parent, unless the request states one. It runs
// only while command version 13 is active, because later versions have this rule in the decision.
// Imports and copies of a model have their own values. This code does no I/O.
#pragma once

#include "ipam/state_machine.hpp"

namespace api {

// Returns true if the command must pass through inherit_periods().
bool creates_networks(const ipam::CommandBody& body);

// Completes each CreateNetwork. Its parent may come from an earlier operation of the transaction.
void inherit_periods(ipam::CommandBody& body, const ipam::StateMachine& state);

}  // namespace api
