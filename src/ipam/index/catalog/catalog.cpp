#include "ipam/index/catalog/catalog.hpp"

#include <bit>
#include <type_traits>

#include "base/assert.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/history.hpp"

namespace ipam {
namespace {

constexpr Table table_of(const Network&) { return Table::networks; }
constexpr Table table_of(const Allocation&) { return Table::allocations; }
constexpr Table table_of(const Reservation&) { return Table::reservations; }
constexpr Table table_of(const Vlan&) { return Table::vlans; }

constexpr std::uint32_t vids_per_word = 64;

VlanPlace vid_word_of(const std::string& group, std::uint32_t vid) {
  return {group, vid - vid % vids_per_word};
}
std::uint64_t vid_bit_of(std::uint32_t vid) { return std::uint64_t{1} << vid % vids_per_word; }

}  // namespace

const Vlan* Catalog::vlan(VlanId id) const {
  const auto it = vlans().find(id);
  return it != vlans().end() ? &it->second : nullptr;
}

const Vlan* Catalog::vlan(const VlanPlace& place) const {
  const auto it = vlans_by_place_.find(place);
  return it != vlans_by_place_.end() ? it->second : nullptr;
}

const Vlan* Catalog::vlan_of(const Network& network) const {
  const auto place = vlan_place_of(metadata_of(network));
  return place ? vlan(*place) : nullptr;
}

std::uint32_t Catalog::next_free_vid(const std::string& group, std::uint32_t from) const {
  for (auto it = used_vids_.find(vid_word_of(group, from)); it != used_vids_.end(); ++it) {
    if (it->first.vid > from || it->first.group != group) break;
    from += static_cast<unsigned>(std::countr_one(it->second >> from % vids_per_word));
    if (from < it->first.vid + vids_per_word) break;
  }
  return from;
}

void Catalog::visit_networks(Term term, std::span<const VrfId> vrfs,
                             const std::function<bool(NetworkId)>& take) const {
  const TermIndex& index = terms(Table::networks);
  const auto take_id = [&take](std::uint64_t id) { return take(NetworkId(id)); };
  if (vrfs.empty() || vrfs.size() > searched_vrfs_max) return index.visit(term, 0, take_id);
  std::vector<Term> used;
  for (const VrfId vrf : vrfs)
    if (vrfs.size() == 1 || index.first(term.in_vrf(vrf)) != 0) used.push_back(term.in_vrf(vrf));
  if (used.size() == 1) return index.visit(used.front(), 0, take_id);
  for (std::uint64_t id = index.next(used, 0); id < number_max && take_id(id);)
    id = index.next(used, id + 1);
}

std::uint64_t Catalog::network_count(Term term, std::span<const VrfId> vrfs) const {
  const TermIndex& index = terms(Table::networks);
  if (vrfs.empty()) return index.count(term);
  std::uint64_t count = 0;
  for (const VrfId vrf : vrfs) count += index.count(term.in_vrf(vrf));
  return count;
}

std::uint64_t Catalog::use_count(LabelKind kind, std::string_view name, std::uint64_t limit) const {
  const Term term = Term::label(kind, name);
  std::uint64_t count = 0;
  for (const Table table : tables)
    if (count <= limit && uses_labels(table, kind)) count += terms(table).count(term, limit);
  return count;
}

template <class Object>
void Catalog::update_terms(const Object& object, Update update) {
  const Table table = table_of(object);
  TermIndex& index = terms_.at(static_cast<std::size_t>(table));
  const auto changes_use = [&](Term term) { return (index.*update)(term, object.id.value()); };
  const auto update_or_batch = [&](Term term) {
    if (index.has_batch() && update == &TermIndex::add) index.add_to_batch(term, object.id.value());
    else changes_use(term);
  };
  const auto touch_label = [&](LabelKind kind, const std::string& name) {
    if (!name.empty() && uses_labels(table, kind)) touch(LabelName{kind, name});
  };
  for (const std::string& tag : object.tags)
    if (changes_use(Term::tag(tag))) touch_label(LabelKind::tag, tag);
  for (const auto& [key, value] : metadata_of(object)) {
    if (key == vlan_key && value.starts_with('0'))
      if (const auto vid = parse_vid(value)) changes_use(Term::padded_vid(*vid));
    const auto term = Term::metadata(key, value);
    if (!term) continue;
    if (key == mac_key) {
      update_or_batch(*term);
    } else if (changes_use(*term)) {
      if (const auto kind = parse_label_kind(key)) touch_label(*kind, value);
    }
  }
  if (const std::string_view owner = owner_of(object); !owner.empty()) {
    update_or_batch(Term::owner(owner));
    for (const Term prefix : Term::owner_prefixes(owner)) update_or_batch(prefix);
  }
  if constexpr (std::is_same_v<Object, Allocation>)
    if (object.origin) update_or_batch(Term::host(object.origin->first));
  if constexpr (std::is_same_v<Object, Network>) {
    // Mark the network's VLAN as touched even if other networks use it too. In command version 3,
    // any network of an implicit VLAN can change the VLAN's name.
    if (auto place = vlan_place_of(metadata_of(object))) {
      changes_use(Term::link(*place));
      touch(*std::move(place));
    }
  }
  if constexpr (std::is_same_v<Object, Vlan>) {
    changes_use(Term::vlan_vid(object.vid));
    changes_use(Term::vlan_group(object.group));
    changes_use(Term::vlan_name(object.name));
    if (!object.is_implicit && !object.is_grouped_by_site() &&
        changes_use(Term::label(LabelKind::vlan_group, object.group)))
      touch_label(LabelKind::vlan_group, object.group);
  }
}

template <class Object>
void Catalog::add_terms(const Object& object) {
  update_terms(object, &TermIndex::add);
  if constexpr (std::is_same_v<Object, Allocation>) hostnames_.add(object);
  if constexpr (!std::is_same_v<Object, Vlan>)
    for (const auto& entry : metadata_of(object)) ++metadata_keys_[entry.first];
  if constexpr (std::is_same_v<Object, Network>)
    if (find_value(metadata_of(object), vlan_name_key) != nullptr)
      naming_networks_.push_back(object.id);
}

template <class Object>
void Catalog::remove_terms(const Object& object) {
  update_terms(object, &TermIndex::remove);
  if constexpr (std::is_same_v<Object, Allocation>) hostnames_.remove(object);
  if constexpr (!std::is_same_v<Object, Vlan>) {
    for (const auto& entry : metadata_of(object)) {
      const auto it = metadata_keys_.find(entry.first);
      ASSERT(it != metadata_keys_.end());
      if (--it->second == 0) metadata_keys_.erase(it);
    }
  }
}

void Catalog::begin_loading() {
  terms_.at(static_cast<std::size_t>(Table::allocations)).begin_batch();
}

void Catalog::finish_loading() {
  terms_.at(static_cast<std::size_t>(Table::allocations)).finish_batch();
}

void Catalog::add_in_vrf(Term term, const Network& network) {
  terms_.at(static_cast<std::size_t>(Table::networks))
      .add(term.in_vrf(network.vrf), network.id.value());
}

void Catalog::remove_in_vrf(Term term, const Network& network) {
  terms_.at(static_cast<std::size_t>(Table::networks))
      .remove(term.in_vrf(network.vrf), network.id.value());
}

template void Catalog::add_terms(const Network&);
template void Catalog::add_terms(const Allocation&);
template void Catalog::add_terms(const Reservation&);
template void Catalog::remove_terms(const Network&);
template void Catalog::remove_terms(const Allocation&);
template void Catalog::remove_terms(const Reservation&);

const Vlan& Catalog::add(Vlan vlan) {
  const Vlan& added = add<Vlan>(std::move(vlan));
  const bool is_free = vlans_by_place_.emplace(added.place(), &added).second;
  ASSERT(is_free);
  used_vids_[vid_word_of(added.group, added.vid)] |= vid_bit_of(added.vid);
  add_terms(added);
  return added;
}

Vlan Catalog::remove(VlanId id) {
  Vlan vlan = remove<VlanId>(id);
  vlans_by_place_.erase(vlan.place());
  const auto word = used_vids_.find(vid_word_of(vlan.group, vlan.vid));
  word->second &= ~vid_bit_of(vlan.vid);
  if (word->second == 0) used_vids_.erase(word);
  remove_terms(vlan);
  if (has_inherited_name(vlan)) unreferenced_.push_back({LabelKind::vlan_group, vlan.group});
  return vlan;
}

void Catalog::add(const Label& label) {
  labels_.add(label);
  for (const LabelName& other : references_of(label))
    label_references_.add(Term::label(other.kind, other.name), label.id.value());
}

Label Catalog::remove(LabelId id) {
  Label label = labels_.remove(id);
  for (LabelName& other : references_of(label))
    if (label_references_.remove(Term::label(other.kind, other.name), id.value()))
      unreferenced_.push_back(std::move(other));
  return label;
}

const CustomField* Catalog::custom_field(ObjectKind kind, std::string_view key) const {
  for (const CustomField* const field : custom_fields(kind))
    if (field->key == key) return field;
  return nullptr;
}

void Catalog::add(CustomField field) {
  add<CustomField>(std::move(field));
  index_custom_fields();
}

CustomField Catalog::remove(CustomFieldId id) {
  CustomField field = remove<CustomFieldId>(id);
  index_custom_fields();
  return field;
}

void Catalog::index_custom_fields() {
  for (const ObjectKind kind : kinds_with_fields) {
    auto& of_kind = fields_by_kind_.at(static_cast<std::size_t>(kind) - 1);
    of_kind.clear();
    for (const auto& [id, field] : custom_fields())
      if (applies_to(field, kind)) of_kind.push_back(&field);
  }
}

}  // namespace ipam
