// Creates, changes, merges and deletes labels. Renaming or merging a label rewrites the objects
// that use its name.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/ascii.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {
namespace {

std::string title_of(const Label& label) { return RecordKind<Label>::title(label); }

Checked check_unique(const LabelTable& labels, const Label& label) {
  if (const auto other = labels.find_name(label.kind, label.name); other && other->id != label.id)
    return std::unexpected(
        Error{ErrorCode::label_exists,
              fmt::format("the {} already exists as {}", title_of(label), to_string(other->id))});
  if (const auto other = labels.find_slug(label.kind, label.slug); other && other->id != label.id)
    return std::unexpected(
        Error{ErrorCode::label_exists,
              fmt::format("the {} ({}) already has the slug {}; choose another slug",
                          title_of(*other), to_string(other->id), label.slug)});
  return {};
}

// Returns the labels that refer to this label, up to moves_max + 1 of them. The result is empty
// before command version 4.
std::vector<LabelId> referrers_of(const Decision& decision, const LabelName& name) {
  std::vector<LabelId> ids;
  if (!decision.rules.labels_refer_to_labels) return ids;
  const TermIndex& index = decision.plan.catalog().label_references();
  index.visit(Term::label(name.kind, name.name), 0, [&](std::uint64_t id) {
    ids.emplace_back(id);
    return ids.size() <= moves_max;
  });
  return ids;
}

// Fills the gaps in `survivor` from `merged`. It copies the description if `survivor` has none, and
// every metadata key that `survivor` lacks. A warning names the other values of `merged`.
template <class Record>
Checked inherit_missing(Decision& decision, Record& survivor, const Record& merged) {
  if (survivor.description.empty()) survivor.description = merged.description;
  survivor.metadata.insert(merged.metadata.begin(), merged.metadata.end());
  ChangedFields dropped;
  dropped.add(!merged.description.empty() && merged.description != survivor.description,
              "description");
  for (const auto& [key, value] : merged.metadata)
    dropped.add(survivor.metadata.at(key) != value, key);
  TRY_VOID(patch_metadata(survivor.metadata, {}));
  if (!dropped.names().empty())
    decision.warn(fmt::format("The merge drops these values of {}: {:.1000}.", to_string(merged.id),
                              dropped.names()));
  return {};
}

// Rewrites the objects that use a renamed label, each through its normal update command. Every
// network keeps its VLAN. If the two labels have different ids, this is a merge, which also merges
// VLANs that have the same VID.
class Renaming {
 public:
  Renaming(Decision& decision, const Label& before, const Label& after)
      : decision_(decision),
        plan_(decision.plan),
        kind_(before.kind),
        from_(before.name),
        to_(after.name),
        is_merge_(before.id != after.id) {}

  // Rewrites all objects that use the label. After an error, the caller must roll back the changes.
  Checked run() {
    std::set<NetworkId> networks = users<NetworkId>(Table::networks);
    std::set<VlanId> vlans = users<VlanId>(Table::vlans);
    const std::set<VlanId> moving = vlans_of_group();
    for (const VlanId id : moving) {
      const std::vector<NetworkId> linked = networks_of(plan_, plan_.catalog().vlan(id)->place());
      networks.insert(linked.begin(), linked.end());
      vlans.insert(id);
      if (networks.size() > moves_max) break;
    }
    const auto allocations = users<AllocationId>(Table::allocations);
    const auto reservations = users<ReservationId>(Table::reservations);
    if (decision_.rules.pools_keep_their_tag && kind_ == LabelKind::tag &&
        from_ == dhcp_pool_tag && !reservations.empty())
      return std::unexpected(
          Error{ErrorCode::invalid_argument,
                fmt::format("the tag dhcp was not changed, because {} and all other DHCP pools "
                            "would stop being pools; merge other spellings into dhcp instead",
                            to_string(*reservations.begin()))});
    const std::vector<LabelId> labels = referrers_of(decision_, {kind_, from_});
    TRY_VOID(decision_.count_rewrites(
        networks.size() + vlans.size() + allocations.size() + reservations.size() + labels.size(),
        fmt::format("the {} {}", noun_of(kind_), from_)));

    std::map<NetworkId, VlanId> links;
    for (const NetworkId id : networks) {
      const Vlan* const vlan = plan_.catalog().vlan_of(plan_.network(id)->network);
      links.emplace(id, vlan != nullptr ? vlan->id : VlanId());
    }
    for (const VlanId id : vlans) TRY_VOID(rewrite(*plan_.catalog().vlan(id), moving.contains(id)));
    for (const auto& [id, vlan] : links)
      TRY_VOID(rewrite<UpdateNetwork>(plan_.network(id)->network, vlan));
    for (const AllocationId id : allocations)
      TRY_VOID(rewrite<UpdateAllocation>(plan_.allocation(id).unpacked()));
    for (const ReservationId id : reservations)
      TRY_VOID(rewrite<UpdateReservation>(*plan_.reservation(id)));
    for (const LabelId id : labels)
      TRY_VOID(rewrite_reference(plan_.catalog().labels().find(id).value()));
    return {};
  }

