// Finds the site and the tenant that a VLAN belongs to, and the teams that may know of it. This
// code does no I/O.
#pragma once

#include <string>

#include "ipam/index/access/permissions.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace ipam {

// Returns the name of the site or tenant (depending on `kind`) of the VLAN at `place`. The VLAN
// need not exist yet. The VLAN's own metadata takes precedence over that of its VLAN group.
std::string vlan_owner_name(const Catalog& catalog, const VlanPlace& place, LabelKind kind);

// Returns whether a grant makes the caller an editor of some site.
bool edits_site(const Permissions& permissions);

// Returns whether no network uses the VLAN, and it belongs to a site of which the caller is an
// editor, but to no other tenant. A caller who is limited to VRFs sees such a VLAN too.
bool is_spare_vlan(const Catalog& catalog, const Permissions& permissions, const VlanPlace& place);

}  // namespace ipam
