#include "ipam/rules/access/grant_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/assert.hpp"
#include "ipam/rules/addresses/taking.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"

namespace ipam {
namespace {

constexpr std::size_t groups_in_refusal_max = 10;

bool has_grant(Decision& decision, const Position& position, Role role,
               const GroupGrants::Visit& accepts = {}) {
  std::uint64_t steps = 0;
  const bool is_found = decision.permissions->any(position, role, accepts, steps);
  decision.plan.note_steps(steps);
  return is_found;
}

Position counted_position(Decision& decision, VrfId vrf, const Prefix& prefix) {
  std::uint64_t steps = 0;
  const Position position = position_of(decision.plan, vrf, prefix, steps);
  decision.plan.note_steps(steps);
  return position;
}

std::string position_name(const Decision& decision, const Position& position) {
  const VrfState* const vrf = decision.plan.vrf(position.vrf);
  return to_string(position.prefix) + (vrf != nullptr ? in_vrf(vrf->vrf) : "");
}

// The text is stored under an idempotency key, so it must be the same on every node.
Error grant_refusal(const Decision& decision, std::string_view reason) {
  std::vector<std::string_view> groups = decision.permissions->group_names();
  const std::size_t count = groups.size();
  groups.resize(std::min(count, groups_in_refusal_max));
  const std::string names =
      count == 0 ? "no group"
                 : fmt::format("the group{} {}{}", count == 1 ? "" : "s", fmt::join(groups, ", "),
                               count > groups.size() ? " and others" : "");
  return {ErrorCode::forbidden,
          fmt::format("{}; {} is in {}. Nothing was changed. An admin can add a grant", reason,
                      decision.actor, names)};
}

Error missing_role(const Decision& decision, Role role, const Position& position,
                   std::string_view purpose = {}) {
  return grant_refusal(decision, fmt::format("the role {} in {} is required{}{}", to_string(role),
                                             position_name(decision, position),
                                             purpose.empty() ? "" : " ", purpose));
}

bool is_service_key(std::string_view key) {
  return key.starts_with("dns.") || key.starts_with("dhcp.");
}

bool has_service_keys_of(const Metadata& metadata, const Metadata& other) {
  return std::ranges::all_of(other, [&](const auto& entry) {
    if (!is_service_key(entry.first)) return true;
    const std::string* const value = find_value(metadata, entry.first);
    return value != nullptr && *value == entry.second;
  });
}

template <class Body, class... Listed>
concept OneOf = (std::is_same_v<Body, Listed> || ...);

struct GrantCheck {
  Decision& decision;
  const AddressPlan& plan = decision.plan;

  using Result = std::optional<Error>;

  Result in(NetworkId id, Role role, std::string_view purpose = {}) const {
    const NetworkState* const state = plan.network(id);
    return state != nullptr ? check_role_in(decision, role, state->network, purpose) : std::nullopt;
  }
  Result in(AllocationId id) const {
    const PackedAllocation allocation = plan.allocation(id);
    return allocation ? in(allocation.network_id(), Role::allocator) : std::nullopt;
  }
  Result in(ReservationId id) const {
    const Reservation* const reservation = plan.reservation(id);
    return reservation != nullptr ? in(reservation->network_id, Role::editor) : std::nullopt;
  }
  Result somewhere(Role role) const {
    if (includes(decision.permissions->highest_role(), role)) return std::nullopt;
    return grant_refusal(decision, fmt::format("the role {} is required", to_string(role)));
  }
  Result everywhere() const {
    if (decision.permissions->edits_everything()) return std::nullopt;
    return grant_refusal(decision,
                         "changing VRFs, VLANs or labels requires the role editor for "
                         "the whole address plan");
  }

  Result operator()(const Allocate&) const { return somewhere(Role::allocator); }
  Result operator()(const Release& command) const { return in(command.id); }
  Result operator()(const RenewLease& command) const { return in(command.id); }
  Result operator()(const ReleaseNetwork& command) const { return in(command.id, Role::allocator); }
  Result operator()(const UpdateAllocation& command) const {
    if (auto error = in(command.id)) return error;
    const PackedAllocation held = plan.allocation(command.id);
    if (!held || !command.metadata) return std::nullopt;
    const Metadata before = metadata_of(held.unpacked());
    if (role_for_metadata(before, patched(before, *command.metadata)) == Role::allocator)
      return std::nullopt;
    return in(held.network_id(), Role::editor, service_metadata_purpose);
  }

  // An import resolves the network of a row first, and then checks the row again.
  Result operator()(const CreateReservation& command) const {
    return in(command.network_id, Role::editor);
  }
  Result operator()(const UpdateReservation& command) const { return in(command.id); }
  Result operator()(const DeleteReservation& command) const { return in(command.id); }

  // footprint.hpp also checks everything that these commands go on to change.
  Result operator()(const CreateNetwork& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return std::nullopt;
    Needs needs;
    needs.add(decision, vrf->vrf.id, command.prefix);
    return check_needs(decision, needs);
  }
  Result operator()(const UpdateNetwork& command) const { return in(command.id, Role::editor); }
  Result operator()(const DeleteNetwork& command) const { return in(command.id, Role::editor); }
  Result operator()(const SplitNetwork& command) const { return in(command.id, Role::editor); }
  Result operator()(const CarveNetworks& command) const {
    return command.where ? somewhere(Role::editor) : in(command.parent, Role::editor);
  }
  Result operator()(const MergeNetworks& command) const {
    for (const NetworkId id : command.ids)
      if (auto error = in(id, Role::editor)) return error;
    return std::nullopt;
  }
  Result operator()(const Undo& command) const {
    for (const Reversal& reversal : command.reversals)
      if (changes_vrf_or_catalog(reversal)) return everywhere();
    return somewhere(Role::allocator);
  }