 private:
  // Returns the objects of this table that use the label, up to moves_max + 1 of them.
  template <class Id>
  std::set<Id> users(Table table) const {
    std::set<Id> ids;
    if (!uses_labels(table, kind_)) return ids;
    plan_.catalog().terms(table).visit(Term::label(kind_, from_), 0, [&](std::uint64_t id) {
      ids.emplace(id);
      return ids.size() <= moves_max;
    });
    return ids;
  }

  // Returns the VLANs whose group is the renamed label. A site and a VLAN group with the same name
  // share one set of VIDs. Even so, renaming the site must not move the group's VLANs, and vice
  // versa.
  std::set<VlanId> vlans_of_group() const {
    std::set<VlanId> ids;
    if (kind_ != LabelKind::site && kind_ != LabelKind::vlan_group) return ids;
    const auto& vlans = plan_.catalog().vlans_by_place();
    for (auto it = vlans.lower_bound({from_, 0}); it != vlans.end() && it->first.group == from_;
         ++it)
      if (is_grouped_by_site(plan_, *it->second) == (kind_ == LabelKind::site))
        ids.insert(it->second->id);
    return ids;
  }

  void rename_in(std::vector<std::string>& tags, Metadata& metadata) const {
    if (kind_ == LabelKind::tag && is_merge_ && std::ranges::contains(tags, to_))
      std::erase(tags, from_);
    if (kind_ == LabelKind::tag) return std::replace(tags.begin(), tags.end(), from_, to_);
    const auto it = metadata.find(std::string(to_string(kind_)));
    if (it != metadata.end() && it->second == from_) it->second = to_;
  }

  Checked rewrite(Vlan vlan, bool moves) {
    rename_in(vlan.tags, vlan.metadata);
    if (moves) vlan.group = to_;
    const Vlan* const other = plan_.catalog().vlan(vlan.place());
    if (other != nullptr && other->id != vlan.id)
      return is_merge_ ? merge_vlans(*other, vlan) : std::unexpected(vlan_exists(*other));
    return store(std::move(vlan));
  }

  Checked merge_vlans(Vlan survivor, const Vlan& merged) {
    survivors_.emplace(merged.id, survivor.id);
    // A VLAN that is not permanent has no data to merge, and is deleted with its last network.
    if (!is_permanent(merged)) return {};
    const std::string title = to_string(plan_.catalog().vlan(merged.id)->place());
    if (decision_.rules.merged_vlans_need_one_name && !survivor.name.empty() &&
        !merged.name.empty() && !base::equal_ignoring_case(survivor.name, merged.name))
      return std::unexpected(
          Error{ErrorCode::invalid_argument,
                fmt::format("the {} {} was not merged, because {} ({}) and {} ({}) would become "
                            "one VLAN; first give them the same name or different VIDs",
                            noun_of(kind_), from_, title, merged.name, to_string(survivor.place()),
                            survivor.name)});
    delete_record(decision_, merged.id);
    decision_.audit("vlan_deleted", to_string(merged.id),
                    fmt::format("Merged {} into {}", title, to_string(survivor.place())));
    const Vlan before = survivor;
    TRY_VOID(inherit_missing(decision_, survivor, merged));
    if (survivor.name.empty()) survivor.name = merged.name;
    for (const std::string& tag : merged.tags)
      if (!std::ranges::contains(survivor.tags, tag)) survivor.tags.push_back(tag);
    if (survivor.tags.size() > tags_max)
      return std::unexpected(
          Error{ErrorCode::invalid_argument,
                fmt::format("the {} {} was not merged, because {} would have more than {} tags; "
                            "remove some of them first",
                            noun_of(kind_), from_, to_string(survivor.place()), tags_max)});
    survivor.is_implicit = survivor.is_implicit && merged.is_implicit;
    return survivor == before ? Checked() : store(std::move(survivor));
  }

