// How a VLAN gets its name from a network from command version 4 on, and how an undo takes that
// name back (model/catalog/named_vlan.hpp). Pure.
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

// Gives each implicit VLAN without a name the `vlan_name` of a network that the operation wrote,
// which makes the VLAN permanent. Only an editor of all of its networks can name a VLAN.
void name_vlans(Decision& decision);

// A team cannot edit a VLAN, so it corrects an inherited name by changing the `vlan_name` of a
// network that has that name. Returns true if this edit of a network is such a correction.
bool corrects_vlan_name(Decision& decision, const Network& before, const Network& after);
// Renames the VLAN, and updates its other networks that have the former name.
// REQUIRES: corrects_vlan_name() was true for the edit that has just written the network.
void correct_vlan_name(Decision& decision, const Network& network);

// These two change the metadata of a network, and never copy a name from another VRF into it.
// The first is for a network in `vrf` that joins the VLAN, and the second for one whose VLAN has
// changed.
void join_vlan(const Decision& decision, VrfId vrf, const Vlan& vlan, Metadata& metadata);
void stay_in_vlan(const Decision& decision, const Vlan& vlan, Metadata& metadata);

// Decides a VLAN row of an import. An export marks the rows whose name came from a network.
Outcome import_vlan(Decision& decision, const CreateVlan& row, bool is_name_inherited);

// Returns true if the reversal undoes what name_vlans() or correct_vlan_name() did. Its
// `later` is the complete VLAN.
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
