#include "api/catalog/few_records.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/rules/access/vlan_owner.hpp"

namespace api {
namespace {

using VlanTerms = std::vector<ipam::Term>;

// Appends the index terms that find the VLANs with this value. Returns false if the index cannot be
// used for the condition.
bool add_vlan_terms(const Condition& condition, const FilterValue& value, Field* group_field,
                    VlanTerms& terms) {
  if (std::holds_alternative<Nothing>(value)) return true;
  if (const auto* const number = std::get_if<std::uint64_t>(&value)) {
    terms.push_back(ipam::Term::vlan_vid(*number));
    return condition.field == object_fields::vid;
  }
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr || text->empty()) return false;
  const bool reads_metadata =
      condition.field == object_fields::metadata || condition.field == object_fields::inherited;
  if (condition.field == object_fields::name) {
    terms.push_back(ipam::Term::vlan_name(*text));
  } else if (condition.comparison == Comparison::same_mac) {
    terms.push_back(ipam::Term::metadata(ipam::mac_key, *text).value());
  } else if (condition.field == object_fields::tags) {
    terms.push_back(ipam::Term::tag(*text));
  } else if (condition.field == object_fields::vlan_group || condition.field == group_field) {
    terms.push_back(ipam::Term::vlan_group(*text));
    terms.push_back(ipam::Term::label(ipam::LabelKind::vlan_group, *text));
  } else if (const auto kind =
                 reads_metadata ? ipam::parse_label_kind(condition.key) : std::nullopt;
             kind && kind != ipam::LabelKind::tag) {
    terms.push_back(ipam::Term::label(*kind, *text));
    // Also search the groups, because an implicit VLAN stores its site only as its group name.
    terms.push_back(ipam::Term::vlan_group(*text));
  } else {
    return false;
  }
  return true;
}

// Returns the VLANs that have at least one term from every list, or nullopt if the search takes too
// many rounds. Each round advances every list to its next VLAN id.
std::optional<std::set<ipam::VlanId>> vlans_with_all(const ipam::TermIndex& index,
                                                     const std::vector<VlanTerms>& lists) {
  std::set<ipam::VlanId> found;
  std::uint64_t from = 1;
  for (std::size_t rounds = 0; rounds <= few_records_max; ++rounds) {
    const std::uint64_t first = index.next(lists.front(), from);
    from = first;
    for (std::size_t i = 1; i < lists.size(); ++i) from = index.next(lists[i], from);
    if (from == ipam::number_max) return found;
    if (from == first) found.emplace(from++);
  }
  return std::nullopt;
}

// Visits the networks that have the term and are in the caller's VRFs. Returns false without
// visiting any if there are too many networks, or if the caller is not VRF-limited.
bool visit_few_networks(const ipam::StateMachine& state, const Caller& caller, ipam::Term term,
                        const std::function<void(const ipam::Network&)>& visit) {
  if (!caller.is_limited() || caller.vrfs.size() > ipam::searched_vrfs_max) return false;
  std::uint64_t count = 0;
  for (const ipam::VrfId vrf : caller.vrfs)
    count += state.catalog().terms(ipam::Table::networks).count(term.in_vrf(vrf), few_records_max);
  if (count > few_records_max) return false;
  state.catalog().visit_networks(term, caller.vrfs, [&](ipam::NetworkId id) {
    visit(*state.network(id));
    return true;
  });
  return true;
}

}  // namespace

std::optional<std::set<ipam::VlanId>> few_vlans(const ipam::StateMachine& state,
                                                const Caller& caller, const Filter& filter,
                                                Field* group_field) {
  std::set<ipam::VlanId> found;
  for (const std::uint64_t id : filter.required<std::uint64_t>(object_fields::id))
    found.emplace(id);
  if (!found.empty()) return found;
  const auto add = [&](const ipam::Network& network) {
    if (const ipam::Vlan* const vlan = state.catalog().vlan_of(network)) found.insert(vlan->id);
  };
  std::vector<VlanTerms> lists;
  for (const Condition& condition : filter.conditions()) {
    const bool is_exact =
        condition.comparison == Comparison::equal || condition.comparison == Comparison::same_mac;
    if (condition.field == nullptr || !condition.is_required() || !is_exact) continue;
    VlanTerms terms;
    const auto is_indexed = [&](const FilterValue& value) {
      return add_vlan_terms(condition, value, group_field, terms);
    };
    if (!std::ranges::all_of(condition.any_of, is_indexed)) continue;
    // Also search the `vlan_name` of the caller's networks. A VRF-limited caller sees an implicit
    // VLAN under that name.
    const auto add_named = [&](const FilterValue& name) {
      const ipam::Term term = ipam::Term::link_with_name(std::get<std::string>(name));
      return visit_few_networks(state, caller, term, add);
    };
    if (condition.field == object_fields::name && caller.is_limited() &&
        !std::ranges::all_of(condition.any_of, add_named))
      continue;
    lists.push_back(std::move(terms));
  }
  const ipam::TermIndex& index = state.catalog().terms(ipam::Table::vlans);
  if (auto indexed = lists.empty() ? std::nullopt : vlans_with_all(index, lists)) {
    found.merge(*indexed);
    return found;
  }
  if (caller.has_grants && ipam::edits_site(caller.permissions(state))) return std::nullopt;
  if (!visit_few_networks(state, caller, ipam::Term::any_link(), add)) return std::nullopt;
  return found;
}

std::optional<std::set<ipam::LabelId>> few_labels(const ipam::StateMachine& state,
                                                  const Caller& caller) {
  std::set<ipam::LabelName> names;
  const auto add = [&names](const ipam::Network& network) {
    for (const std::string& tag : network.tags) names.insert({ipam::LabelKind::tag, tag});
    for (const auto& [key, value] : ipam::metadata_of(network))
      if (const auto kind = ipam::parse_label_kind(key)) names.insert({*kind, value});
  };
  if (!visit_few_networks(state, caller, ipam::Term::any_network(), add)) return std::nullopt;
  std::set<ipam::LabelId> found;
  for (const auto& [kind, name] : names)
    if (const auto label = state.catalog().labels().find_name(kind, name)) found.insert(label->id);
  return found;
}

}  // namespace api
