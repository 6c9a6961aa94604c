// The filters of the lists of sites, tenants, roles, VLAN groups, VLANs and tags. This code does no
// I/O.
#pragma once

#include "netbox/catalog/catalog_schema.hpp"
#include "netbox/core/filter_parameters.hpp"

namespace netbox {

FilterTable filters_of(const CatalogModel& model);

// Extracts a VLAN's group for filters, as NetBox clients see it. The value is empty if the VLAN is
// grouped by its site.
api::Field vlan_group_field;

}  // namespace netbox
