// The fields that conditions can compare. Each is defined once for all kinds of objects, so a
// filter means the same in every list. This code does no I/O.
#pragma once

#include <array>
#include <string_view>

#include "api/filter/condition.hpp"

namespace api::object_fields {

// These are the values of `status` for an allocation, in the order of ipam::AllocationStatus.
inline constexpr std::array<std::string_view, 3> allocation_statuses = {"allocated", "released",
                                                                        "expired"};

Field id;  // the numeric part of the id
Field full_id;
Field object_type;
Field name;
Field comments;
Field description;
Field status;
Field tags;
Field hostname;
Field owner;
Field reason;
Field slug;
Field label_kind;
Field vlan_group;   // Only VLANs have this field.
Field is_implicit;  // the number 1 or 0

// The value of a metadata key in the object itself.
Field metadata;
// Like `metadata`, but an allocation or a reservation that lacks the key inherits the value from
// its network. For a VLAN, the keys `vlan` and `vlan_group` give its VID and its group.
Field inherited;

Field gateway;
Field strategy;
Field used_percent;
Field free_count;
Field contents;       // hosts, subnets or link
Field capacity;       // A full network also matches `low`.
Field network_count;  // Only labels and VLANs have this field.
Field use_count;      // Only labels have this field.

inline constexpr double day_length_ms = 86'400'000;
Field allocated_at;
Field expires_at;
Field last_seen;  // the start of that day
Field observed_mac;
Field observed_hostname;

Field network_block;  // the addresses of the network itself, or of the object's network
Field addresses;
Field family;      // the number 4 or 6
Field network_id;  // the numeric id of the network itself, or of the object's network
Field vrf_id;      // the numeric id of that network's VRF
Field vlan;        // the group and VID of the VLAN itself, or of the network's VLAN
Field vid;         // the VID of that VLAN

// The discovery status of an allocation. The statuses `unseen` and `stale` also match the value
// `silent`.
Field discovery;
inline constexpr std::array<std::string_view, 6> discovery_statuses = {
    "unseen", "stale", "silent", "mismatch", "conflict", "ok"};

// Returns true if the field reads Subject::network of an allocation or a reservation.
bool reads_network(Field* field);
// Returns true if the field reads a figure or an observation, which have no history.
bool reads_present(Field* field);

}  // namespace api::object_fields
