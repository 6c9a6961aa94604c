#include "api/filter/filter.hpp"

#include <algorithm>
#include <utility>

#include "api/filter/finding.hpp"
#include "base/assert.hpp"
#include "ipam/index/catalog/catalog.hpp"

namespace api {
namespace {

// Returns the name of the label with this id or slug. An unknown slug is returned as the name,
// because a tag can be in use without a label record.
FilterValue name_of_label(const ipam::LabelTable& labels, const LabelReference& reference) {
  if (const auto* const slug = std::get_if<std::string>(&reference.id_or_slug)) {
    const auto label = labels.find_slug(reference.kind, *slug);
    return label ? label->name : *slug;
  }
  const auto label =
      labels.find_in_netbox_api(reference.kind, std::get<std::uint64_t>(reference.id_or_slug));
  if (!label) return Nothing();
  return label->name;
}

}  // namespace

void Filter::add(Condition condition) {
  ASSERT(!condition.any_of.empty());
  // An object needs only one address of a range. For single addresses, both comparisons agree.
  for (const FilterValue& value : condition.any_of)
    if (const auto* const wanted = std::get_if<WantedAddresses>(&value); wanted && wanted->is_range)
      condition.comparison = Comparison::overlaps;
  needs_network_ = needs_network_ || condition.reads_surroundings ||
                   object_fields::reads_network(condition.field);
  conditions_.push_back(std::move(condition));
}

void Filter::require_overlap(const ipam::Prefix& prefix) {
  add({.field = object_fields::addresses,
       .comparison = Comparison::overlaps,
       .any_of = {WantedAddresses(prefix)}});
}

Filter Filter::without(Field* field) const {
  Filter rest;
  rest.scans_ = scans_;
  for (const Condition& condition : conditions_)
    if (condition.field != field) rest.add(condition);
  return rest;
}

template <class Reference>
FilterValue* Filter::first_unresolved() {
  for (Condition& condition : conditions_)
    for (FilterValue& value : condition.any_of)
      if (std::holds_alternative<Reference>(value)) return &value;
  return nullptr;
}

void Filter::resolve_vrfs(const ipam::StateMachine& plan) {
  while (FilterValue* const value = first_unresolved<VrfName>()) {
    const VrfName& wanted = std::get<VrfName>(*value);
    const bool is_retired = wanted.is_netbox_vrf_1 && ipam::is_netbox_vrf_1_retired(plan);
    const ipam::Vrf* const vrf = is_retired ? nullptr : plan.vrf(ipam::VrfReference(wanted.name));
    *value = vrf != nullptr ? FilterValue(vrf->id.value()) : Nothing();
  }
}

bool Filter::has(Field* field) const {
  return std::ranges::contains(conditions_, field, &Condition::field);
}

bool Filter::needs_surroundings() const {
  return std::ranges::any_of(conditions_, [](const Condition& one) {
    return one.reads_surroundings || object_fields::reads_present(one.field);
  });
}

void Filter::use_observations_of(const ipam::StateMachine& state) {
  if (!scans_ && needs_surroundings()) scans_ = std::make_shared<NetworkScans>(state);
}

void Filter::resolve(const ipam::StateMachine& state) {
  use_observations_of(state);
  resolve_vrfs(state);
  while (FilterValue* const value = first_unresolved<ipam::VlanId>()) {
    const ipam::Vlan* const vlan = state.catalog().vlan(std::get<ipam::VlanId>(*value));
    *value = vlan != nullptr ? FilterValue(vlan->place()) : Nothing();
  }
  while (FilterValue* const value = first_unresolved<LabelReference>())
    *value = name_of_label(state.catalog().labels(), std::get<LabelReference>(*value));
}

Task<> Filter::resolve_at(Steps& steps, const ipam::StateMachine& plan, ipam::Revision at) {
  ASSERT(first_unresolved<LabelReference>() == nullptr);  // The NetBox API has no `at`.
  use_observations_of(steps.state());
  resolve_vrfs(plan);
  while (first_unresolved<ipam::VlanId>() != nullptr) {
    FilterValue* const value = first_unresolved<ipam::VlanId>();
    const ipam::VlanId id = std::get<ipam::VlanId>(*value);
    const ipam::Vlan* const vlan = steps.state().catalog().vlan(id);
    *value = Nothing();
    if (vlan != nullptr && vlan->revision <= at) {
      *value = vlan->place();
    } else if (at != steps.view().applied && id.value() < ipam::number_max) {
      const ipam::AtQuery<ipam::Vlan> query{.at = at, .from = id, .to = id + 1};
      const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Vlan>>(query);
      ASSERT(piece.objects.size() <= 1);
      if (!piece.objects.empty()) *value = piece.objects.front().place();
    }
  }
}

std::vector<ipam::NetworkId> Filter::network_ids() const {
  std::vector<ipam::NetworkId> ids;
  for (const std::uint64_t number : required<std::uint64_t>(object_fields::network_id))
    ids.emplace_back(number);
  return ids;
}

bool Filter::admits_vrf(ipam::VrfId id) const {
  return std::ranges::all_of(conditions_, [id](const Condition& one) {
    return one.field != object_fields::vrf_id || one.admits_value(id.value());
  });
}

bool Filter::admits(const Subject& subject) const {
  subject.scans = scans_.get();
  return std::ranges::all_of(conditions_,
                             [&subject](const Condition& one) { return one.admits(subject); });
}

}  // namespace api
