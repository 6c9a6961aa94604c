// Decides which VLANs an editor with a scoped grant may use and name. A VLAN has no prefix, so its
// site, its tenant and its networks determine who owns it. The functions whose names begin with
// `why_` return the reason for a refusal, or an empty string if there is none. This code does no
// I/O.
// REQUIRES: Decision::permissions is set for the functions that take a decision.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "ipam/rules/access/vlan_owner.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {

// A network and its position after an operation.
// REQUIRES: the network has a VLAN.
struct VlanMember {
  const Network& network;
  Position position;
};

// Checks that the network may join its VLAN. This function and the next must be called before
// the operation changes the address plan.
std::expected<void, std::string> check_joining(Decision& decision, const VlanMember& member);
// Checks that the member's `vlan_name` would become the name of its VLAN.
std::expected<void, std::string> check_vlan_naming(Decision& decision, const VlanMember& member);

// Returns true if the network's VLAN belongs to another site or tenant, and all of the caller's
// editor grants for the network have a scope.
bool has_foreign_vlan(Decision& decision, const Network& network);

}  // namespace ipam
