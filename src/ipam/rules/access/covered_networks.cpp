#include "ipam/rules/access/covered_networks.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace ipam {
namespace {

// The maximum number of grants for which the search tries to skip networks. With more grants,
// checking the next network is cheaper than examining every grant.
constexpr std::size_t looked_ahead_grants_max = 64;

std::size_t grant_count_of(const Decision& decision) {
  std::vector<std::string_view> names = decision.permissions->group_names();
  names.push_back(everybody_group);
  std::size_t count = 0;
  for (const std::string_view name : names)
    if (const GroupGrants* const group = decision.plan.grants().of_group(name))
      count += group->all().size();
  return count;
}

// Returns the first position in the search order, at or after `from`, at which a network can have
// or inherit the label.
std::optional<NetworkRank> next_with_label(AddressPlan& plan, LabelId id, const Network& network,
                                           const NetworkRank& from) {
  const auto label = plan.catalog().labels().find(id);
  if (!label) return std::nullopt;
  bool is_inside = false;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    const std::string* const name = find_value(metadata_of(around.network), to_string(label->kind));
    is_inside = is_inside || (name != nullptr && *name == label->name);
  });
  if (is_inside) return from;
  const auto& labeled =
      plan.networks_in_order(Term::label(label->kind, label->name).in_vrf(network.vrf));
  const auto next = labeled.lower_bound(from);
  return next != labeled.end() ? std::optional(rank_of((*next)->network)) : std::nullopt;
}

// Returns the first position in the search order, at or after `from`, at which a network can match
// the grant's CIDR, site and tenant.
std::optional<NetworkRank> next_in_scope(AddressPlan& plan, const Grant& grant,
                                         const Network& network, const NetworkRank& from) {
  if (grant.within && grant.within->last() < network.prefix.base) return std::nullopt;
  NetworkRank next = grant.within ? std::max(from, NetworkRank{*grant.within, VrfId()}) : from;
  for (const LabelId label : {grant.site, grant.tenant}) {
    if (!label) continue;
    const auto labeled = next_with_label(plan, label, network, from);
    if (!labeled) return std::nullopt;
    next = std::max(next, *labeled);
  }
  return next;
}

}  // namespace

std::optional<NetworkRank> next_covered_rank(Decision& decision, Role role,
                                             const Network& network) {
  const NetworkRank after{network.prefix, network.vrf + 1};
  if (grant_count_of(decision) > looked_ahead_grants_max) return after;
  std::optional<NetworkRank> first;
  for (const Grant* const grant : decision.permissions->grants()) {
    if (!includes(grant->role, role) || !grant->has_vrf(network.vrf)) continue;
    decision.plan.note_steps(1);
    const auto next = next_in_scope(decision.plan, *grant, network, after);
    if (next && (!first || *next < *first)) first = next;
  }
  return first;
}

}  // namespace ipam
