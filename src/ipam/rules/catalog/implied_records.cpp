#include "ipam/rules/catalog/implied_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {
namespace {

// Returns true if only the label of its group shows that the group is no site. A VLAN without a
// creation time may come from command version 3, which stored the site only in the networks.
bool needs_group_label(const Vlan& vlan, const Rules& rules) {
  return rules.undo_restores_group_labels && has_inherited_name(vlan) && vlan.metadata.empty() &&
         vlan.created_at != 0;
}

// Returns true if `name` is the VLAN group of a VLAN that has an inherited name, and that has no
// networks or needs the label anyway.
// The term index cannot answer this. For compatibility with command version 3, it lists only
// explicit VLANs under their group.
bool is_group_of_named_vlan(const Catalog& catalog, const LabelName& name, const Rules& rules) {
  if (name.kind != LabelKind::vlan_group || name.name.empty()) return false;
  const auto& vlans = catalog.vlans_by_place();
  for (auto it = vlans.lower_bound({name.name, 0});
       it != vlans.end() && it->first.group == name.name; ++it)
    if (has_inherited_name(*it->second) && !it->second->is_grouped_by_site() &&
        (needs_group_label(*it->second, rules) ||
         catalog.terms(Table::networks).first(Term::link(it->first)) == 0))
      return true;
  return false;
}

}  // namespace

Counters with_provisional_ids(Counters counters, const Catalog& catalog) {
  if (!catalog.vlans().empty())
    counters.next_vlan = std::max(counters.next_vlan, catalog.vlans().rbegin()->first.value() + 1);
  counters.next_label = std::max(counters.next_label, catalog.labels().last_id().value() + 1);
  return counters;
}

std::uint64_t ImpliedRecords::next_number(std::uint64_t Counters::* counter) {
  const std::uint64_t number = with_provisional_ids(counters_, plan_.catalog()).*counter;
  if (changes_ != nullptr) counters_.*counter = number + 1;
  return number;
}

// Returns the creation time for a new implicit record, or 0 for unknown. The time is unknown when
// provisional records are renumbered, because they existed before this command.
TimeMs ImpliedRecords::creation_time() const {
  return rules_.changes_have_times && !is_renumbering_ ? counters_.now : 0;
}

bool ImpliedRecords::may_change(const Label& label) const {
  return label.is_implicit && (changes_ != nullptr || label.id.value() >= counters_.next_label);
}

bool ImpliedRecords::may_change(const Vlan& vlan) const {
  return vlan.is_implicit && (changes_ != nullptr || vlan.id.value() >= counters_.next_vlan);
}

std::string first_slug(LabelKind kind, std::string_view name, LabelId id,
                       const std::function<bool(const std::string&)>& is_free) {
  // The highest numeric suffix that is tried in sequence. After that, the label's id is used as the
  // suffix, so that many colliding names do not take quadratic time.
  constexpr std::uint64_t small_suffix_max = 9;
  std::string stem = slug_of(name);
  if (stem.empty()) stem = slug_of(noun_of(kind));
  std::string slug = stem;
  for (std::uint64_t suffix = 2; !is_free(slug); ++suffix) {
    if (suffix > small_suffix_max) suffix = std::max(suffix, id.value());
    slug = fmt::format("{}-{}", stem, suffix);
  }
  return slug;
}

std::string ImpliedRecords::free_slug(LabelKind kind, std::string_view name, LabelId id) const {
  return first_slug(kind, name, id, [&](const std::string& slug) {
    const auto other = plan_.catalog().labels().find_slug(kind, slug);
    return !other || other->id == id;
  });
}

bool ImpliedRecords::is_used(const LabelName& name) const {
  const Catalog& catalog = plan_.catalog();
  if (catalog.use_count(name.kind, name.name, 0) > 0) return true;
  if (!rules_.labels_refer_to_labels || name.name.empty()) return false;
  if (catalog.label_references().first(Term::label(name.kind, name.name)) != 0) return true;
  return is_group_of_named_vlan(catalog, name, rules_);
}

void ImpliedRecords::create_referenced(const Label& label) {
  for (const LabelName& name : references_of(label)) {
    const std::size_t bytes_max =
        name.kind == LabelKind::tag ? tag_bytes_max : label_name_bytes_max;
    if (name.name.size() <= bytes_max && !plan_.catalog().labels().find_name(name.kind, name.name))
      create_label(name);
  }
}

// Creates an implicit label for the name if an object uses the name and the label does not exist.
// References from other labels do not count as uses, so a client can still create such a label
// explicitly.
void ImpliedRecords::create_if_missing(const LabelName& name) {
  const Catalog& catalog = plan_.catalog();
  // Skip the empty name, which never has a label. The index lists VLANs without a group under that
  // name.
  if (name.name.empty() || catalog.labels().find_name(name.kind, name.name)) return;
  if (catalog.use_count(name.kind, name.name, 0) > 0 ||
      (rules_.named_vlans_stay && is_group_of_named_vlan(catalog, name, rules_)))
    create_label(name);
}

