// A VLAN that took its name from the `vlan_name` of a network. This code does no I/O.
//
// Such a VLAN is permanent, but it keeps Vlan::is_implicit until somebody renames it. The flag then
// means that the name belongs to one VRF and must not be shown in another. A separate field was
// rejected, because command version 3 has already stored these VLANs in this form.
#pragma once

#include "ipam/model/plan_object.hpp"

namespace ipam {

inline bool has_inherited_name(const Vlan& vlan) { return vlan.is_implicit && !vlan.name.empty(); }

// Returns false if the VLAN is deleted with its last network. The API calls such a VLAN implicit.
inline bool is_permanent(const Vlan& vlan) { return !vlan.is_implicit || !vlan.name.empty(); }
inline bool is_permanent(const Label& label) { return !label.is_implicit; }
bool is_permanent(const CatalogRecord auto&) { return true; }

// Returns true if the VLAN holds only what its networks have supplied.
inline bool is_unedited(const Vlan& vlan) {
  return vlan.is_implicit && vlan.status == VlanStatus::active && vlan.description.empty() &&
         vlan.tags.empty() && vlan.metadata.size() == (vlan.is_grouped_by_site() ? 1U : 0U);
}

// Returns true if an imported VLAN row replaces the existing VLAN instead of conflicting with it.
inline bool yields_to_row(const Vlan& vlan, bool row_has_inherited_name) {
  return !is_permanent(vlan) || (is_unedited(vlan) && !row_has_inherited_name);
}

}  // namespace ipam