  Checked store(Vlan vlan) {
    const Vlan changed = put_record(decision_, std::move(vlan));
    const bool keeps_names = decision_.rules.named_vlans_stay;
    if (keeps_names ? is_permanent(changed) : !changed.is_implicit)
      decision_.audit("vlan_updated", to_string(changed.id),
                      fmt::format("Updated {}: {}", to_string(changed.place()), to_string(kind_)));
    return {};
  }

  Checked rewrite_reference(const Label& label) {
    const Metadata metadata = with_renamed_reference(label, {kind_, from_}, to_);
    for (const auto& entry : metadata)
      if (entry.second.size() > metadata_value_bytes_max)
        return std::unexpected(
            Error{ErrorCode::invalid_argument,
                  fmt::format("the {} {} was not renamed, because the {} of the {} would exceed "
                              "{} bytes; choose a shorter name",
                              noun_of(kind_), from_, entry.first, title_of(label),
                              metadata_value_bytes_max)});
    Outcome outcome =
        decision_.decide(UpdateLabel{.id = label.id, .metadata = replacing_with(metadata)});
    if (auto* const error = std::get_if<Error>(&outcome)) return std::unexpected(std::move(*error));
    return decision_.check_cost();
  }

  template <class Update>
  Checked rewrite(const auto& object, VlanId link = {}) {
    std::vector<std::string> tags = object.tags;
    Metadata metadata = metadata_of(object);
    rename_in(tags, metadata);
    const auto survivor = survivors_.find(link);
    const bool is_relinked = survivor != survivors_.end();
    const Vlan* const vlan = plan_.catalog().vlan(is_relinked ? survivor->second : link);
    // A network that leaves its VLAN must not keep that VLAN's name.
    if (const std::string* const name = find_value(metadata, vlan_name_key);
        is_relinked && name != nullptr && *name != vlan->name)
      metadata.erase(std::string(vlan_name_key));
    if (vlan != nullptr && vlan_place_of(metadata) != vlan->place())
      stay_in_vlan(decision_, *vlan, metadata);
    Outcome outcome = decision_.decide(
        Update{.id = object.id, .tags = std::move(tags), .metadata = replacing_with(metadata)});
    if (auto* const error = std::get_if<Error>(&outcome)) return std::unexpected(std::move(*error));
    return decision_.check_cost();
  }

  Decision& decision_;
  const AddressPlan& plan_;
  const LabelKind kind_;
  const std::string from_, to_;
  const bool is_merge_;
  // Maps the id of each merged VLAN to the id of the VLAN that replaces it.
  std::map<VlanId, VlanId> survivors_;
};

Outcome merge_label(Decision& decision, const Label& merged, LabelId into) {
  std::optional<Label> survivor = decision.plan.catalog().labels().find(into);
  if (!survivor) return record_not_found(into);
  if (survivor->id == merged.id || survivor->kind != merged.kind)
    return Error{ErrorCode::invalid_argument,
                 fmt::format("the {} cannot be merged into the {}; choose another {}",
                             title_of(merged), title_of(*survivor), noun_of(merged.kind))};
  if (auto checked = inherit_missing(decision, *survivor, merged); !checked) return checked.error();
  survivor->is_implicit = false;
  Attempt attempt(decision);
  put_record(decision, *survivor);
  decision.audit("label_updated", to_string(into),
                 fmt::format("Merged {} into {}", title_of(merged), survivor->name));
  if (auto checked = Renaming(decision, merged, *survivor).run(); !checked) {
    attempt.undo();
    return checked.error();
  }
  // Delete the merged label. If a grant refers to it, the deletion fails, and the label is kept
  // without an error.
  if (!merged.is_implicit) decision.decide(DeleteLabel{merged.id});
  attempt.keep();
  decision.plan.touch(LabelName{merged.kind, merged.name});
  return decision.plan.catalog().labels().find(into).value();
}

}  // namespace

