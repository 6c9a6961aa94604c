// NetBox's definitions of custom fields. Metadata needs no definition, so the list has the keys
// that are in use, and a lookup by name always finds a field. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

api::Handler list_custom_fields, get_custom_field;

}  // namespace netbox
