// Names a VLAN after the `vlan_name` of one of its networks, and reverts that name in an undo.
// These rules apply from command version 4 on (see model/catalog/named_vlan.hpp). This code does no
// I/O.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

class AddressPlan;
struct Decision;

// Returns the oldest network of the VLAN that satisfies the predicate, or nullptr.
const Network* find_network_of(AddressPlan& plan, const VlanPlace& place,
                               const std::function<bool(const Network&)>& predicate);
// Returns the oldest network that is in the VLAN at `place`, is in one of `vrfs`, and has a
// non-empty `vlan_name` that satisfies the predicate. Returns nullptr if there is none.
// REQUIRES: `vrfs` is not empty.
const Network* find_naming_network(AddressPlan& plan, const VlanPlace& place,
                                   std::span<const VrfId> vrfs,
                                   const std::function<bool(std::string_view)>& predicate);

// Names unnamed implicit VLANs after the `vlan_name` of the networks that the operation wrote. A
// VLAN that gets a name becomes permanent. A VLAN is named only if the command's caller is an
// editor of all of that VLAN's networks.
void name_vlans(Decision& decision);

// Returns true if this edit of a network also renames the network's VLAN. This lets a caller who
// may not edit VLANs correct an inherited name. The caller does so by changing `vlan_name` in a
// network whose `vlan_name` equals the VLAN's name.
bool corrects_vlan_name(Decision& decision, const Network& before, const Network& after);
// Renames the network's VLAN to the network's `vlan_name`. The VLAN's other networks are updated if
// they still have the former name.
// REQUIRES: the network was just edited, and corrects_vlan_name() returned true for that edit.
void correct_vlan_name(Decision& decision, const Network& network);

// These two functions link a network's metadata to the VLAN, without copying a VLAN name from
// another VRF. join_vlan() is for a network in `vrf` that joins the VLAN. stay_in_vlan() is for a
// network whose VLAN has been edited.
void join_vlan(const Decision& decision, VrfId vrf, const Vlan& vlan, Metadata& metadata);
void stay_in_vlan(const Decision& decision, const Vlan& vlan, Metadata& metadata);

// Applies a VLAN row of an import. `is_name_inherited` is true if the export marked the row's name
// as coming from a network.
Outcome import_vlan(Decision& decision, const CreateVlan& row, bool is_name_inherited);

// Returns true if the reversal undoes what name_vlans() or correct_vlan_name() did. In such a
// reversal, `later` holds the complete VLAN.
bool is_naming(const Reversal& reversal);
// Returns true if the reversal changes a VRF, a VLAN or a label. A reversal for which is_naming()
// is true does not count.
inline bool changes_vrf_or_catalog(const Reversal& reversal) {
  return reversal.id.kind == ObjectKind::vrf ||
         (reversal.id.kind >= ObjectKind::vlan && !is_naming(reversal));
}
// Reverts the VLAN names that the undone write set through `vlan_name`. A VLAN that the write
// created is deleted, and an older VLAN gets its former name back. A VLAN that has since been
// edited or is still needed is left unchanged, and this is not reported as a conflict.
// REQUIRES: the undo has already restored the networks.
void take_back_names(Decision& decision, const Undo& command, std::vector<UndoneObject>& report);

}  // namespace ipam
