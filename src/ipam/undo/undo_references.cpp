// Updates the references in objects that an Undo restores (see undoing.hpp). Objects refer to
// labels by name and to VLANs by VID, and those names and VIDs may have changed since the write.
// After the update, the references point to the same labels and VLANs as before the write.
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

// Returns the current name of the label that was called `name` before the write. Sets `is_lost` if
// that label has been deleted and a different label has since been renamed to `name`.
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
      // Ignore `is_lost` for tags. A tag is just a word, so it does not matter if a different label
      // now has its name.
      bool ignored = false;
      std::string name = name_now(LabelKind::tag, tag, ignored);
      // A renamed tag is dropped if the object already has the new name. Duplicates that the object
      // already had are kept.
      if (name == tag || !std::ranges::contains(tags, name)) renamed.push_back(std::move(name));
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

// Returns true if the VLAN has networks that this undo does not change. The changed networks are
// ignored, because they either leave the VLAN or were in it before the write.
bool Undoing::has_other_networks(const VlanPlace& place) const {
  const auto is_other = [this](const Network& network) {
    return network.revision != decision_.revision &&
           !listed_.contains({ObjectKind::network, network.id.value()});
  };
  return find_network_of(plan_, place, is_other) != nullptr;
}

// Keeps the network linked to the VLAN that had the group and VID `place` before the write, even if
// that VLAN has changed since. `left` is the network's group and VID after the write.
// REQUIRES: the label names in `network` have already been updated.
void Undoing::follow_vlan(Network& network, const VlanPlace& place,
                          const std::optional<VlanPlace>& left) {
  const Catalog& catalog = plan_.catalog();
  const auto is_listed = [this](const Vlan& vlan) {
    return listed_.contains({ObjectKind::vlan, vlan.id.value()});
  };
  const auto found = vlans_before_.find(place);
  const Vlan* const before = found != vlans_before_.end() ? found->second : nullptr;
  if (before != nullptr && is_listed(*before)) return;
  if (const Vlan* const same = before != nullptr ? catalog.vlan(before->id) : nullptr) {
    // Updating the label names may have linked the network to the wrong VLAN. For example, renaming
    // a VLAN group does not move a VLAN that belongs to a site with the same name.
    const auto followed = vlan_place_of(metadata_of(network));
    const bool has_strayed = followed != place && followed != same->place();
    // The write itself moved such a VLAN. It has a later revision if another undo has restored it.
    const bool moves_back = decision_.rules.undo_follows_merged_vlans && !is_permanent(*same) &&
                            same->place() == left;
    // This undo deletes the moved VLAN, so restore_ended_vlans() must create it at its old place.
    if (moves_back && followed == place && catalog.vlan(place) == nullptr &&
        !has_other_networks(same->place()))
      ended_vlans_.emplace(place, before);
    if (has_strayed || (same->revision > command_.revision && !moves_back &&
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
  // The network joins the VLAN with which a merge of its site or group has combined its own.
  if (decision_.rules.undo_follows_merged_vlans && before != nullptr && *wanted != place &&
      (before->name.empty() ? other->revision <= command_.revision : before->name == other->name))
    return;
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
  const auto left = place_of(later);
  if (later != nullptr) static_cast<void>(follow_labels(*later));
  if (!follow_labels(earlier))
    conflict(earlier, "had a site, tenant, role or VLAN group whose name now belongs to another");
  else if (place && place != left)
    follow_vlan(std::get<Network>(earlier), *place, left);
}

// Recreates the deleted implicit VLANs that restored networks belong to. Each gets an audit entry
// with its new id, so that a later undo of an earlier write can recognize the VLAN.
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

// Updates `vlan_name` in the networks that joined a VLAN after the write. Those networks hold a
// copy of the VLAN name that the undo reverts.
void Undoing::update_vlan_names() {
  if (!decision_.rules.named_vlans_stay) return;
  for (const Step& step : steps_of(ObjectKind::vlan)) {
    const Vlan* const now = step.current<Vlan>();
    const Vlan* const earlier = step.earlier<Vlan>();
    if (now == nullptr || earlier == nullptr || now->name == earlier->name) continue;
    for (const NetworkId id : networks_of(plan_, earlier->place())) {
      const Network& network = plan_.network(id)->network;
      const std::string* const name = find_value(metadata_of(network), vlan_name_key);
      if (network.revision == decision_.revision || name == nullptr || *name != now->name) continue;
      Metadata metadata = metadata_of(network);
      // An inherited name is not copied, because it may belong to another VRF.
      if (has_inherited_name(*earlier)) metadata.erase(std::string(vlan_name_key));
      link_to(*earlier, metadata);
      decision_.decide(UpdateNetwork{.id = id, .metadata = replacing_with(metadata)});
    }
  }
}

}  // namespace ipam
