#include "rights.hpp"

#include <algorithm>

#include "step.hpp"

namespace hosts {
namespace {

std::string inherited_value(const Plan& plan, ipam::VrfId vrf, const ipam::Prefix& prefix,
                            std::string_view key) {
  const std::string* best = nullptr;
  int best_length = -1;
  for (const auto& [id, network] : plan.networks) {
    if (network.vrf != vrf || network.prefix.length <= best_length ||
        !network.prefix.contains(prefix))
      continue;
    const std::string* const value = ipam::find_value(ipam::metadata_of(network), key);
    if (value == nullptr || value->empty()) continue;
    best = value;
    best_length = network.prefix.length;
  }
  return best != nullptr ? *best : "";
}

std::string scope_name(const Plan& plan, ipam::LabelId id) {
  if (!id) return "";
  const ipam::Label* const label = lookup(plan.labels, id);
  if (label == nullptr) throw Violation("grant lost its label", ipam::to_string(id));
  return label->name;
}

}  // namespace

Ownership ownership_of(const Plan& plan, ipam::VrfId vrf, const ipam::Prefix& prefix) {
  return {inherited_value(plan, vrf, prefix, "site"), inherited_value(plan, vrf, prefix, "tenant")};
}

bool Right::reads(ipam::VrfId vrf) const {
  return vrfs.empty() || std::ranges::contains(vrfs, vrf);
}

bool Right::reaches(const Plan& plan, ipam::VrfId vrf, const ipam::Prefix& prefix) const {
  if (!reads(vrf) || (within && !within->contains(prefix))) return false;
  if (!has_owner()) return true;
  const Ownership actual = ownership_of(plan, vrf, prefix);
  return (owner.site.empty() || owner.site == actual.site) &&
         (owner.tenant.empty() || owner.tenant == actual.tenant);
}

std::vector<Right> rights_of(const api::Caller& caller, const Plan& plan) {
  std::vector<Right> rights;
  std::set<std::string> groups(caller.person_groups.begin(), caller.person_groups.end());
  if (caller.is_person) groups.insert("*");
  if (caller.token) {
    const ipam::Token* const token = lookup(plan.tokens, caller.token);
    if (token == nullptr) return {};
    rights.push_back({token->role, token->vrfs});
    groups.insert(token->groups.begin(), token->groups.end());
  }
  for (const auto& [id, grant] : plan.grants)
    if (groups.contains(grant.group))
      rights.push_back({grant.role,
                        grant.vrfs,
                        grant.within,
                        {scope_name(plan, grant.site), scope_name(plan, grant.tenant)}});
  return rights;
}

bool is_delegate(const api::Caller& caller, const Plan& plan) {
  const ipam::Token* const token = lookup(plan.tokens, caller.token);
  return caller.is_person ||
         (token != nullptr && (!token->groups.empty() || token->role == ipam::Role::allocator));
}

}  // namespace hosts
