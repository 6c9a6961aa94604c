// The route table of the NetBox-compatible API. This code does no I/O.
#pragma once

#include "api/router/matcher.hpp"

namespace netbox {

// The NetBox release that this API reports. It must be a real release, because Terraform's provider
// warns about unknown releases.
inline constexpr const char* api_version = "4.6";
inline constexpr const char* netbox_version = "4.6.5";

// Returns the matcher for the routes. Their patterns are relative to /api.
const api::RouteMatcher& netbox_routes();

}  // namespace netbox
