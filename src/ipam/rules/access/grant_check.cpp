#include "ipam/rules/access/grant_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/rules/access/allocator_limits.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"

namespace ipam {
namespace {

constexpr std::size_t groups_in_refusal_max = 10;
constexpr std::size_t scopes_in_refusal_max = 5;
// An import can have a refusal in each row, so the search for scopes is limited too.
constexpr std::size_t grants_read_for_refusal_max = 100;

std::string position_name(const Decision& decision, const Position& position) {
  const VrfState* const vrf = decision.plan.vrf(position.vrf);
  return to_string(position.prefix) + (vrf != nullptr ? in_vrf(vrf->vrf) : "");
}

bool differs_only_in_case(std::string_view one, std::string_view other) {
  return one != other && base::fold_case(one) == base::fold_case(other);
}

// Returns whether the caller may see the label. A caller who is limited to certain VRFs sees only
// the labels that networks in those VRFs use.
bool may_see_label(const Decision& decision, const Label& label) {
  if (decision.vrfs.empty()) return true;
  bool is_seen = false;
  const Term term = Term::label(label.kind, label.name);
  decision.plan.catalog().visit_networks(term, decision.vrfs, [&](NetworkId id) {
    decision.plan.note_steps(1);
    const VrfId vrf = decision.plan.network(id)->network.vrf;
    is_seen = std::ranges::binary_search(decision.vrfs, vrf);
    return !is_seen;
  });
  return is_seen;
}

// Returns a hint for the error message if the position's site or tenant differs from that of a
// grant only in letter case. Otherwise it returns an empty string.
std::string misspelled_scope(Decision& decision, Role role, const Position& position) {
  const LabelTable& labels = decision.plan.catalog().labels();
  for (const auto member : {&Position::site, &Position::tenant}) {
    const auto actual = labels.find(position.*member);
    // Try both slugs that the other spelling can have. If two labels differ only in case, the older
    // label has the plain slug and the newer label's slug ends with "-2".
    for (const std::string_view suffix : {"", "-2"}) {
      if (!actual) break;
      const auto granted = labels.find_slug(actual->kind, slug_of(actual->name).append(suffix));
      if (!granted || !differs_only_in_case(granted->name, actual->name)) continue;
      Position respelled = position;
      respelled.*member = granted->id;
      if (has_grant(decision, respelled, role))
        return fmt::format(" (its {} is {}, but your grant is for {}, and the letter case matters)",
                           noun_of(actual->kind), actual->name, granted->name);
    }
  }
  return {};
}

// Returns a string such as "the networks of the site London within 10.1.0.0/16". It is empty if the
// grant's VRFs have been deleted.
std::string scope_name(const AddressPlan& plan, const Grant& grant) {
  std::string name = "the networks";
  for (const LabelId id : {grant.site, grant.tenant})
    if (const auto label = id ? plan.catalog().find(id) : std::nullopt)
      name += fmt::format(" of the {} {}", noun_of(label->kind), label->name);
  if (grant.within) name += " within " + to_string(*grant.within);
  if (grant.vrfs.empty()) return name;
  std::vector<std::string_view> vrfs;
  for (const VrfId id : grant.vrfs)
    if (const VrfState* const state = plan.vrf(id)) vrfs.push_back(state->vrf.name);
  return vrfs.empty() ? "" : fmt::format("{} in VRF {}", name, fmt::join(vrfs, ", "));
}

// Names the scopes in which the sender's groups have the role. It is empty if there are none.
std::string scopes_with(const Decision& decision, Role role) {
  std::vector<std::string_view> groups = decision.permissions->group_names();
  const Token* const token = decision.permissions->token();
  if (token != nullptr && token->owner) groups.push_back(everybody_group);
  std::vector<std::string> names;
  const auto listed = [&](std::string_view end) {
    return names.empty() ? "" : fmt::format("{}{}", fmt::join(names, ", and for "), end);
  };
  std::size_t read = 0;
  for (const std::string_view name : groups) {
    const GroupGrants* const group = decision.plan.grants().of_group(name);
    if (group == nullptr) continue;
    for (const auto& [id, grant] : group->all()) {
      if (++read > grants_read_for_refusal_max) return listed(", among others");
      std::string scope = includes(grant->role, role) ? scope_name(decision.plan, *grant) : "";
      if (scope.empty() || std::ranges::contains(names, scope)) continue;
      if (names.size() == scopes_in_refusal_max) return listed(", among others");
      names.push_back(std::move(scope));
    }
  }
  return listed("");
}

// The error text must be the same on every node, because it is stored under the command's
// idempotency key. `scopes` says where the sender has the missing role.
Error refusal_with_scopes(const Decision& decision, std::string_view reason,
                          std::string_view scopes) {
  std::vector<std::string_view> groups = decision.permissions->group_names();
  const std::size_t count = groups.size();
  groups.resize(std::min(count, groups_in_refusal_max));
  const std::string names =
      count == 0 ? "no group"
                 : fmt::format("the group{} {}{}", count == 1 ? "" : "s", fmt::join(groups, ", "),
                               count > groups.size() ? " and others" : "");
  const Token* const token = decision.permissions->token();
  const bool has_signed_in =
      token != nullptr && token->owner && decision.rules.refusals_advise_signing_in;
  const std::string advice =
      scopes.empty()
          ? fmt::format("An admin can add a grant{}", has_signed_in ? new_groups_advice : "")
          : fmt::format("You have that role for {}. An admin can add a grant", scopes);
  return {
      ErrorCode::forbidden,
      fmt::format("{}; {} {} {}. Nothing was changed. {}", reason, decision.actor,
                  has_signed_in ? "last signed in with the grants of" : "is in", names, advice)};
}

Error missing_role(Decision& decision, Role role, const Position& position,
                   std::string_view purpose = {}) {
  const std::string reason = fmt::format(
      "the role {} in {} is required{}{}{}", to_string(role), position_name(decision, position),
      purpose.empty() ? "" : " ", purpose, misspelled_scope(decision, role, position));
  return refusal_with_scopes(
      decision, reason,
      decision.rules.refusals_name_what_matters ? scopes_with(decision, role) : "");
}

struct GrantCheck {
  Decision& decision;
  const AddressPlan& plan = decision.plan;

