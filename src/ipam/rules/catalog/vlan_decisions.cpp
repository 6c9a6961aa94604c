// Creates, changes and deletes VLANs.
#include <fmt/format.h>

#include <algorithm>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/catalog/inherited_labels.hpp"
#include "ipam/rules/catalog/vid_ranges.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {
namespace {

std::optional<std::uint32_t> lowest_free_vid(Decision& decision, const std::string& group,
                                             std::vector<VidRange> ranges) {
  std::ranges::sort(ranges, {}, &VidRange::first);
  std::uint32_t vid = vid_min;
  for (const VidRange& range : ranges) {
    const std::uint32_t from = std::max(vid, range.first);
    vid = std::max(from,
                   std::min(decision.plan.catalog().next_free_vid(group, from), range.last + 1));
    decision.plan.note_steps(!decision.rules.used_vids_cost_no_steps ? vid - from : 1);
    if (vid <= range.last) return vid;
  }
  return std::nullopt;
}

Error no_free_vid(const std::string& group, const std::vector<VidRange>& ranges) {
  std::string text = "no VID is free";
  for (const VidRange& range : ranges)
    text += fmt::format("{} from {} to {}", &range == ranges.data() ? "" : " or", range.first,
                        range.last);
  if (!group.empty()) text += " in " + group;
  return {ErrorCode::no_free_vid, text + "; choose another range, or delete an unused VLAN"};
}

std::string title_of(const Vlan& vlan) {
  return to_string(vlan.place()) + (vlan.name.empty() ? "" : " (" + vlan.name + ")");
}

}  // namespace

Error vlan_exists(const Vlan& existing) {
  return {ErrorCode::vlan_exists,
          fmt::format("{} already exists as {}", title_of(existing), to_string(existing.id))};
}

std::vector<NetworkId> networks_of(const AddressPlan& plan, const VlanPlace& place) {
  std::vector<NetworkId> ids;
  plan.catalog().terms(Table::networks).visit(Term::link(place), 0, [&](std::uint64_t id) {
    if (vlan_place_of(metadata_of(plan.network(NetworkId(id))->network)) == place)
      ids.emplace_back(id);
    return ids.size() <= moves_max;
  });
  return ids;
}

bool is_grouped_by_site(const AddressPlan& plan, const Vlan& vlan) {
  if (!vlan.is_implicit || vlan.is_grouped_by_site()) return vlan.is_grouped_by_site();
  const TermIndex& index = plan.catalog().terms(Table::networks);
  const NetworkState* const oldest = plan.network(NetworkId(index.first(Term::link(vlan.place()))));
  return oldest != nullptr && !vlan.group.empty() &&
         find_value(metadata_of(oldest->network), vlan_group_key) == nullptr;
}

Checked link_to_vlan(const Decision& decision, VrfId vrf, VlanId id, Metadata& metadata) {
  if (!id) return {};
  const AddressPlan& plan = decision.plan;
  const Vlan* const vlan = plan.catalog().vlan(id);
  if (vlan == nullptr) return std::unexpected(record_not_found(id));
  inherit_site(*vlan, is_grouped_by_site(plan, *vlan), metadata);
  join_vlan(decision, vrf, *vlan, metadata);
  return patch_metadata(metadata, {});
}

MetadataPatch replacing_with(const Metadata& metadata) {
  return {.clears = true, .entries = {metadata.begin(), metadata.end()}};
}

Outcome Decision::decide(const CreateVlan& command) {
  Vlan vlan = record_from(command);
  if (vlan.vid == 0) {
    const auto ranges =
        command.ranges.empty() ? vid_ranges_of(plan.catalog(), vlan.group) : command.ranges;
    if (!ranges)
      return Error{ErrorCode::invalid_argument,
                   fmt::format("no VID was chosen, because the label {} has invalid VID ranges; "
                               "set them to a value such as 100-199,300-399",
                               vlan.group)};
    const auto vid = lowest_free_vid(*this, vlan.group, *ranges);
    if (!vid) return no_free_vid(vlan.group, *ranges);
    vlan.vid = *vid;
  }
  const Vlan* const existing = plan.catalog().vlan(vlan.place());
  if (existing != nullptr && !(existing->is_implicit && is_importing))
    return vlan_exists(*existing);
  vlan.id = existing != nullptr ? existing->id : implied.next_id<Vlan>();
  Vlan added = put_record(*this, std::move(vlan));
  audit("vlan_created", to_string(added.id), "Created " + title_of(added));
  return added;
}

Outcome Decision::decide(const UpdateVlan& command) { return update_vlan(*this, command, false); }

Outcome update_vlan(Decision& decision, const UpdateVlan& command, bool states_name) {
  const AddressPlan& plan = decision.plan;
  if (plan.catalog().vlan(command.id) == nullptr) return record_not_found(command.id);
  const Vlan before = *plan.catalog().vlan(command.id);
  Vlan after = before;
  // Keep `is_implicit` set for an inherited name until a request names the VLAN explicitly. The
  // flag hides the name from tokens that are limited to other VRFs.
  after.is_implicit = decision.rules.named_vlans_stay && !states_name &&
                      has_inherited_name(before) &&
                      command.name.value_or(before.name) == before.name;
  if (before.is_implicit && is_grouped_by_site(plan, before))
    after.metadata.emplace(site_key, before.group);
  if (auto checked = apply_update(after, command); !checked) return checked.error();
  if (after == before) return before;
  const Vlan* const other = plan.catalog().vlan(after.place());
  if (other != nullptr && other->id != after.id) return vlan_exists(*other);

  const bool relinks = after.place() != before.place() || after.name != before.name;
  const auto networks = relinks ? networks_of(plan, before.place()) : std::vector<NetworkId>();
  if (auto checked = decision.count_rewrites(networks.size(), title_of(before)); !checked)
    return checked.error();
  Attempt attempt(decision);
  after = put_record(decision, std::move(after));
  const std::string fields = changed_fields(before, after);
  decision.audit(
      "vlan_updated", to_string(after.id),
      fmt::format("Updated {}{}{}", title_of(after), fields.empty() ? "" : ": ", fields));
  for (const NetworkId id : networks) {
    Metadata metadata = metadata_of(plan.network(id)->network);
    stay_in_vlan(decision, after, metadata);
    Outcome outcome =
        decision.decide(UpdateNetwork{.id = id, .metadata = replacing_with(metadata)});
    if (!std::holds_alternative<Error>(outcome)) continue;
    attempt.undo();
    return outcome;
  }
  attempt.keep();
  if (after.is_implicit) decision.plan.touch(LabelName{LabelKind::vlan_group, after.group});
  return after;
}

Outcome Decision::decide(const DeleteVlan& command) {
  const Vlan* const vlan = plan.catalog().vlan(command.id);
  if (vlan == nullptr) return record_not_found(command.id);
  if (const auto networks = networks_of(plan, vlan->place()); !networks.empty())
    return Error{ErrorCode::vlan_in_use,
                 fmt::format("{} was not deleted, because {}{} it; first move the networks to "
                             "another VLAN or delete them",
                             title_of(*vlan),
                             to_string(plan.network(networks.front())->network.prefix),
                             networks.size() == 1 ? " uses" : " and other networks use")};
  std::string details = "Deleted " + title_of(*vlan);
  delete_record(*this, command.id);
  audit("vlan_deleted", to_string(command.id), std::move(details));
  return std::monostate();
}

}  // namespace ipam
