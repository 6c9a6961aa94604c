// Decides which fields of an existing object an import must keep. The rule concerns values that the
// importer derived, and that the row did not state directly (RowHints::derived). The state machine
// applies this rule. The API also applies it, for dry runs and for imports in command version 3.
// This code does no I/O.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/imports/row_hints.hpp"

namespace ipam {

// A list of field names, spelled as in RowTerms.
using FieldNames = std::vector<std::string>;

inline bool has_field(const FieldNames& names, std::string_view name) {
  return std::ranges::contains(names, name);
}

// Derived tags are added to the existing ones, as far as the limit allows.
inline std::vector<std::string> with_added_tags(std::vector<std::string> held,
                                                const std::vector<std::string>& added) {
  for (const std::string& tag : added)
    if (held.size() < tags_max && !std::ranges::contains(held, tag)) held.push_back(tag);
  return held;
}

inline FieldNames kept_fields(const Network& held, FieldNames derived) {
  if (held.description.empty()) std::erase(derived, "description");
  return derived;
}

inline FieldNames kept_fields(const Reservation& held, FieldNames derived) {
  if (held.reason.empty()) std::erase(derived, "reason");
  return derived;
}

// Returns the fields of the existing allocation `held` that the row must not replace. Normally, a
// derived value only fills an empty field. The exception is a row with a derived expiry time, which
// is a DHCP lease. Such a row replaces the values of an earlier lease. `held` counts as an earlier
// lease if it expires, unless the row has a MAC address and `held` has none.
inline FieldNames kept_fields(const Allocation& held, const Metadata& of_row, FieldNames derived) {
  const bool has_mac = find_value(metadata_of(held), mac_key) != nullptr;
  if (held.expires_at) {
    const bool is_lease = std::erase(derived, "expires_at") > 0;
    if (is_lease && (has_mac || find_value(of_row, mac_key) == nullptr))
      std::erase_if(derived, [](const std::string& name) { return name != "description"; });
  }
  if (held.hostname.empty()) std::erase(derived, "hostname");
  if (held.description.empty()) std::erase(derived, "description");
  if (!held.extras || held.extras->name.empty()) std::erase(derived, "name");
  if (!has_mac) std::erase(derived, "metadata.mac");
  return derived;
}

}  // namespace ipam
