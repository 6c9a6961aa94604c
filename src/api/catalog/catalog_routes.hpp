// The handlers of the routes for VLANs and labels, and the responses to their writes. Pure.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// vlans.cpp
Body list_vlans(const Call& call);
Body create_vlan(const Call& call);
Body get_vlan(const Call& call);
Body update_vlan(const Call& call);
Body delete_vlan(const Call& call);

// vlan_groups.cpp
Body list_vlan_groups(const Call& call);

// labels.cpp
Body list_labels(const Call& call);
Body create_label(const Call& call);
Body get_label(const Call& call);
Body update_label(const Call& call);
Body delete_label(const Call& call);

// These return the VLAN or label with status 201 or 200. A deletion returns 204.
http::Response render_created_record(const ipam::Outcome& outcome);
http::Response render_changed_record(const ipam::Outcome& outcome);

}  // namespace api
