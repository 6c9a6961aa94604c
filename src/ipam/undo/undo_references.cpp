// Objects refer to labels and VLANs by name and VID, and an earlier version has the names of its
// time. This part of an Undo (undoing.hpp) finds out what those names meant, and keeps that
// meaning.
#include <fmt/format.h>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/records/record_rules.hpp"
#include "ipam/undo/undoing.hpp"

namespace ipam {
namespace {

// Calls `edit` with the metadata and the tags of an object that has both.
template <class Object>
void edit_names(Object& object, const auto& edit) {
  if constexpr (requires { object.extras; }) {
    auto extras = object.extras.value_or_default();
    edit(extras.metadata, object.tags);
    object.extras.set(std::move(extras));
  } else if constexpr (requires { object.tags; }) {
    edit(object.metadata, object.tags);
  }
}

}  // namespace

void Undoing::index_surroundings() {
  for (const PlanObject& object : command_.surroundings) {
    surroundings_.emplace(object_id_of(object), &object);
    if (const auto* const vlan = std::get_if<Vlan>(&object))
      vlans_before_.emplace(vlan->place(), vlan);
    if (const auto* const label = std::get_if<Label>(&object))
      labels_before_.emplace(LabelName{label->kind, label->name}, label);
  }
}

// Returns the present name of the label that had this name. Sets `is_lost` if that label has ended
// and another one was renamed to its name.
std::string Undoing::name_now(LabelKind kind, const std::string& name, bool& is_lost) const {
  const auto before = labels_before_.find({kind, name});
  if (before == labels_before_.end()) return name;
  const LabelId id = before->second->id;
  if (listed_.contains({ObjectKind::label, id.value()})) return name;
  const LabelTable& labels = plan_.catalog().labels();
  if (const auto same = labels.find(id)) return same->name;
  const auto other = labels.find_name(kind, name);
  if (!other || listed_.contains({ObjectKind::label, other->id.value()})) return name;
  is_lost = is_lost || before_write<Label>({ObjectKind::label, other->id.value()}) != nullptr;
  return name;
}

bool Undoing::follow_labels(PlanObject& object) const {
  bool is_lost = false;
  const auto follow = [&](Metadata& metadata, std::vector<std::string>& tags) {
    for (const LabelKind kind : label_kinds) {
      const auto entry = metadata.find(std::string(to_string(kind)));
      const bool is_label =
          kind != LabelKind::tag && entry != metadata.end() &&
          (!std::holds_alternative<Allocation>(object) || uses_labels(Table::allocations, kind));
      if (is_label) entry->second = name_now(kind, entry->second, is_lost);
    }
    std::vector<std::string> renamed;
    for (const std::string& tag : tags) {
      bool ignored = false;  // A tag is only a word, so it cannot come to mean something else.
      std::string name = name_now(LabelKind::tag, tag, ignored);
      // A rename adds no duplicate, but the duplicates that the object had come back.
      if (name == tag || std::ranges::find(tags, name) == tags.end())
        renamed.push_back(std::move(name));
    }
    tags = std::move(renamed);
  };
  if (labels_before_.empty()) return true;
  if (auto* const vlan = std::get_if<Vlan>(&object); vlan != nullptr && !vlan->group.empty())
    vlan->group = name_now(vlan->is_grouped_by_site() ? LabelKind::site : LabelKind::vlan_group,
                           vlan->group, is_lost);
  std::visit([&follow](auto& one) { edit_names(one, follow); }, object);
  return !is_lost;
}

// A network that this undo lists leaves the VLAN or has been in it before.
bool Undoing::has_other_networks(const VlanPlace& place) const {
  const auto is_other = [this](const Network& network) {
    return network.revision != decision_.revision &&
           !listed_.contains({ObjectKind::network, network.id.value()});
  };
  return find_network_of(plan_, place, is_other) != nullptr;
}

// `network` has its labels' present names, and `place` is where its VLAN was before the write.
void Undoing::follow_vlan(Network& network, const VlanPlace& place) {
  const Catalog& catalog = plan_.catalog();
  const auto is_listed = [this](const Vlan& vlan) {
    return listed_.contains({ObjectKind::vlan, vlan.id.value()});
  };
  const auto found = vlans_before_.find(place);
  const Vlan* const before = found != vlans_before_.end() ? found->second : nullptr;
  if (before != nullptr && is_listed(*before)) return;
  if (const Vlan* const same = before != nullptr ? catalog.vlan(before->id) : nullptr) {
    // The rename of a VLAN group does not move a VLAN that belongs to the site of the same name.
    const auto followed = vlan_place_of(metadata_of(network));
    const bool has_strayed = followed != place && followed != same->place();
    if (has_strayed || (same->revision > command_.revision &&
                        (same->place() != before->place() || same->name != before->name)))
      edit_names(network,
                 [&](Metadata& metadata, auto&) { stay_in_vlan(decision_, *same, metadata); });
    return;
  }
  const auto wanted = vlan_place_of(metadata_of(network));
  if (!wanted) return;
  const Vlan* const other = catalog.vlan(*wanted);
  if (other == nullptr) {
    if (before != nullptr && !is_permanent(*before)) ended_vlans_.emplace(*wanted, before);
    return;
  }
  const bool is_stranger =
      other->revision > command_.revision || (before != nullptr && has_other_networks(*wanted));
  if (is_stranger && !is_listed(*other))
    conflict(network, fmt::format("cannot return to its VLAN, because the VID {} now belongs to {}",
                                  wanted->vid, to_string(other->id)));
}

void Undoing::follow_references(PlanObject& earlier, PlanObject* later) {
  const auto place_of = [](const PlanObject* object) -> std::optional<VlanPlace> {
    const auto* const network = std::get_if<Network>(object);
    return network != nullptr ? vlan_place_of(metadata_of(*network)) : std::nullopt;
  };
  const auto place = place_of(&earlier);
  const bool changes_vlan = place && place != place_of(later);
  if (later != nullptr) static_cast<void>(follow_labels(*later));
  if (!follow_labels(earlier))
    conflict(earlier, "had a site, tenant, role or VLAN group whose name now belongs to another");
  else if (changes_vlan)
    follow_vlan(std::get<Network>(earlier), *place);
}

// The audit entry lets the undo of an earlier write recognize the VLAN under its new id.
void Undoing::restore_ended_vlans() {
  for (const auto& [place, before] : ended_vlans_) {
    if (plan_.catalog().vlan(place) != nullptr) continue;
    Vlan vlan = *before;
    vlan.id = decision_.implied.next_id<Vlan>();
    vlan.group = place.group;
    put_record(decision_, vlan);
    plan_.touch(place);
    decision_.audit(std::string(restored_action), to_string(before->id),
                    fmt::format("Restored {} as {}", to_string(place), to_string(vlan.id)));
  }
}

// Networks that joined later have a copy of the name that the undo takes away.
void Undoing::update_vlan_names() {
  if (!has_address_rules()) return;
  for (const Step& step : steps_of(ObjectKind::vlan)) {
    const Vlan* const now = step.current<Vlan>();
    const Vlan* const earlier = step.earlier<Vlan>();
    if (now == nullptr || earlier == nullptr || now->name == earlier->name) continue;
    for (const NetworkId id : networks_of(plan_, earlier->place())) {
      const Network& network = plan_.network(id)->network;
      const std::string* const name = find_value(metadata_of(network), vlan_name_key);
      if (network.revision == decision_.revision || name == nullptr || *name != now->name) continue;
      Metadata metadata = metadata_of(network);
      // An inherited name may belong to another VRF.
      if (has_inherited_name(*earlier)) metadata.erase(std::string(vlan_name_key));
      link_to(*earlier, metadata);
      decision_.decide(UpdateNetwork{.id = id, .metadata = replacing_with(metadata)});
    }
  }
}

}  // namespace ipam
