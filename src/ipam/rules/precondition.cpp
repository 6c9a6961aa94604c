#include "ipam/rules/precondition.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ipam {

namespace {

// What a command is about. One that is not here takes no precondition.
VrfReference target_of(const UpdateVrf& command) { return command.vrf; }
VrfReference target_of(const DeleteVrf& command) { return command.vrf; }
NetworkId target_of(const UpdateNetwork& command) { return command.id; }
NetworkId target_of(const DeleteNetwork& command) { return command.id; }
NetworkId target_of(const SplitNetwork& command) { return command.id; }
NetworkId target_of(const ReleaseNetwork& command) { return command.id; }
AllocationId target_of(const UpdateAllocation& command) { return command.id; }
AllocationId target_of(const RenewLease& command) { return command.id; }
AllocationId target_of(const Release& command) { return command.id; }
ReservationId target_of(const UpdateReservation& command) { return command.id; }
ReservationId target_of(const DeleteReservation& command) { return command.id; }
VlanId target_of(const UpdateVlan& command) { return command.id; }
VlanId target_of(const DeleteVlan& command) { return command.id; }
LabelId target_of(const UpdateLabel& command) { return command.id; }
LabelId target_of(const DeleteLabel& command) { return command.id; }

template <typename Body>
concept HasTarget = requires(const Body& body) { target_of(body); };

struct Found {
  std::string name;
  Revision revision;
};

std::optional<Found> find(const AddressPlan& plan, const VrfReference& reference) {
  const VrfState* state = plan.vrf(reference);
  if (state == nullptr) return std::nullopt;
  return Found{to_string(state->vrf.id), state->vrf.revision};
}

std::optional<Found> find(const AddressPlan& plan, NetworkId id) {
  const NetworkState* state = plan.network(id);
  if (state == nullptr) return std::nullopt;
  return Found{to_string(id), state->network.revision};
}

std::optional<Found> find(const AddressPlan& plan, AllocationId id) {
  const PackedAllocation allocation = plan.allocation(id);
  if (!allocation) return std::nullopt;
  return Found{to_string(id), allocation.unpacked().revision};
}

std::optional<Found> find(const AddressPlan& plan, ReservationId id) {
  const Reservation* reservation = plan.reservation(id);
  if (reservation == nullptr) return std::nullopt;
  return Found{to_string(id), reservation->revision};
}

std::optional<Found> find(const AddressPlan& plan, VlanId id) {
  const Vlan* const vlan = plan.catalog().vlan(id);
  if (vlan == nullptr) return std::nullopt;
  return Found{to_string(id), vlan->revision};
}

std::optional<Found> find(const AddressPlan& plan, LabelId id) {
  const auto label = plan.catalog().labels().find(id);
  if (!label) return std::nullopt;
  return Found{to_string(id), label->revision};
}

}  // namespace

bool takes_precondition(const CommandBody& body) {
  return std::visit([]<typename Body>(const Body&) { return HasTarget<Body>; }, body);
}

std::optional<Error> check_precondition(const AddressPlan& plan, const CommandBody& body,
                                        const Precondition& precondition) {
  const auto found = std::visit(
      [&]<typename Body>(const Body& command) -> std::optional<Found> {
        if constexpr (HasTarget<Body>)
          return find(plan, target_of(command));
        else
          return std::nullopt;
      },
      body);
  if (!found) return std::nullopt;
  const auto& wanted = precondition.revisions;
  if (std::find(wanted.begin(), wanted.end(), found->revision) != wanted.end())
    return std::nullopt;
  Error error{ErrorCode::precondition_failed,
              fmt::format("{} has changed: it is of revision {} now, which If-Match does not name",
                          found->name, found->revision.value())};
  error.current = found->revision;
  return error;
}

}  // namespace ipam
