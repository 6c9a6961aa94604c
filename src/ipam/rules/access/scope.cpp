#include "ipam/rules/access/scope.hpp"

#include <algorithm>
#include <span>

#include "ipam/rules/access/vlan_owner.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/records/record_rules.hpp"

namespace ipam {

namespace {

struct ScopeCheck {
  const AddressPlan& plan;
  const std::vector<VrfId>& vrfs;
  const CommandVersion version;
  const Permissions* permissions;
  const bool passes_missing = !rules_of(version).missing_objects_look_foreign;

  using Result = std::optional<Error>;

  bool has(VrfId vrf) const { return std::binary_search(vrfs.begin(), vrfs.end(), vrf); }

  Result in(const VrfReference& reference) const {
    const VrfState* const vrf = plan.vrf(reference);
    if (vrf == nullptr ? passes_missing : has(vrf->vrf.id)) return std::nullopt;
    return vrf_not_found(reference);
  }
  Result in(NetworkId id) const {
    const NetworkState* const state = plan.network(id);
    if (state == nullptr ? passes_missing || !id : has(state->network.vrf)) return std::nullopt;
    return network_not_found(id);
  }
  Result in(AllocationId id) const {
    // One that has ended was in some network: whose is not known here.
    const PackedAllocation allocation = plan.allocation(id);
    if (allocation && !in(allocation.network_id())) return std::nullopt;
    return record_not_found(id);
  }

  Result in(ReservationId id) const {
    const Reservation* const reservation = plan.reservation(id);
    if (reservation == nullptr ? passes_missing : !in(reservation->network_id)) return std::nullopt;
    return record_not_found(id);
  }

  // The token knows a VLAN only through its own networks, or as a spare one of its site.
  Result in(VlanId id) const {
    if (!id) return std::nullopt;
    const Vlan* const vlan = plan.catalog().vlan(id);
    if (vlan != nullptr && has_network_of(vlan->place())) return std::nullopt;
    if (vlan != nullptr && permissions != nullptr && rules_of(version).teams_know_spare_vlans &&
        is_spare_vlan(plan.catalog(), *permissions, vlan->place()))
      return std::nullopt;
    return record_not_found(id);
  }
  bool has_network_of(const VlanPlace& place) const {
    const bool is_recent = rules_of(version).scope_searches_own_vrfs;
    bool is_found = false;
    std::size_t foreign = 0;
    const auto visit = [&](NetworkId id) {
      const Network& network = plan.network(id)->network;
      if (vlan_place_of(metadata_of(network)) != place) return true;
      is_found = has(network.vrf);
      return !is_found && (is_recent || ++foreign <= moves_max);
    };
    const auto searched = is_recent ? std::span(vrfs) : std::span<const VrfId>();
    plan.catalog().visit_networks(Term::link(place), searched, visit);
    return is_found;
  }
  // select_network() considers only the token's VRFs.
  Result in(const NetworkSelector& selector) const {
    return selector.vrf ? in(*selector.vrf) : std::nullopt;
  }

  Result operator()(const CreateNetwork& command) const {
    if (auto error = in(command.vrf)) return error;
    return in(command.vlan);
  }
  Result operator()(const UpdateNetwork& command) const {
    if (auto error = in(command.id)) return error;
    if (auto error = in(command.vlan)) return error;
    return command.vrf ? in(*command.vrf) : std::nullopt;
  }
  Result operator()(const ReleaseNetwork& command) const { return in(command.id); }
  Result operator()(const DeleteNetwork& command) const { return in(command.id); }
  Result operator()(const CarveNetworks& command) const {
    if (auto error = command.where ? in(*command.where) : in(command.parent)) return error;
    return in(command.vlan);
  }
  Result operator()(const Allocate& command) const {
    if (command.where) return in(*command.where);
    const auto* id = std::get_if<NetworkId>(&command.network);
    return id != nullptr && *id ? in(*id) : in(command.vrf);
  }
  Result operator()(const CreateReservation& command) const {
    return command.network_id ? in(command.network_id) : in(command.vrf);
  }
  Result operator()(const UpdateReservation& command) const {
    if (auto error = in(command.destination)) return error;
    if (auto error = in(command.network_id)) return error;
    return in(command.id);
  }
  Result operator()(const DeleteReservation& command) const {
    if (auto error = in(command.network_id)) return error;
    return in(command.id);
  }
  Result operator()(const SplitNetwork& command) const { return in(command.id); }
  Result operator()(const MergeNetworks& command) const {
    for (const NetworkId id : command.ids) {
      if (plan.network(id) == nullptr) return network_not_found(id);
      if (auto error = in(id)) return error;
    }
    return std::nullopt;
  }
  Result operator()(const Release& command) const { return in(command.id); }
  Result operator()(const UpdateAllocation& command) const { return in(command.id); }
  Result operator()(const RenewLease& command) const { return in(command.id); }
  Result operator()(const Observe& command) const { return in(command.vrf); }
  Result operator()(const ForgetObservations& command) const { return in(command.vrf); }
  Result operator()(const ForgetVacated& command) const { return in(command.vrf); }
  // The decision checks the VRF of each network and of its contents.
  Result operator()(const Undo& command) const {
    for (const Reversal& reversal : command.reversals)
      if (changes_vrf_or_catalog(reversal)) return refusal();
    return std::nullopt;
  }
  template <class Body>
    requires(!NamesTargets<Body>)
  Result operator()(const Body&) const {
    return Body::traits.permission == Permission::any_writer ? std::nullopt : refusal();
  }

  static Result refusal() {
    return Error{ErrorCode::forbidden,
                 "the token is limited to VRFs, and this is not about one of their networks"};
  }
};

}  // namespace

std::optional<Error> check_token(const AddressPlan& plan, const Command& command, TimeMs now) {
  if (!command.token) return std::nullopt;
  const Token* const token = plan.tokens().find(command.token);
  const ExpiryClock clock{now, command.boot_guard};
  if (token != nullptr && token->is_suspended())
    return Error{ErrorCode::unauthenticated, "your access is suspended: nothing was changed"};
  if (token != nullptr && !clock.has_expired(*token)) return std::nullopt;
  return Error{ErrorCode::unauthenticated, token == nullptr
                                               ? "the token was revoked: nothing was changed"
                                               : "the token has expired: nothing was changed"};
}

CommandAccess::CommandAccess(const AddressPlan& plan, const Command& command) {
  const Token* const token = plan.tokens().find(command.token);
  if (!command.groups.empty() || (token != nullptr && needs_permissions(*token)))
    vrfs = permissions.emplace(plan, token, command.groups).vrfs();
  else if (token != nullptr)
    vrfs = token->vrfs;
}

Error no_permissions(const std::string& actor) {
  return {ErrorCode::forbidden,
          "nothing was changed, because no group of " + actor + " has a grant any more"};
}

std::optional<Error> check_scope(const AddressPlan& plan, const std::vector<VrfId>& vrfs,
                                 const CommandBody& body, CommandVersion version,
                                 const Permissions* permissions) {
  if (vrfs.empty()) return std::nullopt;
  return std::visit(ScopeCheck{plan, vrfs, version, permissions}, body);
}

}  // namespace ipam