Checked Decision::count_rewrites(std::size_t count, std::string_view subject) {
  if (moves + count > moves_max)
    return std::unexpected(
        Error{ErrorCode::too_much_to_move,
              fmt::format("{} was not changed, because more than {} objects would have to be "
                          "rewritten at once; edit some of them separately first",
                          subject, moves_max)});
  moves += count;
  return {};
}

Outcome Decision::decide(const CreateLabel& command) {
  const LabelTable& labels = plan.catalog().labels();
  Label label = record_from(command);
  if (const auto existing = labels.find_name(label.kind, label.name);
      existing && existing->is_implicit && is_importing) {
    label.id = existing->id;
    if (label.slug.empty()) label.slug = existing->slug;
  }
  if (auto checked = check_unique(labels, label); !checked) return checked.error();
  // An implicit label keeps the ID that clients have already seen.
  if (!label.id) {
    label.id = implied.next_id<Label>();
    if (!labels.find_in_netbox_api(label.kind, netbox_id_of_label))
      label.netbox_id = netbox_id_of_label;
  }
  if (label.slug.empty()) label.slug = implied.free_slug(label.kind, label.name, label.id);
  label = put_record(*this, label);
  audit("label_created", to_string(label.id), "Created " + title_of(label));
  return label;
}

Outcome Decision::decide(const UpdateLabel& command) {
  const auto before = plan.catalog().labels().find(command.id);
  if (!before) return record_not_found(command.id);
  if (command.into) return merge_label(*this, *before, command.into);
  Label after = *before;
  after.is_implicit = false;
  if (after.kind == LabelKind::tag && command.name.value_or(after.name).size() > tag_bytes_max)
    return Error{ErrorCode::invalid_argument,
                 fmt::format("a tag is longer than {} bytes", tag_bytes_max)};
  if (auto checked = apply_update(after, command); !checked) return checked.error();
  // If the slug was derived from the old name, it is derived again from the new name.
  const bool is_renamed = after.name != before->name;
  if (!command.slug && is_renamed && before->slug == slug_of(before->name)) after.slug.clear();
  if (after.slug.empty()) after.slug = implied.free_slug(after.kind, after.name, after.id);
  if (after == *before) return after;
  if (auto checked = check_unique(plan.catalog().labels(), after); !checked) return checked.error();

  Attempt attempt(*this);
  after = put_record(*this, after);
  const std::string fields = changed_fields(*before, after);
  audit("label_updated", to_string(after.id),
        is_renamed
            ? fmt::format("Renamed {} to {}", title_of(*before), after.name)
            : fmt::format("Updated {}{}{}", title_of(after), fields.empty() ? "" : ": ", fields));
  if (auto renamed = is_renamed ? Renaming(*this, *before, after).run() : Checked(); !renamed) {
    attempt.undo();
    return renamed.error();
  }
  attempt.keep();
  // Mark the old name as touched, so that it gets an implicit label if a network still needs it as
  // the group of its VLAN.
  if (is_renamed) plan.touch(LabelName{before->kind, before->name});
  return after;
}

Outcome Decision::decide(const DeleteLabel& command) {
  const auto label = plan.catalog().labels().find(command.id);
  if (!label) return record_not_found(command.id);
  plan.note_steps(plan.grants().all().size());
  if (const Grant* const grant = plan.grants().first_with_label(label->id))
    return Error{ErrorCode::label_in_use,
                 fmt::format("the {} was not deleted, because {} uses it; first delete that grant",
                             title_of(*label), to_string(grant->id))};
  if (const std::uint64_t count = plan.catalog().use_count(label->kind, label->name); count > 0)
    return Error{ErrorCode::label_in_use,
                 fmt::format("the {} was not deleted, because {} {} it; first remove it from them",
                             title_of(*label), count, count == 1 ? "object uses" : "objects use")};
  if (const LabelName name{label->kind, label->name}; implied.is_used(name)) {
    const std::vector<LabelId> labels = referrers_of(*this, name);
    const auto user = labels.empty() ? std::nullopt : plan.catalog().labels().find(labels.front());
    return Error{ErrorCode::label_in_use,
                 fmt::format("the {} was not deleted, because {} uses it; first remove it there",
                             title_of(*label), user ? "the " + title_of(*user) : "a VLAN")};
  }
  delete_record(*this, label->id);
  audit("label_deleted", to_string(label->id), "Deleted " + title_of(*label));
  return std::monostate();
}

}  // namespace ipam
