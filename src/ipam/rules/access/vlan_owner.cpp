#include "ipam/rules/access/vlan_owner.hpp"

#include <algorithm>

namespace ipam {
namespace {

bool is_editor_of_site(const Grant* grant) { return grant->site && grant->role == Role::editor; }

}  // namespace

std::string vlan_owner_name(const Catalog& catalog, const VlanPlace& place, LabelKind kind) {
  if (const Vlan* const vlan = catalog.vlan(place))
    if (const std::string* const own = find_value(vlan->metadata, to_string(kind))) return *own;
  if (place.group.empty()) return {};
  if (kind == LabelKind::site && catalog.labels().find_name(kind, place.group)) return place.group;
  const auto group = catalog.labels().find_name(LabelKind::vlan_group, place.group);
  const std::string* const name = group ? find_value(group->metadata, to_string(kind)) : nullptr;
  return name != nullptr ? *name : std::string();
}

bool edits_site(const Permissions& permissions) {
  return std::ranges::any_of(permissions.grants(), is_editor_of_site);
}

bool is_spare_vlan(const Catalog& catalog, const Permissions& permissions, const VlanPlace& place) {
  if (catalog.network_count(Term::link(place), {}) > 0) return false;
  const auto is_owner = [&](LabelKind kind, LabelId id) {
    const auto label = catalog.labels().find(id);
    return vlan_owner_name(catalog, place, kind) == (label ? label->name : "");
  };
  return std::ranges::any_of(permissions.grants(), [&](const Grant* grant) {
    return is_editor_of_site(grant) && is_owner(LabelKind::site, grant->site) &&
           (is_owner(LabelKind::tenant, {}) || is_owner(LabelKind::tenant, grant->tenant));
  });
}

}  // namespace ipam
