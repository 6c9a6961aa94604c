// Rules for VLANs with an inherited name, which is a name taken from the `vlan_name` of a network.
// This code does no I/O.
//
// Such a VLAN is permanent, but Vlan::is_implicit stays set until somebody renames it. In this case
// the flag means that the name belongs to one VRF and must not be shown in another VRF. There is no
// separate field for this, because command version 3 already stored these VLANs in this form.
#pragma once

#include "ipam/model/plan_object.hpp"

namespace ipam {

inline bool has_inherited_name(const Vlan& vlan) { return vlan.is_implicit && !vlan.name.empty(); }

// Returns whether the VLAN is kept after its last network is gone. The API reports a VLAN that is
// not permanent as implicit.
inline bool is_permanent(const Vlan& vlan) { return !vlan.is_implicit || !vlan.name.empty(); }
inline bool is_permanent(const Label& label) { return !label.is_implicit; }
bool is_permanent(const CatalogRecord auto&) { return true; }

// Returns true if all of the VLAN's data came from its networks, and no user has edited it.
inline bool is_unedited(const Vlan& vlan) {
  return vlan.is_implicit && vlan.status == VlanStatus::active && vlan.description.empty() &&
         vlan.tags.empty() && vlan.metadata.size() == (vlan.is_grouped_by_site() ? 1U : 0U);
}

// Returns true if an imported VLAN row replaces the existing VLAN instead of conflicting with it.
inline bool yields_to_row(const Vlan& vlan, bool row_has_inherited_name) {
  return !is_permanent(vlan) || (is_unedited(vlan) && !row_has_inherited_name);
}

}  // namespace ipam
