// The route distinguisher, tenant and tags of a VRF. A VRF has no such fields, so an import appends
// them to its description, as in "Lab; rd 65000:1; tenant Acme; tag core". This code does no I/O.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/model.hpp"

namespace netbox {

// Returns the values that follow `key`, which is "rd", "tenant" or "tag".
inline std::vector<std::string> values_in_description(const ipam::Vrf& vrf, std::string_view key) {
  constexpr std::string_view separator = "; ";
  std::vector<std::string> values;
  for (std::string_view rest = vrf.description;;) {
    const std::size_t end = rest.find(separator);
    const std::string_view part = rest.substr(0, end);
    if (part.starts_with(key) && part.substr(key.size()).starts_with(' '))
      values.emplace_back(part.substr(key.size() + 1));
    if (end == std::string_view::npos) return values;
    rest.remove_prefix(end + separator.size());
  }
}

inline bool is_in_description(const ipam::Vrf& vrf, std::string_view key, std::string_view value) {
  return vrf.description.contains(value) &&
         std::ranges::contains(values_in_description(vrf, key), value);
}

}  // namespace netbox
