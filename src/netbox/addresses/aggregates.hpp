// Serves NetBox's aggregates as a read-only view of the top-level container networks in the VRF
// `default`. An aggregate has the same id as its prefix. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

api::Handler get_aggregate;

}  // namespace netbox
