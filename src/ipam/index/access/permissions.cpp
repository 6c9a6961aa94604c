#include "ipam/index/access/permissions.hpp"

#include <algorithm>
#include <functional>

#include "ipam/index/address_plan.hpp"

namespace ipam {
namespace {

// A placeholder id for a site or tenant whose label does not exist yet, which can happen in the
// middle of an operation. The placeholder differs from the id 0, which means that there is no site
// or tenant.
constexpr LabelId label_without_record{UINT64_MAX};

LabelId label_named(const AddressPlan& plan, LabelKind kind, const std::string* name) {
  if (name == nullptr) return {};
  const auto label = plan.catalog().labels().find_name(kind, *name);
  return label ? label->id : label_without_record;
}

}  // namespace

Position position_of(const AddressPlan& plan, VrfId vrf, const Prefix& prefix,
                     std::uint64_t& steps) {
  const std::string* site = nullptr;
  const std::string* tenant = nullptr;
  const auto inherit = [](const std::string*& name, const Network& network, std::string_view key) {
    const std::string* const own = find_value(metadata_of(network), key);
    if (own != nullptr && !own->empty()) name = own;
  };
  if (const VrfState* const state = plan.vrf(vrf))
    state->tree.for_each_containing(prefix, [&](const NetworkState& around) {
      ++steps;
      inherit(site, around.network, site_key);
      inherit(tenant, around.network, tenant_key);
    });
  return {vrf, prefix, label_named(plan, LabelKind::site, site),
          label_named(plan, LabelKind::tenant, tenant)};
}

Permissions::Permissions(const AddressPlan& plan, const Token* token,
                         std::span<const std::string> groups)
    : token_(token), person_groups_(groups) {
  groups_.reserve(groups.size() + (token != nullptr ? token->groups.size() : 0));
  for (const std::string& name : groups) add_group(plan.grants(), name);
  if (token != nullptr)
    for (const std::string& name : token->groups) add_group(plan.grants(), name);
  const bool has_owner = token != nullptr && token->owner;
  if (has_owner) add_group(plan.grants(), std::string(everybody_group));
  if (is_read_only()) {
    GrantSummary reading;
    reading.readable = std::move(summary_.readable);
    summary_ = std::move(reading);
  }
  // Remove the ids of deleted VRFs, which remain in a grant after the VRF is gone. Such ids are
  // never reused.
  std::erase_if(summary_.readable.ids, [&](VrfId id) { return plan.vrf(id) == nullptr; });
  if (token != nullptr && !has_owner)
    summary_.add(own_.emplace(Grant{.role = token->role, .vrfs = token->vrfs}));
}

void Permissions::add_group(const GrantTable& table, const std::string& name) {
  const GroupGrants* const group = table.of_group(name);
  if (group == nullptr) return;
  groups_.push_back(group);
  summary_.add(group->summary());
}

Role Permissions::common_role() const {
  if (summary_.highest == Role::admin) return Role::admin;
  if (own_ && own_->role == Role::backup) return Role::backup;
  if (summary_.editable.contains(summary_.readable)) return Role::editor;
  return summary_.allocatable.contains(summary_.readable) ? Role::allocator : Role::viewer;
}

bool Permissions::any(const Position& position, Role role, const GroupGrants::Visit& accepts,
                      std::uint64_t& steps) const {
  const auto allows = [&](const Grant& grant) {
    ++steps;
    return includes(grant.role, role) && covers(grant, position) && (!accepts || accepts(grant));
  };
  if (role != Role::viewer && is_read_only()) return false;
  if (own_ && allows(*own_)) return true;
  const GroupGrants::Visit visit = std::cref(allows);
  return std::ranges::any_of(groups_, [&](const GroupGrants* group) {
    return includes(group->summary().highest, role) && group->any_near(position, visit);
  });
}

Role Permissions::role_at(const Position& position) const {
  std::uint64_t steps = 0;
  for (const Role role : {Role::admin, Role::editor, Role::allocator})
    if (any(position, role, {}, steps)) return role;
  return Role::viewer;
}

std::vector<const Grant*> Permissions::grants() const {
  std::vector<const Grant*> found;
  for (const GroupGrants* const group : groups_)
    for (const auto& entry : group->all()) found.push_back(entry.second);
  std::ranges::sort(found, {}, &Grant::id);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

std::vector<std::string_view> Permissions::group_names() const {
  std::vector<std::string_view> names(person_groups_.begin(), person_groups_.end());
  if (token_ != nullptr) names.append_range(token_->groups);
  return names;
}

}  // namespace ipam
