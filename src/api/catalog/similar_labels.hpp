// Warns when a write creates a label whose name differs from that of another label only in letter
// case, such as the site london beside London. Pure.
#pragma once

#include "api/core/action.hpp"
#include "api/core/json.hpp"

namespace api {

// Adds a Warning header to the response of a write of networks, a VLAN or a label.
Write warning_of_similar_label(Write write);

// Does the same only if the request sets a site, tenant, role or VLAN group in its metadata. Other
// writes thus need no read barrier. An Answer is returned unchanged.
Body warning_of_similar_metadata(Fields& fields, Body body);

}  // namespace api
