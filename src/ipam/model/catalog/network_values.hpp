// The metadata that a host or a range takes from its network unless it has its own. A stored copy
// of such a value would outlast a change of the network. This code does no I/O.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

// The role is missing, because a host's role adds to that of its network.
inline constexpr std::array network_value_keys = {site_key, tenant_key, vlan_key, vlan_group_key};

// Returns whether both have the same value for one of these keys. An empty value counts as none.
inline bool repeats_value(const Metadata& own, const Metadata& of_network, std::string_view key) {
  const std::string* const a = find_value(own, key);
  const std::string* const b = find_value(of_network, key);
  if (a == nullptr || b == nullptr || a->empty()) return false;
  return *a == *b || (key == vlan_key && parse_vid(*a) && parse_vid(*a) == parse_vid(*b));
}

}  // namespace ipam