  Result operator()(const Observe& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return std::nullopt;
    Needs needs;
    std::set<NetworkId> seen;
    for (const Sighting& sighting : command.sightings)
      if (const NetworkState* const state = plan.network_of(vrf->vrf.id, sighting.address))
        if (seen.insert(state->network.id).second) needs.add(decision, state->network);
    return needs.positions.empty() ? somewhere(Role::editor) : check_needs(decision, needs);
  }
  Result operator()(const ForgetObservations& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return std::nullopt;
    Needs needs;
    needs.add(decision, vrf->vrf.id, command.within);
    if (auto error = check_needs(decision, needs)) return error;
    // Only a subnet with a site or a tenant of its own can be outside the same grant.
    vrf->tree.for_each_within(command.within, [&](const NetworkState& state) {
      const Metadata& metadata = metadata_of(state.network);
      if (find_value(metadata, site_key) != nullptr || find_value(metadata, tenant_key) != nullptr)
        needs.add(decision, state.network);
    });
    return check_needs(decision, needs);
  }

  // Each operation or row is checked separately.
  template <OneOf<Transaction, Import, RecordRefusal> Body>
  Result operator()(const Body&) const {
    return somewhere(Role::allocator);
  }
  template <OneOf<CreateVrf, UpdateVrf, DeleteVrf, CreateVlan, UpdateVlan, DeleteVlan, CreateLabel,
                  UpdateLabel, DeleteLabel>
                Body>
  Result operator()(const Body&) const {
    return everywhere();
  }
  template <OneOf<CreateToken, RevokeToken, RevokePerson, CreateGrant, DeleteGrant> Body>
  Result operator()(const Body&) const {
    return somewhere(Role::admin);
  }
  template <class Other>
  Result operator()(const Other&) const {
    return grant_refusal(decision, "no grant allows this command");
  }
};

}  // namespace

void Needs::add(Decision& decision, VrfId vrf, const Prefix& prefix) {
  positions.push_back(counted_position(decision, vrf, prefix));
}

void Needs::add(Decision& decision, const Network& network) {
  add(decision, network.vrf, network.prefix);
}

std::optional<Error> check_needs(Decision& decision, const Needs& needs) {
  ASSERT(decision.permissions != nullptr && !needs.positions.empty());
  const auto covers_all = [&](const Grant& grant) {
    decision.plan.note_steps(needs.positions.size());
    return std::ranges::all_of(needs.positions,
                               [&](const Position& position) { return covers(grant, position); });
  };
  const auto allows_all = [&](const Grant& grant) {
    return !(needs.relabeled && grant.has_label()) && !(needs.moved && grant.has_scope()) &&
           covers_all(grant);
  };
  const Position& first = needs.positions.front();
  if (has_grant(decision, first, needs.role, allows_all)) return std::nullopt;

  const auto has_role_at = [&](const Position& one) {
    return has_grant(decision, one, needs.role);
  };
  if (!has_role_at(first)) return missing_role(decision, needs.role, first);
  if (needs.moved)
    return grant_refusal(decision, fmt::format("moving {} to another VRF requires the role editor "
                                               "in the whole of both VRFs",
                                               position_name(decision, *needs.moved)));
  const auto is_labeled = [](const Grant& grant) { return grant.has_label(); };
  if (needs.relabeled && has_grant(decision, *needs.relabeled, needs.role, is_labeled))
    return grant_refusal(decision, fmt::format("the site or the tenant of {} would change, which "
                                               "a grant for a site or a tenant does not allow",
                                               position_name(decision, *needs.relabeled)));
  const auto outside = std::ranges::find_if_not(needs.positions, has_role_at);
  if (outside != needs.positions.end()) return missing_role(decision, needs.role, *outside);
  return missing_role(decision, needs.role, first,
                      "from one grant that also covers everything else that this request changes");
}

std::optional<Error> check_grants(Decision& decision, const CommandBody& body) {
  ASSERT(decision.permissions != nullptr);
  return std::visit(GrantCheck{decision}, body);
}

Role role_for_metadata(const Metadata& before, const Metadata& after) {
  const bool is_same = has_service_keys_of(before, after) && has_service_keys_of(after, before);
  return is_same ? Role::allocator : Role::editor;
}

bool is_free_for_allocators(const AddressPlan& plan, const NetworkState& network,
                            const AddressRange& range) {
  // Recording a host that a scan has found is daily work, and its address counts as free.
  return !find_obstacle(plan, network, range, {.overrides = {.observation = true}});
}

bool has_role_in(Decision& decision, Role role, const Network& network) {
  return decision.permissions == nullptr ||
         has_grant(decision, counted_position(decision, network.vrf, network.prefix), role);
}

std::optional<Error> check_role_in(Decision& decision, Role role, const Network& network,
                                   std::string_view purpose) {
  if (has_role_in(decision, role, network)) return std::nullopt;
  return missing_role(decision, role, {network.vrf, network.prefix}, purpose);
}

}  // namespace ipam