  Checked in(NetworkId id, Role role, std::string_view purpose = {}) const {
    const NetworkState* const state = plan.network(id);
    return state != nullptr ? check_role_in(decision, role, state->network, purpose) : Checked();
  }
  Checked at(NetworkId id, Role role, const Address& address) const {
    const NetworkState* const state = plan.network(id);
    return state != nullptr ? check_role_at(decision, role, state->network, address) : Checked();
  }
  // Checks that the caller has the editor role in the network. An empty `purpose` means that the
  // role is not needed (see allocator_limits.hpp).
  Checked as_editor(NetworkId id, const std::expected<void, std::string>& by_allocator) const {
    return by_allocator.has_value() ? Checked() : in(id, Role::editor, by_allocator.error());
  }
  Checked in(AllocationId id) const {
    const PackedAllocation allocation = plan.allocation(id);
    if (!allocation) return {};
    TRY_VOID(at(allocation.network_id(), Role::allocator, allocation.first()));
    return as_editor(allocation.network_id(), check_allocator_changing(plan, allocation));
  }
  Checked in(ReservationId id) const {
    const Reservation* const reservation = plan.reservation(id);
    if (reservation == nullptr) return {};
    return at(reservation->network_id, Role::editor, reservation->first);
  }
  Checked somewhere(Role role) const {
    if (includes(decision.permissions->highest_role(), role)) return {};
    return std::unexpected(
        grant_refusal(decision, fmt::format("the role {} is required", to_string(role))));
  }
  Checked everywhere(std::string_view remark = {}) const {
    if (decision.permissions->edits_everything()) return {};
    return std::unexpected(
        grant_refusal(decision, fmt::format("changing VRFs, VLANs or labels requires the role "
                                            "editor for the whole address plan{}",
                                            remark)));
  }

  Checked operator()(const Allocate&) const { return somewhere(Role::allocator); }
  Checked operator()(const Release& command) const { return in(command.id); }
  Checked operator()(const RenewLease& command) const { return in(command.id); }
  Checked operator()(const ReleaseNetwork& command) const {
    const NetworkState* const state = plan.network(command.id);
    if (state == nullptr) return {};
    TRY_VOID(in(command.id, Role::allocator));
    return as_editor(command.id, check_allocator_emptying(decision.plan, *state));
  }
  Checked operator()(const UpdateAllocation& command) const {
    TRY_VOID(in(command.id));
    const PackedAllocation held = plan.allocation(command.id);
    if (!held || !command.metadata) return {};
    const Metadata before = metadata_of(held.unpacked());
    const Metadata after = patched(before, *command.metadata);
    return as_editor(held.network_id(), check_allocator_metadata(decision, before, after));
  }

