// Reads the request fields that are stored as metadata keys: `vlan` of a network and `mac` of an
// allocation. Each read_ function records a validation error in `fields` if the value is invalid or
// contradicts `metadata`. This code does no I/O.
#pragma once

#include <optional>

#include "api/core/action.hpp"
#include "api/core/json.hpp"

namespace api {

// Reads the field `vlan`. If it is a VID, the VID is stored in `metadata` and the result is an
// empty id. If it is the id of a VLAN, that id is returned.
ipam::VlanId read_vlan_link(Fields& fields, ipam::Metadata& metadata);
// The overload for PATCH requests. A null value removes the link to the VLAN. Setting a VID also
// removes `vlan_name`, because that is the name of the previous VLAN.
ipam::VlanId read_vlan_link(Fields& fields, std::optional<ipam::MetadataPatch>& patch);
// Returns a Write that keeps `vlan_name` if the network already has the requested VID. This cancels
// the removal that read_vlan_link() added to the patch.
// REQUIRES: the command is an UpdateNetwork that was read from `fields`.
Write keeping_vlan_name(Fields& fields, Write write);

void read_mac(Fields& fields, ipam::Metadata& metadata);
void read_mac(Fields& fields, std::optional<ipam::MetadataPatch>& patch);
// Refuses `mac` for a new block of addresses, because only a single address can have a MAC address.
void refuse_mac_on_block(Fields& fields, const ipam::Allocate& command);
// Does the same for an existing block.
// REQUIRES: the command is an UpdateAllocation that was read from `fields`.
void refuse_mac_on_block(Fields& fields, Write& write);

}  // namespace api
