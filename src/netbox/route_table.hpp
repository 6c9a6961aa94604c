// The table of the NetBox-compatible API. Pure.
#pragma once

#include "api/router/matcher.hpp"

namespace netbox {

// The release of NetBox whose API this is. Terraform's provider warns about unknown releases.
inline constexpr const char* api_version = "4.6";
inline constexpr const char* netbox_version = "4.6.5";

// The patterns of these routes are below /api.
const api::RouteMatcher& netbox_routes();

}  // namespace netbox
