// The site and the tenant that a network gets without naming them. The decisions and the API's
// prediction of a write share these rules. This code does no I/O.
#pragma once

#include <string>

#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

// Completes the metadata of a subnet that ipam cuts from a parent.
inline void inherit_site_and_tenant(const Metadata& parent, Metadata& metadata) {
  for (const std::string_view key : {site_key, tenant_key}) {
    if (const std::string* const value = find_value(parent, key)) metadata.emplace(key, *value);
    // An empty value asks not to copy the parent's.
    const auto given = metadata.find(std::string(key));
    if (given != metadata.end() && given->second.empty()) metadata.erase(given);
  }
}

// Copies the site of a VLAN to a network that names the VLAN by its id and has no site.
inline void inherit_site(const Vlan& vlan, bool is_grouped_by_site, Metadata& metadata) {
  if (const std::string* const site = find_value(vlan.metadata, site_key))
    metadata.emplace(site_key, *site);
  else if (is_grouped_by_site)
    metadata.emplace(site_key, vlan.group);
}

}  // namespace ipam
