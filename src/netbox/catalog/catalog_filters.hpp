// The filters of the lists of sites, tenants, roles, VLAN groups, VLANs and tags. Pure.
#pragma once

#include "netbox/catalog/catalog_schema.hpp"
#include "netbox/core/filter_parameters.hpp"

namespace netbox {

FilterTable filters_of(const CatalogModel& model);

// This is the VLAN group of a VLAN as clients see it, which is empty if its site groups it.
api::Field vlan_group_field;

}  // namespace netbox