void ImpliedRecords::create_label(const LabelName& name) {
  Label label{.id = next_id<Label>(), .kind = name.kind, .name = name.name, .is_implicit = true};
  label.slug = free_slug(label.kind, label.name, label.id);
  label.revision = revision_;
  label.created_at = creation_time();
  plan_.add_record(label);
  if (changes_ != nullptr) changes_->push_back(LabelPut{std::move(label)});
}

void ImpliedRecords::create_if_missing(const VlanPlace& place) {
  const Catalog& catalog = plan_.catalog();
  const NetworkId oldest(catalog.terms(Table::networks).first(Term::link(place)));
  // An undo can restore a VLAN with an inherited name after the label of its group was deleted.
  if (const Vlan* const kept = catalog.vlan(place);
      kept != nullptr && rules_.named_vlans_stay && (!oldest || needs_group_label(*kept, rules_)))
    create_if_missing(LabelName{LabelKind::vlan_group, place.group});
  if (!oldest) return;
  const std::string* const name =
      find_value(metadata_of(plan_.network(oldest)->network), vlan_name_key);
  Vlan vlan{.id = {}, .group = place.group, .vid = place.vid, .is_implicit = true};
  if (name != nullptr && (!rules_.named_vlans_stay || is_renumbering_)) vlan.name = *name;
  vlan.revision = revision_;
  if (const Vlan* const existing = catalog.vlan(place)) {
    if (rules_.named_vlans_stay || !may_change(*existing) || existing->name == vlan.name) return;
    vlan.created_at = existing->created_at;
    vlan.updated_at = existing->updated_at;
    vlan.id = plan_.remove_record(existing->id).id;
  } else {
    vlan.id = next_id<Vlan>();
    vlan.created_at = creation_time();
  }
  plan_.add_record(vlan);
  if (changes_ != nullptr) changes_->push_back(VlanPut{std::move(vlan)});
}

void ImpliedRecords::delete_if_unused(const LabelName& name) {
  if (is_used(name)) return;
  const auto label = plan_.catalog().labels().find_name(name.kind, name.name);
  if (!label || !may_change(*label)) return;
  plan_.remove_record(label->id);
  if (changes_ != nullptr) changes_->push_back(LabelDeleted{label->id, true});
}

void ImpliedRecords::delete_if_unused(const VlanPlace& place) {
  const Vlan* const vlan = plan_.catalog().vlan(place);
  if (plan_.catalog().terms(Table::networks).first(Term::link(place)) != 0) {
    // A VLAN with an inherited name stops keeping the label of its group when a network joins it.
    // The exception is one without metadata, whose group keep_site() recognizes by that label.
    if (rules_.group_labels_follow_links && vlan != nullptr && has_inherited_name(*vlan) &&
        !vlan->metadata.empty())
      delete_if_unused(LabelName{LabelKind::vlan_group, place.group});
    return;
  }
  if (vlan == nullptr || !may_change(*vlan) || (rules_.named_vlans_stay && is_permanent(*vlan)))
    return;
  const VlanId id = plan_.remove_record(vlan->id).id;
  if (changes_ != nullptr) changes_->push_back(VlanDeleted{id, true});
}

// Writes the site into the metadata of a VLAN with an inherited name when the VLAN's last network
// has left. Command version 3 stored the site only in the networks. The VLAN's group is taken to be
// a site if a site label has that name and no VLAN group label does.
void ImpliedRecords::keep_site(const VlanPlace& place) {
  const Catalog& catalog = plan_.catalog();
  const Vlan* const vlan = catalog.vlan(place);
  if (vlan == nullptr || !has_inherited_name(*vlan) || !vlan->metadata.empty()) return;
  if (needs_group_label(*vlan, rules_)) return;
  if (catalog.terms(Table::networks).first(Term::link(place)) != 0) return;
  if (!catalog.labels().find_name(LabelKind::site, place.group) ||
      catalog.labels().find_name(LabelKind::vlan_group, place.group))
    return;
  Vlan kept = plan_.remove_record(vlan->id);
  kept.metadata.emplace(site_key, kept.group);
  kept.revision = revision_;
  note_change(kept, kept, counters_.now, rules_.version);
  plan_.add_record(kept);
  changes_->push_back(VlanPut{std::move(kept)});
}

void ImpliedRecords::update() {
  const Catalog& catalog = plan_.catalog();
  // Iterate by index and copy each name, because changing a VLAN can append to touched().
  const auto for_each_touched = [&](const auto& action) {
    for (std::size_t done = 0; done < catalog.touched().size();)
      std::visit(action, Catalog::Name(catalog.touched()[done++]));
  };
  if (rules_.named_vlans_stay) {
    for_each_touched([this]<class Name>([[maybe_unused]] const Name& name) {
      if constexpr (std::is_same_v<Name, VlanPlace>) keep_site(name);
    });
    for (const LabelName& name : catalog.unreferenced()) plan_.touch(name);
  }
  for_each_touched([this](const auto& name) { this->delete_if_unused(name); });
  for_each_touched([this](const auto& name) { this->create_if_missing(name); });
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
  is_renumbering_ = true;
  for (const Catalog::Name& provisional : names)
    std::visit([this](const auto& name) { create_if_missing(name); }, provisional);
  is_renumbering_ = false;
  revision_ = revision;
}

}  // namespace ipam
