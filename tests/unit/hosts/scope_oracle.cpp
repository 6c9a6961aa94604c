#include "scope_oracle.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "rights.hpp"

namespace hosts {
namespace {

// Returns true if an object that the caller may not see exists in `from`, and is missing or
// different in `to`.
bool loses_foreign_object(const api::Caller& caller, const Plan& from, const Plan& to) {
  const auto loses = [&](const auto& objects, const auto& others) {
    return std::ranges::any_of(objects, [&](const auto& entry) {
      const auto* const other = lookup(others, entry.first);
      return !caller.may_see(from.vrf_of(entry.second)) && (!other || *other != entry.second);
    });
  };
  return loses(from.networks, to.networks) || loses(from.allocations, to.allocations) ||
         loses(from.reservations, to.reservations);
}

template <class Records>
bool changes_permanent_record(const Records& before, const Records& after) {
  return std::ranges::any_of(before, [&](const auto& entry) {
    const auto* const later = lookup(after, entry.first);
    return !entry.second.is_implicit && (later == nullptr || *later != entry.second);
  });
}

}  // namespace

bool changes_foreign_object(const api::Caller& caller, const Plan& before, const Plan& after) {
  return caller.is_limited() &&
         (loses_foreign_object(caller, before, after) ||
          loses_foreign_object(caller, after, before) || before.vrfs != after.vrfs ||
          before.tokens != after.tokens || before.grants != after.grants ||
          before.custom_fields != after.custom_fields ||
          changes_permanent_record(before.vlans, after.vlans) ||
          changes_permanent_record(before.labels, after.labels));
}

void ScopeOracle::check(const Step& step, bool has_succeeded) {
  if (step.caller.token && !step.before.tokens.contains(step.caller.token) &&
      step.before != step.after)
    throw Violation("revoked token changed something", step.caller.actor);
  // Delegates are skipped here and checked by check_grants(), because they may receive another
  // grant while their request is in flight.
  if (!is_delegate(step.caller, step.before) &&
      changes_foreign_object(step.caller, step.before, step.after))
    throw Violation("foreign object changed", step.caller.actor);
  if (has_succeeded && step.intent.has_foreign_reference && !step.intent.skips_what_is_foreign)
    throw Violation("foreign reference accepted", step.caller.actor);
  if (step.caller.is_limited()) check_names(step);
  learn_names(step);
}

void ScopeOracle::learn_names(const Step& step) {
  for (const auto& [id, network] : step.after.networks)
    if (const auto* const name = ipam::find_value(ipam::metadata_of(network), ipam::vlan_name_key))
      audiences_[*name].insert(network.vrf);
  if (!step.intent.edits_vlans) return;
  for (const auto& [id, vlan] : step.after.vlans) {
    const ipam::Vlan* const earlier = lookup(step.before.vlans, id);
    if (earlier == nullptr || *earlier != vlan) audiences_[vlan.name].insert(ipam::VrfId());
  }
}

void ScopeOracle::check_names(const Step& step) const {
  const std::string response = json::serialize(step.response);
  const std::vector<Right> rights = rights_of(step.caller, step.before);
  const auto is_own = [&](ipam::VrfId vrf) {
    return !vrf || step.caller.may_see(vrf) ||
           std::ranges::any_of(rights, [vrf](const Right& right) { return right.reads(vrf); });
  };
  for (const auto& [name, audience] : audiences_) {
    if (name.starts_with(private_name_prefix) && std::ranges::none_of(audience, is_own) &&
        response.contains(name))
      throw Violation("foreign VLAN name disclosed", name);
  }
}

}  // namespace hosts
