#include "ipam/rules/access/vlan_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/try.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/access/covered_networks.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"

namespace ipam {
namespace {

// How the site and the tenant of a VLAN compare with those of a network.
struct VlanOwnership {
  // Describes the VLAN's site or tenant if it differs from the network's, and is otherwise empty.
  std::string foreign = {};
  // True if the VLAN has a site or a tenant, and the network has the same one.
  bool matches = false;
  bool is_managed = false;  // The caller's grant covers the VLAN's whole site.
};

VlanOwnership vlan_ownership(Decision& decision, const VlanPlace& place, const Position& position) {
  const Catalog& catalog = decision.plan.catalog();
  const auto is_for_site = [](const Grant& one) { return one.site && !one.tenant && !one.within; };
  VlanOwnership ownership;
  for (const auto& [kind, id] :
       {std::pair(LabelKind::site, position.site), std::pair(LabelKind::tenant, position.tenant)}) {
    const std::string name = vlan_owner_name(catalog, place, kind);
    if (name.empty()) continue;
    const auto label = catalog.labels().find_name(kind, name);
    if (!label || label->id != id)
      return {.foreign = fmt::format("the {} {}", noun_of(kind), name)};
    ownership.matches = true;
    ownership.is_managed =
        kind == LabelKind::site && has_grant(decision, position, Role::editor, is_for_site);
    if (ownership.is_managed) break;
  }
  return ownership;
}

// Returns true if the caller can edit a network that has the term and satisfies the predicate.
bool edits_network_with(Decision& decision, Term term, const auto& predicate) {
  bool is_found = false;
  const auto visit = [&](NetworkId id) {
    decision.plan.note_steps(1);
    const NetworkState* const state = decision.plan.network(id);
    is_found = state != nullptr && predicate(metadata_of(state->network)) &&
               has_role_in(decision, Role::editor, state->network);
    if (is_found) decision.vlan_witness = id;
    return !is_found;
  };
  if (!visit(decision.vlan_witness)) return true;
  std::vector<VrfId> vrfs = decision.vrfs;
  if (vrfs.empty() && decision.plan.vrfs().size() <= searched_vrfs_max)
    for (const auto& entry : decision.plan.vrfs()) vrfs.push_back(entry.first);
  if (vrfs.empty() || vrfs.size() > searched_vrfs_max) {
    decision.plan.catalog().visit_networks(term, {}, visit);
    return is_found;
  }
  // Visit the networks in address order, so that the search can skip those that none of the
  // caller's grants cover.
  for (const VrfId vrf : vrfs) {
    const auto& ordered = decision.plan.networks_in_order(term.in_vrf(vrf));
    for (auto it = ordered.begin(); it != ordered.end();) {
      const Network& network = (*it)->network;
      if (!visit(network.id)) return true;
      const auto next = next_covered_rank(decision, Role::editor, network);
      it = next ? ordered.lower_bound(*next) : ordered.end();
    }
  }
  return false;
}

bool edits_network_in_vlan(Decision& decision, const VlanPlace& place) {
  return edits_network_with(decision, Term::link(place), [&place](const Metadata& metadata) {
    return vlan_place_of(metadata) == place;
  });
}

bool edits_network_in_vlan_group(Decision& decision, const std::string& group) {
  const Term term = Term::label(LabelKind::vlan_group, group);
  return edits_network_with(decision, term, [&group](const Metadata& metadata) {
    const std::string* const own = find_value(metadata, vlan_group_key);
    return own != nullptr && *own == group;
  });
}

// Fails if the network would create a duplicate of its site's VLAN. This happens if the network
// only inherits its site from an enclosing network.
// Grants use the inherited site, but the VLAN's group is selected only by the network's own site.
std::expected<void, std::string> check_no_duplicate_vlan(const Catalog& catalog,
                                                         const VlanMember& member,
                                                         std::uint32_t vid) {
  const auto site = catalog.labels().find(member.position.site);
  if (!site || catalog.vlan(VlanPlace{site->name, vid}) == nullptr ||
      find_value(metadata_of(member.network), vlan_group_key) != nullptr)
    return {};
  return std::unexpected(fmt::format(
      "{0} has no site of its own, so it would join a VLAN {1} without a group instead of VLAN {1} "
      "in {2}. Set its site to {2} as well",
      to_string(member.network.prefix), vid, site->name));
}

}  // namespace

std::expected<void, std::string> check_joining(Decision& decision, const VlanMember& member) {
  const Catalog& catalog = decision.plan.catalog();
  const VlanPlace place = vlan_place_of(metadata_of(member.network)).value();
  if (edits_network_in_vlan(decision, place)) return {};
  if (place.group.empty()) TRY_VOID(check_no_duplicate_vlan(catalog, member, place.vid));

  const auto refusal = [&](std::string_view reason) {
    return fmt::format("{} cannot join {}, because {}", to_string(member.network.prefix),
                       to_string(place), reason);
  };
  const VlanOwnership ownership = vlan_ownership(decision, place, member.position);
  if (!ownership.foreign.empty())
    return std::unexpected(refusal("that VLAN belongs to " + ownership.foreign));
  if (ownership.is_managed) return {};
  if (find_network_of(decision.plan, place, [](const Network&) { return true; }) != nullptr)
    return std::unexpected(refusal("only networks that you cannot edit use that VLAN"));
  if (ownership.matches || !catalog.labels().find_name(LabelKind::vlan_group, place.group) ||
      edits_network_in_vlan_group(decision, place.group))
    return {};
  return std::unexpected(refusal("none of the networks that you can edit is in that VLAN group"));
}

std::expected<void, std::string> check_vlan_naming(Decision& decision, const VlanMember& member) {
  const Metadata& metadata = metadata_of(member.network);
  const VlanPlace place = vlan_place_of(metadata).value();
  const std::string& name = *find_value(metadata, vlan_name_key);
  const Vlan* const vlan = decision.plan.catalog().vlan(place);
  if (vlan != nullptr && vlan->name == name) return {};
  const auto refusal = [&](std::string_view reason) {
    return fmt::format("vlan_name cannot name {}, because {}", to_string(place), reason);
  };
  // A caller who is limited to VRFs must not learn anything about the networks of other VRFs.
  const auto is_readable = [&](const Network& network) {
    return decision.vrfs.empty() || std::ranges::binary_search(decision.vrfs, network.vrf);
  };
  const auto is_foreign = [&](const Network& network) {
    return is_readable(network) && !has_role_in(decision, Role::editor, network);
  };
  if (const Network* const other = find_network_of(decision.plan, place, is_foreign))
    return std::unexpected(refusal(fmt::format(
        "{} uses that VLAN too, and you cannot edit that network", to_string(other->prefix))));
  if (const auto owner = vlan_ownership(decision, place, member.position).foreign; !owner.empty())
    return std::unexpected(refusal("that VLAN belongs to " + owner));
  if (vlan == nullptr || !is_permanent(*vlan)) return {};
  if (!vlan->is_implicit)
    return std::unexpected(
        refusal("only an editor of the whole address plan can rename a VLAN that was created "
                "or renamed directly"));
  // Do not reveal the VLAN's inherited name to a caller who is limited to certain VRFs, unless a
  // network in those VRFs has that name.
  const auto is_same = [vlan](std::string_view own) { return own == vlan->name; };
  if (!decision.vrfs.empty() &&
      find_naming_network(decision.plan, place, decision.vrfs, is_same) == nullptr)
    return {};
  return std::unexpected(
      refusal(fmt::format("it is already named {0}. To correct that name, change vlan_name in a "
                          "network in which it is {0}",
                          vlan->name)));
}

bool has_foreign_vlan(Decision& decision, const Network& network) {
  const Position position = counted_position(decision, network.vrf, network.prefix);
  const auto is_unscoped = [](const Grant& grant) { return !grant.has_scope(); };
  return !has_grant(decision, position, Role::editor, is_unscoped) &&
         !vlan_ownership(decision, vlan_place_of(metadata_of(network)).value(), position)
              .foreign.empty();
}

}  // namespace ipam
