// How a VLAN gets its name from a network from command version 4 on, and how an undo takes that
// name back (model/catalog/named_vlan.hpp). This code does no I/O.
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
// Returns the oldest network of the VLAN in these VRFs whose `vlan_name` is not empty and satisfies
// the predicate, or nullptr. REQUIRES: there is at least one VRF.
const Network* find_naming_network(AddressPlan& plan, const VlanPlace& place,
                                   std::span<const VrfId> vrfs,
                                   const std::function<bool(std::string_view)>& predicate);

// Gives each unnamed implicit VLAN the `vlan_name` of a network that the operation wrote, which
// makes the VLAN permanent. The caller must be an editor of all networks of that VLAN.
void name_vlans(Decision& decision);

// Returns true if this edit of a network corrects the name of its VLAN. A caller who may not edit
// VLANs directly can correct an inherited name by changing `vlan_name` in a network that has that
// name.
bool corrects_vlan_name(Decision& decision, const Network& before, const Network& after);
// Renames the VLAN, and updates its other networks that have the former name.
// REQUIRES: corrects_vlan_name() was true for the edit that has just written the network.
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
// Returns true if the reversal is about a VRF, or about a VLAN or a label that somebody has edited.
inline bool changes_vrf_or_catalog(const Reversal& reversal) {
  return reversal.id.kind == ObjectKind::vrf ||
         (reversal.id.kind >= ObjectKind::vlan && !is_naming(reversal));
}
// Deletes each VLAN that the undone write created by naming it, or gives an older VLAN its former
// name. A VLAN that has since been edited or is still needed stays, which is not a conflict.
// REQUIRES: the undo has already restored the networks.
void take_back_names(Decision& decision, const Undo& command, std::vector<UndoneObject>& report);

}  // namespace ipam
