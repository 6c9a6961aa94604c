#include "ipam/rules/access/scope.hpp"

#include <algorithm>
#include <span>

#include "base/try.hpp"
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

  bool has(VrfId vrf) const { return std::binary_search(vrfs.begin(), vrfs.end(), vrf); }

  Checked in(const VrfReference& reference) const {
    const VrfState* const vrf = plan.vrf(reference);
    if (vrf == nullptr ? passes_missing : has(vrf->vrf.id)) return {};
    return std::unexpected(vrf_not_found(reference));
  }
  Checked in(NetworkId id) const {
    const NetworkState* const state = plan.network(id);
    if (state == nullptr ? passes_missing || !id : has(state->network.vrf)) return {};
    return std::unexpected(network_not_found(id));
  }
  Checked in(AllocationId id) const {
    // One that has ended was in some network: whose is not known here.
    const PackedAllocation allocation = plan.allocation(id);
    if (allocation && in(allocation.network_id()).has_value()) return {};
    return std::unexpected(record_not_found(id));
  }

  Checked in(ReservationId id) const {
    const Reservation* const reservation = plan.reservation(id);
    if (reservation == nullptr ? passes_missing : in(reservation->network_id).has_value())
      return {};
    return std::unexpected(record_not_found(id));
  }

  // The token knows a VLAN only through its own networks, or as a spare one of its site.
  Checked in(VlanId id) const {
    if (!id) return {};
    const Vlan* const vlan = plan.catalog().vlan(id);
    if (vlan != nullptr && has_network_of(vlan->place())) return {};
    if (vlan != nullptr && permissions != nullptr && rules_of(version).teams_know_spare_vlans &&
        is_spare_vlan(plan.catalog(), *permissions, vlan->place()))
      return {};
    return std::unexpected(record_not_found(id));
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
  Checked in(const NetworkSelector& selector) const {
    return selector.vrf ? in(*selector.vrf) : Checked();
  }

  Checked operator()(const CreateNetwork& command) const {
    TRY_VOID(in(command.vrf));
    return in(command.vlan);
  }
  Checked operator()(const UpdateNetwork& command) const {
    TRY_VOID(in(command.id));
    TRY_VOID(in(command.vlan));
    return command.vrf ? in(*command.vrf) : Checked();
  }
  Checked operator()(const ReleaseNetwork& command) const { return in(command.id); }
  Checked operator()(const DeleteNetwork& command) const { return in(command.id); }
  Checked operator()(const CarveNetworks& command) const {
    TRY_VOID(command.where ? in(*command.where) : in(command.parent));
    return in(command.vlan);
  }
  Checked operator()(const Allocate& command) const {
    if (command.where) return in(*command.where);
    const auto* id = std::get_if<NetworkId>(&command.network);
    // The decision keeps a twin in the VRF of its other half.
    if (command.options && command.options->twin_of) {
      TRY_VOID(in(command.options->twin_of));
      return id != nullptr && *id ? in(*id) : Checked();
    }
    return id != nullptr && *id ? in(*id) : in(command.vrf);
  }
  Checked operator()(const CreateReservation& command) const {
    return command.network_id ? in(command.network_id) : in(command.vrf);
  }
  Checked operator()(const UpdateReservation& command) const {
    TRY_VOID(in(command.destination));
    TRY_VOID(in(command.network_id));
    return in(command.id);
  }
  Checked operator()(const DeleteReservation& command) const {
    TRY_VOID(in(command.network_id));
    return in(command.id);
  }
  Checked operator()(const SplitNetwork& command) const { return in(command.id); }
  Checked operator()(const MergeNetworks& command) const {
    for (const NetworkId id : command.ids) {
      if (plan.network(id) == nullptr) return std::unexpected(network_not_found(id));
      TRY_VOID(in(id));
    }
    return {};
  }
  Checked operator()(const Release& command) const { return in(command.id); }
  Checked operator()(const UpdateAllocation& command) const { return in(command.id); }
  Checked operator()(const RenewLease& command) const { return in(command.id); }
  Checked operator()(const Observe& command) const { return in(command.vrf); }
  Checked operator()(const ForgetObservations& command) const { return in(command.vrf); }
  Checked operator()(const ForgetVacated& command) const { return in(command.vrf); }
  // The decision checks the VRF of each network and of its contents.
  Checked operator()(const Undo& command) const {
    for (const Reversal& reversal : command.reversals)
      if (changes_vrf_or_catalog(reversal)) return refusal();
    return {};
  }
  template <class Body>
    requires(!NamesTargets<Body>)
  Checked operator()(const Body&) const {
    return Body::traits.permission == Permission::any_writer ? Checked() : refusal();
  }

  static Checked refusal() {
    return std::unexpected(
        Error{ErrorCode::forbidden,
              "the token is limited to VRFs, and this is not about one of their networks"});
  }
};

}  // namespace

Checked check_token(const AddressPlan& plan, const Command& command, TimeMs now) {
  if (!command.token) return {};
  const Token* const token = plan.tokens().find(command.token);
  const ExpiryClock clock{now, command.boot_guard};
  if (token != nullptr && token->is_suspended())
    return std::unexpected(
        Error{ErrorCode::unauthenticated, "your access is suspended: nothing was changed"});
  if (token != nullptr && !clock.has_expired(*token)) return {};
  return std::unexpected(Error{ErrorCode::unauthenticated,
                               token == nullptr ? "the token was revoked: nothing was changed"
                                                : "the token has expired: nothing was changed"});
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

Checked check_scope(const AddressPlan& plan, const std::vector<VrfId>& vrfs,
                    const CommandBody& body, CommandVersion version,
                    const Permissions* permissions) {
  if (vrfs.empty()) return {};
  return std::visit(ScopeCheck{plan, vrfs, version, permissions}, body);
}

}  // namespace ipam
