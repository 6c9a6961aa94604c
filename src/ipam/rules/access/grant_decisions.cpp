// Creates and deletes grants.
#include <fmt/format.h>

#include <algorithm>

#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {
namespace {

// Returns a text such as "editor for london-it in VRF default, site London".
std::string grant_title(const AddressPlan& plan, const Grant& grant) {
  std::string scope;
  const auto add = [&scope](std::string_view kind, std::string_view name) {
    scope += fmt::format("{}{} {}", scope.empty() ? " in " : ", ", kind, name);
  };
  for (const VrfId id : grant.vrfs) {
    const VrfState* const vrf = plan.vrf(id);
    add("VRF", vrf != nullptr ? vrf->vrf.name : to_string(id));
  }
  if (grant.within) add("within", to_string(*grant.within));
  for (const LabelId id : {grant.site, grant.tenant})
    if (const auto label = plan.catalog().labels().find(id)) add(noun_of(label->kind), label->name);
  return fmt::format("{} for the group {}{}", to_string(grant.role), grant.group, scope);
}

// Sets `id` to the label with this name, or returns an error if there is none. An empty name leaves
// `id` unchanged.
Checked find_scope_label(const Decision& decision, LabelKind kind, const std::string& name,
                         LabelId& id) {
  if (name.empty()) return {};
  const auto label = decision.plan.catalog().labels().find_name(kind, name);
  if (!label)
    return std::unexpected(
        Error{ErrorCode::label_not_found,
              fmt::format("the grant was not added, because there is no {} named {}{}; check "
                          "the spelling and the letter case",
                          noun_of(kind), name, letter_case_hint(decision, kind, name))});
  id = label->id;
  return {};
}

// Makes the label permanent. An implicit label would be deleted with its last network, which would
// leave the grant with a dangling id.
void keep_scope_label(Decision& decision, LabelId id) {
  auto label = decision.plan.catalog().labels().find(id);
  if (!label || !label->is_implicit) return;
  label->is_implicit = false;
  put_record(decision, *label);
  decision.audit("label_updated", to_string(id), "Updated " + RecordKind<Label>::title(*label));
}

}  // namespace

Outcome Decision::decide(const CreateGrant& command) {
  Grant grant{.group = command.group, .role = command.role, .within = command.within};
  for (const VrfReference& reference : command.vrfs) {
    const VrfState* const vrf = plan.vrf(reference);
    if (vrf == nullptr) return vrf_not_found(reference);
    grant.vrfs.push_back(vrf->vrf.id);
  }
  std::ranges::sort(grant.vrfs);
  grant.vrfs.erase(std::unique(grant.vrfs.begin(), grant.vrfs.end()), grant.vrfs.end());
  if (auto checked = find_scope_label(*this, LabelKind::site, command.site, grant.site); !checked)
    return checked.error();
  if (auto checked = find_scope_label(*this, LabelKind::tenant, command.tenant, grant.tenant);
      !checked)
    return checked.error();
  if (grant.has_scope() && grant.vrfs.empty()) grant.vrfs = {vrf_default};

  const GroupGrants* const group = plan.grants().of_group(grant.group);
  if (const Grant* const equal = group != nullptr ? group->find_equal(grant) : nullptr)
    return Error{ErrorCode::grant_exists, "this grant already exists as " + to_string(equal->id)};
  if (plan.grants().all().size() >= grants_max)
    return Error{ErrorCode::too_many_grants,
                 fmt::format("there are already {} grants; delete one first", grants_max)};

  keep_scope_label(*this, grant.site);
  keep_scope_label(*this, grant.tenant);
  grant.id = GrantId(counters.next_grant++);
  grant.created_at = counters.now;
  grant.revision = revision;
  changes.emplace_back(GrantPut{grant});
  audit("grant_created", to_string(grant.id), "Granted " + grant_title(plan, grant));
  plan.add_grant(grant);
  return grant;
}

Outcome Decision::decide(const DeleteGrant& command) {
  const Grant* const grant = plan.grants().find(command.grant);
  if (grant == nullptr)
    return Error{ErrorCode::grant_not_found, "grant not found: " + to_string(command.grant)};
  changes.emplace_back(GrantDeleted{command.grant});
  audit("grant_deleted", to_string(command.grant), "Withdrew " + grant_title(plan, *grant));
  plan.remove_grant(command.grant);
  return std::monostate();
}

}  // namespace ipam
