// The fields that conditions can compare. Each is defined once for all kinds of objects, so a
// filter means the same in every list. Pure.
#pragma once

#include <array>
#include <string_view>

#include "api/filter/condition.hpp"

namespace api::object_fields {

// These are the values of `status` for an allocation, in the order of ipam::AllocationStatus.
inline constexpr std::array<std::string_view, 3> allocation_statuses = {"allocated", "released",
                                                                        "expired"};

Field id;  // It is the number in the id.
Field name;
Field description;
Field status;
Field tags;
Field hostname;
Field owner;
Field reason;
Field slug;
Field label_kind;
Field vlan_group;   // Only a VLAN has it.
Field is_implicit;  // It is the number 1 or 0.

// This is the object's own metadata entry with the key.
Field metadata;
// This is the same, except that an allocation or a reservation without the entry takes it from its
// network. For a VLAN, the keys `vlan` and `vlan_group` give its VID and its group.
Field inherited;

Field addresses;
Field family;      // It is the number 4 or 6.
Field network_id;  // It is the number in the id of the network or of the object's network.
Field vrf_id;      // It is the number in the id of that network's VRF.
Field vlan;        // It is the place of the VLAN, or of the VLAN that the network is linked to.
Field vid;         // It is the VID of that place.

// This is the status of an allocation's finding. If it is unseen or stale, it is also `silent`.
Field discovery;
inline constexpr std::array<std::string_view, 6> discovery_statuses = {
    "unseen", "stale", "silent", "mismatch", "conflict", "ok"};

// Returns true if the field reads Subject::network of an allocation or a reservation.
bool reads_network(Field* field);

}  // namespace api::object_fields