  // An imported reservation has no network id at this point. The import repeats this check after it
  // has found the network.
  Checked operator()(const CreateReservation& command) const {
    return at(command.network_id, Role::editor, command.first);
  }
  Checked operator()(const UpdateReservation& command) const {
    TRY_VOID(in(command.id));
    return in(command.destination, Role::editor);
  }
  Checked operator()(const DeleteReservation& command) const { return in(command.id); }

  // The following network commands are checked here only for the network that they name.
  // check_footprint() also checks everything else that they change.
  Checked operator()(const CreateNetwork& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return {};
    Needs needs;
    needs.add(decision, vrf->vrf.id, command.prefix);
    return check_needs(decision, needs);
  }
  Checked operator()(const UpdateNetwork& command) const { return in(command.id, Role::editor); }
  Checked operator()(const DeleteNetwork& command) const { return in(command.id, Role::editor); }
  Checked operator()(const SplitNetwork& command) const { return in(command.id, Role::editor); }
  Checked operator()(const CarveNetworks& command) const {
    return command.where ? somewhere(Role::editor) : in(command.parent, Role::editor);
  }
  Checked operator()(const MergeNetworks& command) const {
    for (const NetworkId id : command.ids) TRY_VOID(in(id, Role::editor));
    return {};
  }
  Checked operator()(const Undo& command) const {
    for (const Reversal& reversal : command.reversals)
      if (changes_vrf_or_catalog(reversal)) return everywhere();
    return somewhere(Role::allocator);
  }

  Checked operator()(const Observe& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return {};
    Needs needs;
    std::set<NetworkId> seen;
    const auto add = [&](const NetworkState* state) {
      if (state != nullptr && seen.insert(state->network.id).second)
        needs.add(decision, state->network);
    };
    for (const Sighting& one : command.sightings) add(plan.network_of(vrf->vrf.id, one.address));
    for (const Absence& one : command.absences) add(plan.network_of(vrf->vrf.id, one.address));
    for (const PoolCount& one : command.pools) add(plan.network(one.network_id));
    return needs.positions.empty() ? somewhere(Role::editor) : check_needs(decision, needs);
  }
  Checked operator()(const ForgetVacated& command) const {
    const auto& [first, last] = command.within;
    return (*this)(ForgetObservations{command.vrf, cover_of(first, last)});
  }
  Checked operator()(const ForgetObservations& command) const {
    const VrfState* const vrf = plan.vrf(command.vrf);
    if (vrf == nullptr) return {};
    Needs needs;
    needs.add(decision, vrf->vrf.id, command.within);
    TRY_VOID(check_needs(decision, needs));
    // Also check the subnets that set their own site or tenant. All other subnets are covered by
    // the same grant as their parent.
    vrf->tree.for_each_within(command.within, [&](const NetworkState& state) {
      const Metadata& metadata = metadata_of(state.network);
      if (find_value(metadata, site_key) != nullptr || find_value(metadata, tenant_key) != nullptr)
        needs.add(decision, state.network);
    });
    return check_needs(decision, needs);
  }

