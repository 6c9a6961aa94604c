// The request fields that are views of metadata keys: `vlan` of a network and `mac` of an
// allocation. Each read_ function records a complaint in `fields` if the value is invalid or
// contradicts `metadata`. Pure.
#pragma once

#include <optional>

#include "api/core/action.hpp"
#include "api/core/json.hpp"

namespace api {

// A VID goes into the metadata. The id of a VLAN is returned, and otherwise no id.
ipam::VlanId read_vlan_link(Fields& fields, ipam::Metadata& metadata);
// The same for a PATCH, in which null removes the link. A VID removes `vlan_name`, which is the
// name of the previous VLAN.
ipam::VlanId read_vlan_link(Fields& fields, std::optional<ipam::MetadataPatch>& patch);
// Keeps `vlan_name` after all if the network already has the VID that the request names.
// REQUIRES: the command is an UpdateNetwork that was read from `fields`.
Write keeping_vlan_name(Fields& fields, Write write);

void read_mac(Fields& fields, ipam::Metadata& metadata);
void read_mac(Fields& fields, std::optional<ipam::MetadataPatch>& patch);
// Only a single address can have `mac`. The first function checks a new allocation, and the second
// an UpdateAllocation that was read from `fields`.
void refuse_mac_on_block(Fields& fields, const ipam::Allocate& command);
Write refusing_mac_on_block(Fields& fields, Write write);
// If the request sets `mac`, the response gets a Warning header when another allocation in the
// network has that address. It is not in the body, because a retry must get its first body.
Write warning_of_duplicate_mac(const Fields& fields, Write write);

}  // namespace api
