// The handlers for sites, tenants, roles, VLAN groups, VLANs and tags. Each handler determines the
// type of object (its CatalogModel) from the request path. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace netbox {

// These are defined in catalog_reads.cpp.
api::Handler list_catalog, get_from_catalog, describe_catalog, list_available_vlans;
// These are defined in catalog_writes.cpp. They accept one object or an array.
api::Handler write_catalog, take_available_vlans;

}  // namespace netbox