  template <class Body>
    requires(!NamesTargets<Body>)
  Checked operator()(const Body&) const {
    constexpr Permission permission = Body::traits.permission;
    if (permission == Permission::any_writer) return somewhere(Role::allocator);
    if (permission == Permission::admin) return somewhere(Role::admin);
    if (permission != Permission::plan_editor)
      return std::unexpected(grant_refusal(decision, "no grant allows this command"));
    if (!base::OneOf<Body, CreateVlan, UpdateVlan>) return everywhere();
    return everywhere(
        " (the editor of a network can create and name its VLAN with the network's "
        "metadata keys vlan and vlan_name)");
  }
};

}  // namespace

bool has_grant(Decision& decision, const Position& position, Role role,
               const GroupGrants::Visit& accepts) {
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

Error grant_refusal(const Decision& decision, std::string_view reason) {
  return refusal_with_scopes(decision, reason, "");
}

// Looking up the slug finds the label with the other spelling without a scan, because generated
// slugs are in lower case.
std::string letter_case_hint(const Decision& decision, LabelKind kind, std::string_view name) {
  const auto other = decision.plan.catalog().labels().find_slug(kind, slug_of(name));
  if (!other || !differs_only_in_case(other->name, name) || !may_see_label(decision, *other))
    return {};
  return fmt::format(" (the {} {} differs from {} only in letter case)", noun_of(kind), other->name,
                     name);
}

void Needs::add(Decision& decision, VrfId vrf, const Prefix& prefix) {
  positions.push_back(counted_position(decision, vrf, prefix));
}

void Needs::add(Decision& decision, const Network& network) {
  add(decision, network.vrf, network.prefix);
}

Checked check_needs(Decision& decision, const Needs& needs) {
  ASSERT(decision.permissions != nullptr && !needs.positions.empty());
  const auto covers_all = [&](const Grant& grant) {
    decision.plan.note_steps(needs.positions.size());
    return std::ranges::all_of(needs.positions,
                               [&](const Position& position) { return covers(grant, position); });
  };
  const auto allows_all = [&](const Grant& grant) {
    const bool needs_whole_vrf = needs.moved || !needs.vlan_refusal.empty();
    return !(needs.relabeled && grant.has_label()) && !(needs_whole_vrf && grant.has_scope()) &&
           covers_all(grant);
  };
  const Position& first = needs.positions.front();
  if (has_grant(decision, first, needs.role, allows_all)) return {};

  const auto has_role_at = [&](const Position& one) {
    return has_grant(decision, one, needs.role);
  };
  if (!has_role_at(first))
    return std::unexpected(missing_role(decision, needs.role, first, needs.purpose));
  if (needs.moved)
    return std::unexpected(
        grant_refusal(decision, fmt::format("moving {} to another VRF requires the role editor "
                                            "in the whole of both VRFs",
                                            position_name(decision, *needs.moved))));
  const auto is_labeled = [](const Grant& grant) { return grant.has_label(); };
  if (needs.relabeled && has_grant(decision, *needs.relabeled, needs.role, is_labeled))
    return std::unexpected(grant_refusal(
        decision, needs.relabeling + ", which a grant for a site or a tenant does not allow"));
  const auto outside = std::ranges::find_if_not(needs.positions, has_role_at);
  if (outside != needs.positions.end()) {
    const auto is_same_prefix = [&](const Position& one) {
      return one.vrf == outside->vrf && one.prefix == outside->prefix;
    };
    // Report a missing role, unless the grant covered the same prefix before the operation. In that
    // case the operation removed the site or tenant on which the grant depends, and the message
    // explains that.
    if (std::none_of(needs.positions.begin(), outside, is_same_prefix))
      return std::unexpected(missing_role(decision, needs.role, *outside, needs.purpose));
    return std::unexpected(grant_refusal(
        decision, fmt::format("your grant comes from the site or the tenant of {}, so that network "
                              "must remain. Create subnets inside it instead",
                              position_name(decision, *outside))));
  }
  if (!needs.vlan_refusal.empty())
    return std::unexpected(grant_refusal(decision, needs.vlan_refusal));
  return std::unexpected(
      missing_role(decision, needs.role, first,
                   "from one grant that also covers everything else that this request changes"));
}

Checked check_grants(Decision& decision, const CommandBody& body) {
  ASSERT(decision.permissions != nullptr);
  return std::visit(GrantCheck{decision}, body);
}

bool has_role_in(Decision& decision, Role role, const Network& network) {
  return decision.permissions == nullptr ||
         has_grant(decision, counted_position(decision, network.vrf, network.prefix), role);
}

Checked check_role_in(Decision& decision, Role role, const Network& network,
                      std::string_view purpose) {
  if (has_role_in(decision, role, network)) return {};
  return std::unexpected(missing_role(
      decision, role, counted_position(decision, network.vrf, network.prefix), purpose));
}

Checked check_role_at(Decision& decision, Role role, const Network& network,
                      const Address& address) {
  auto in_network = check_role_in(decision, role, network);
  if (in_network) return in_network;
  const NetworkState* const home = decision.plan.network_of(network.vrf, address);
  if (home == nullptr || home->network.id != network.id) return in_network;
  const Prefix host{address, bits_of(address.family)};
  const Position position = counted_position(decision, network.vrf, host);
  if (!has_grant(decision, position, role)) return in_network;
  return std::unexpected(grant_refusal(
      decision,
      fmt::format("{0} is inside the CIDR of your grant, but it belongs to the larger network {1}, "
                  "in which the role {2} is required. An editor must first create a subnet that "
                  "contains {0} and lies inside that CIDR",
                  to_string(address), position_name(decision, {network.vrf, network.prefix}),
                  to_string(role))));
}

}  // namespace ipam
