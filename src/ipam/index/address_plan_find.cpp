// Finds a record of any kind by its id.
#include "ipam/index/address_plan.hpp"

namespace ipam {
namespace {

std::optional<PlanObject> copy_of(const AddressPlan& plan, VrfId id) {
  if (const VrfState* const state = plan.vrf(id)) return state->vrf;
  return std::nullopt;
}

std::optional<PlanObject> copy_of(const AddressPlan& plan, NetworkId id) {
  if (const NetworkState* const state = plan.network(id)) return state->network;
  return std::nullopt;
}

std::optional<PlanObject> copy_of(const AddressPlan& plan, AllocationId id) {
  if (const PackedAllocation held = plan.allocation(id)) return held.unpacked();
  return std::nullopt;
}

std::optional<PlanObject> copy_of(const AddressPlan& plan, ReservationId id) {
  if (const Reservation* const reservation = plan.reservation(id)) return *reservation;
  return std::nullopt;
}

template <class Id>
std::optional<PlanObject> copy_of(const AddressPlan& plan, Id id) {
  if (auto record = plan.catalog().find(id)) return *std::move(record);
  return std::nullopt;
}

}  // namespace

std::optional<PlanObject> AddressPlan::find(const ObjectId& id) const {
  std::optional<PlanObject> found;
  with_kind(id.kind,
            [&]<class Record>() { found = copy_of(*this, IdOfRecord<Record>(id.number)); });
  return found;
}

}  // namespace ipam
