#include "ipam/rules/catalog/vlan_naming.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {
namespace {

// Returns the oldest network of the VLAN that satisfies the predicate, or nullptr.
const Network* find_network_of(AddressPlan& plan, const VlanPlace& place, const auto& predicate) {
  const Network* found = nullptr;
  plan.catalog().terms(Table::networks).visit(Term::link(place), 0, [&](std::uint64_t id) {
    plan.note_steps(1);
    const Network& network = plan.network(NetworkId(id))->network;
    if (predicate(network) && vlan_place_of(metadata_of(network)) == place) found = &network;
    return found == nullptr;
  });
  return found;
}

std::string_view vlan_name_in(const Metadata& metadata) {
  const std::string* const name = find_value(metadata, vlan_name_key);
  return name != nullptr ? std::string_view(*name) : std::string_view();
}

bool has_limited_caller(const Decision& decision) {
  return !decision.vrfs.empty() ||
         (decision.permissions != nullptr && !decision.permissions->edits_everything());
}

bool is_used_outside_scope(Decision& decision, const VlanPlace& place) {
  const auto is_foreign = [&](const Network& network) {
    return (!decision.vrfs.empty() && !std::ranges::binary_search(decision.vrfs, network.vrf)) ||
           !has_role_in(decision, Role::editor, network);
  };
  return has_limited_caller(decision) &&
         find_network_of(decision.plan, place, is_foreign) != nullptr;
}

void name_vlan_of(Decision& decision, const Network& network) {
  const std::string_view name = vlan_name_in(metadata_of(network));
  const auto place = vlan_place_of(metadata_of(network));
  if (name.empty() || !place) return;
  const Vlan* const existing = decision.plan.catalog().vlan(*place);
  if (existing != nullptr && is_permanent(*existing)) return;
  if (is_used_outside_scope(decision, *place)) return;
  Vlan vlan{.id = existing != nullptr ? existing->id : decision.implied.next_id<Vlan>(),
            .group = place->group,
            .vid = place->vid,
            .name = std::string(name),
            .is_implicit = true};
  if (is_grouped_by_site(decision.plan, vlan)) vlan.metadata.emplace(site_key, vlan.group);
  const Vlan named = put_record(decision, std::move(vlan));
  decision.audit("vlan_created", to_string(named.id),
                 fmt::format("Created {} ({})", to_string(named.place()), named.name));
}

}  // namespace

void name_vlans(Decision& decision) {
  if (decision.version < command_version_with_address_rules) return;
  // An operation that was rolled back may have noted a network that does not exist.
  for (const NetworkId id : decision.plan.catalog().naming_networks())
    if (const NetworkState* const state = decision.plan.network(id))
      name_vlan_of(decision, state->network);
}

void stay_in_vlan(const Decision& decision, const Vlan& vlan, Metadata& metadata) {
  if (decision.version < command_version_with_address_rules || !vlan.is_implicit)
    return link_to(vlan, metadata);
  link_to({.id = vlan.id,
           .group = vlan.group,
           .vid = vlan.vid,
           .name = std::string(vlan_name_in(metadata))},
          metadata);
}

void join_vlan(const Decision& decision, VrfId vrf, const Vlan& vlan, Metadata& metadata) {
  const auto before = vlan_place_of(metadata);
  stay_in_vlan(decision, vlan, metadata);
  if (decision.version < command_version_with_address_rules || !vlan.is_implicit) return;
  if (!before || before == vlan.place() || vlan_name_in(metadata).empty()) return;
  // The name of the network's former VLAN gives way to the one that its VRF has for this VLAN.
  const Network* const neighbor =
      find_network_of(decision.plan, vlan.place(), [vrf](const Network& network) {
        return network.vrf == vrf && !vlan_name_in(metadata_of(network)).empty();
      });
  metadata.erase(std::string(vlan_name_key));
  if (neighbor != nullptr) metadata.emplace(vlan_name_key, vlan_name_in(metadata_of(*neighbor)));
}

Outcome import_vlan(Decision& decision, const CreateVlan& row, bool is_name_inherited) {
  const Vlan* const existing = decision.plan.catalog().vlan(VlanPlace{row.group, row.vid});
  if (existing != nullptr && !yields_to_row(*existing, is_name_inherited))
    return vlan_exists(*existing);
  if (existing == nullptr || !is_permanent(*existing)) {
    Outcome outcome = decision.decide(row);
    auto* const created = std::get_if<Vlan>(&outcome);
    if (created == nullptr || !is_name_inherited || row.name.empty()) return outcome;
    created->is_implicit = true;
    return put_record(decision, *created);
  }
  UpdateVlan update{.id = existing->id,
                    .status = row.status,
                    .description = row.description,
                    .tags = row.tags,
                    .metadata = MetadataPatch{.clears = false, .entries = {}}};
  update.metadata->entries.insert(row.metadata.begin(), row.metadata.end());
  if (!row.name.empty()) update.name = row.name;
  return update_vlan(decision, update, update.name.has_value());
}

bool is_naming(const Reversal& reversal) {
  const Vlan* const later = reversal.later ? std::get_if<Vlan>(&*reversal.later) : nullptr;
  const Vlan* const earlier = reversal.earlier ? std::get_if<Vlan>(&*reversal.earlier) : nullptr;
  return reversal.id.kind == ObjectKind::vlan && later != nullptr && has_inherited_name(*later) &&
         (earlier == nullptr || (earlier->is_implicit && earlier->name.empty()));
}

void take_back_names(Decision& decision, const Undo& command, std::vector<UndoneObject>& report) {
  AddressPlan& plan = decision.plan;
  std::set<VlanPlace> relinked;
  for (const Catalog::Name& name : plan.catalog().touched())
    if (const auto* const place = std::get_if<VlanPlace>(&name)) relinked.insert(*place);
  for (const Reversal& reversal : command.reversals) {
    if (!is_naming(reversal)) continue;
    const Vlan* const found = plan.catalog().vlan(VlanId(reversal.id.number));
    if (found == nullptr || !has_same_content(*found, reversal.later.value())) continue;
    const Vlan vlan = *found;
    // A limited caller reaches a VLAN only through the networks that its undo changes.
    if (has_limited_caller(decision) && !relinked.contains(vlan.place())) continue;
    // Every network needs a VLAN that the write created. An older VLAN only loses its name.
    const auto needs_it = [&](const Network& network) {
      return !reversal.earlier || vlan_name_in(metadata_of(network)) == vlan.name;
    };
    if (find_network_of(plan, vlan.place(), needs_it) != nullptr) continue;
    decision.changes.push_back(VlanDeleted{vlan.id, false});
    const bool stays = plan.catalog().terms(Table::networks).first(Term::link(vlan.place())) != 0;
    plan.remove_record(vlan.id);
    if (stays)
      put_record(decision,
                 Vlan{.id = vlan.id, .group = vlan.group, .vid = vlan.vid, .is_implicit = true},
                 &vlan);
    const std::string title = display_name(vlan);
    decision.audit(stays ? "vlan_updated" : "vlan_deleted", to_string(vlan.id),
                   fmt::format("{} {}", stays ? "Reverted" : "Deleted", title));
    // What happens to the VLAN would tell a limited token whether another VRF uses it.
    if (!decision.vrfs.empty()) continue;
    report.push_back({stays ? UndoAction::reverted : UndoAction::removed, reversal.id,
                      reversal.id.number, title});
  }
}

}  // namespace ipam
