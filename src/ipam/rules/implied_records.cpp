#include "ipam/rules/implied_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ipam {

Counters with_provisional_ids(Counters counters, const Catalog& catalog) {
  if (!catalog.vlans().empty())
    counters.next_vlan = std::max(counters.next_vlan, catalog.vlans().rbegin()->first.value() + 1);
  counters.next_label = std::max(counters.next_label, catalog.labels().last_id().value() + 1);
  return counters;
}

VlanId ImpliedRecords::next_vlan_id() {
  const VlanId id(with_provisional_ids(counters_, plan_.catalog()).next_vlan);
  if (changes_ != nullptr) counters_.next_vlan = id.value() + 1;
  return id;
}

LabelId ImpliedRecords::next_label_id() {
  const LabelId id(with_provisional_ids(counters_, plan_.catalog()).next_label);
  if (changes_ != nullptr) counters_.next_label = id.value() + 1;
  return id;
}

bool ImpliedRecords::may_change(const Label& label) const {
  return label.is_implicit && (changes_ != nullptr || label.id.value() >= counters_.next_label);
}

bool ImpliedRecords::may_change(const Vlan& vlan) const {
  return vlan.is_implicit && (changes_ != nullptr || vlan.id.value() >= counters_.next_vlan);
}

std::string ImpliedRecords::free_slug(LabelKind kind, std::string_view name, LabelId id) const {
  // Beyond this suffix, the id is used, so that many colliding names do not take quadratic time.
  constexpr std::uint64_t small_suffix_max = 9;
  std::string stem = slug_of(name);
  if (stem.empty()) stem = slug_of(noun_of(kind));
  const auto is_free = [&](const std::string& slug) {
    const auto other = plan_.catalog().labels().find_slug(kind, slug);
    return !other || other->id == id;
  };
  std::string slug = stem;
  for (std::uint64_t suffix = 2; !is_free(slug); ++suffix) {
    if (suffix > small_suffix_max) suffix = std::max(suffix, id.value());
    slug = fmt::format("{}-{}", stem, suffix);
  }
  return slug;
}

void ImpliedRecords::create_if_missing(const LabelName& name) {
  const Catalog& catalog = plan_.catalog();
  if (catalog.labels().find_name(name.kind, name.name)) return;
  if (catalog.use_count(name.kind, name.name, 0) == 0) return;
  Label label{.id = next_label_id(), .kind = name.kind, .name = name.name, .is_implicit = true};
  label.slug = free_slug(label.kind, label.name, label.id);
  label.revision = revision_;
  plan_.add_record(label);
  if (changes_ != nullptr) changes_->push_back(LabelPut{std::move(label)});
}

void ImpliedRecords::create_if_missing(const VlanPlace& place) {
  const Catalog& catalog = plan_.catalog();
  const NetworkId oldest(catalog.terms(Table::networks).first(Term::link(place)));
  if (!oldest) return;
  const std::string* const name =
      find_value(metadata_of(plan_.network(oldest)->network), vlan_name_key);
  Vlan vlan{.id = {}, .group = place.group, .vid = place.vid, .is_implicit = true};
  if (name != nullptr) vlan.name = *name;
  vlan.revision = revision_;
  if (const Vlan* const existing = catalog.vlan(place)) {
    if (!may_change(*existing) || existing->name == vlan.name) return;
    vlan.id = plan_.remove_record(existing->id).id;
  } else {
    vlan.id = next_vlan_id();
  }
  plan_.add_record(vlan);
  if (changes_ != nullptr) changes_->push_back(VlanPut{std::move(vlan)});
}

void ImpliedRecords::delete_if_unused(const LabelName& name) {
  if (plan_.catalog().use_count(name.kind, name.name, 0) > 0) return;
  const auto label = plan_.catalog().labels().find_name(name.kind, name.name);
  if (!label || !may_change(*label)) return;
  plan_.remove_record(label->id);
  if (changes_ != nullptr) changes_->push_back(LabelDeleted{label->id, true});
}

void ImpliedRecords::delete_if_unused(const VlanPlace& place) {
  if (plan_.catalog().terms(Table::networks).first(Term::link(place)) != 0) return;
  const Vlan* const vlan = plan_.catalog().vlan(place);
  if (vlan == nullptr || !may_change(*vlan)) return;
  const VlanId id = plan_.remove_record(vlan->id).id;
  if (changes_ != nullptr) changes_->push_back(VlanDeleted{id, true});
}

// Implicit records use no names, so the list of touched names does not grow in these loops.
void ImpliedRecords::update() {
  for (const Catalog::Name& touched : plan_.catalog().touched())
    std::visit([this](const auto& name) { delete_if_unused(name); }, touched);
  for (const Catalog::Name& touched : plan_.catalog().touched())
    std::visit([this](const auto& name) { create_if_missing(name); }, touched);
  plan_.forget_notes();
}

void ImpliedRecords::renumber_provisional() {
  const Catalog& catalog = plan_.catalog();
  std::vector<Catalog::Name> names;
  while (catalog.labels().last_id().value() >= counters_.next_label) {
    Label label = plan_.remove_record(catalog.labels().last_id());
    names.emplace_back(LabelName{label.kind, std::move(label.name)});
  }
  while (!catalog.vlans().empty() && catalog.vlans().rbegin()->first.value() >= counters_.next_vlan)
    names.emplace_back(plan_.remove_record(catalog.vlans().rbegin()->first).place());
  std::ranges::sort(names);
  const Revision revision = std::exchange(revision_, Revision());
  for (const Catalog::Name& provisional : names)
    std::visit([this](const auto& name) { create_if_missing(name); }, provisional);
  revision_ = revision;
}

}  // namespace ipam
