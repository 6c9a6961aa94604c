// The responses to the writes of VLANs and labels. Pure.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// These return the VLAN or label with status 201 or 200. A deletion returns 204.
http::Response render_created_record(const ipam::Outcome& outcome);
http::Response render_changed_record(const ipam::Outcome& outcome);

}  // namespace api
