// Serves NetBox's custom field definitions. ipam stores custom fields as metadata, which needs no
// definitions. The list therefore shows the metadata keys that are in use, and a lookup by name
// always finds a field. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

api::Handler list_custom_fields, get_custom_field;

}  // namespace netbox
