// Warns when a write creates a label whose name differs from that of another label only in letter
// case, such as the site london beside London. This code does no I/O.
#pragma once

#include "api/core/action.hpp"
#include "api/core/json.hpp"

namespace api {

// Adds a Warning header to the response of a write of networks, a VLAN or a label.
Write warning_of_similar_label(Write write);

// Adds that Warning header only if the request sets a site, tenant, role or VLAN group in its
// metadata, so that other writes need no read barrier. An Answer is returned unchanged.
Body warning_of_similar_metadata(Fields& fields, Body body);

}  // namespace api
