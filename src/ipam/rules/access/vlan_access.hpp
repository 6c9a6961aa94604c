// Which VLANs an editor with a scope may use and name. A VLAN has no position of its own, so its
// site, its tenant and its networks show whose it is. Each function returns the reason for a
// refusal, or an empty string. Pure. REQUIRES: Decision::permissions is set.
#pragma once

#include <string>
#include <string_view>

#include "ipam/rules/decision.hpp"

namespace ipam {

// A network and its position, as an operation leaves them. REQUIRES: the network has a VLAN.
struct VlanMember {
  const Network& network;
  Position position;
};

// These two look at the address plan before the operation.
std::string why_not_joinable(Decision& decision, const VlanMember& member);
// Explains why the member's `vlan_name` would not become the name of its VLAN.
std::string why_name_is_ignored(Decision& decision, const VlanMember& member);

// Returns true if the network's VLAN belongs to another site or tenant, and all of the caller's
// editor grants for the network have a scope.
bool has_foreign_vlan(Decision& decision, const Network& network);

}  // namespace ipam
