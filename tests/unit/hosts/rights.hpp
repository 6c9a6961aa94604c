// Computes a caller's permissions in each part of the address plan, by the rules of
// docs/reference/permissions.md. This code searches plain lists and is independent of the server's
// permission checks.
#pragma once

#include <string>
#include <vector>

#include "plan.hpp"

namespace hosts {

// The effective site and tenant of a prefix. A name is empty if no enclosing network has one.
struct Ownership {
  std::string site = {};
  std::string tenant = {};

  friend bool operator==(const Ownership&, const Ownership&) = default;
};
Ownership ownership_of(const Plan& plan, ipam::VrfId vrf, const ipam::Prefix& prefix);

// One source of a caller's permissions: either a grant, or the role and VRFs of the caller's token.
struct Right {
  ipam::Role role = ipam::Role::viewer;
  std::vector<ipam::VrfId> vrfs = {};
  std::optional<ipam::Prefix> within = {};
  Ownership owner = {};

  bool allocates() const { return role == ipam::Role::allocator || edits(); }
  bool edits() const { return role == ipam::Role::editor || role == ipam::Role::admin; }
  bool has_owner() const { return owner != Ownership(); }
  bool is_scoped() const { return within || has_owner(); }
  bool reads(ipam::VrfId vrf) const;
  bool reaches(const Plan& plan, ipam::VrfId vrf, const ipam::Prefix& prefix) const;
  bool reaches(const Plan& plan, const ipam::Network& network) const {
    return reaches(plan, network.vrf, network.prefix);
  }
};

// Returns the caller's rights. They are derived only from the caller's token and from the groups
// that the proxy sent.
std::vector<Right> rights_of(const api::Caller& caller, const Plan& plan);

// Returns true if the caller is a delegate. A delegate is a person, a token with groups, or a token
// with the allocator role.
bool is_delegate(const api::Caller& caller, const Plan& plan);

}  // namespace hosts
