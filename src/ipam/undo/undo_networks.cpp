// The phases of an Undo for networks, allocations and reservations (undoing.hpp). An allocation or
// a reservation that the undo does not list must end up in the network in which it was.
#include <fmt/format.h>

#include <algorithm>

#include "ipam/undo/undoing.hpp"

namespace ipam {
namespace {

bool has_same_place(const Network& a, const Network& b) {
  return a.vrf == b.vrf && a.prefix == b.prefix;
}

}  // namespace

void Undoing::take_out_ranges() {
  for (const Step& step : steps_of(ObjectKind::allocation)) {
    const Allocation* const now = step.current<Allocation>();
    if (now == nullptr) continue;
    if (step.reversal->earlier) {
      plan_.remove_allocation(now->id);
      continue;
    }
    // A host may have used the address, so it goes into quarantine as after any other release.
    decision_.decide(Release{now->id});
    released_.insert(now->id);
    record(step, *now);
  }
  for (const Step& step : steps_of(ObjectKind::reservation)) {
    const Reservation* const now = step.current<Reservation>();
    if (now == nullptr) continue;
    if (step.reversal->earlier) {
      plan_.remove_reservation(now->id);
      continue;
    }
    decision_.delete_reservation(now->id);
    record(step, *now);
  }
}

// Such a subnet would stay behind when the network returns to its former VRF.
void Undoing::check_no_later_subnet(const Network& network) {
  plan_.vrf(network.vrf)->tree.for_each_child_of(network.prefix, [&](const NetworkState& child) {
    plan_.note_steps(1);
    const Network& subnet = child.network;
    if (subnet.revision > command_.revision &&
        !listed_.contains({ObjectKind::network, subnet.id.value()}))
      conflict(subnet, "was added to " + to_string(network.prefix) + " later");
  });
}

void Undoing::displace(const NetworkState& state, VrfId vrf, bool is_removed) {
  Holdings holdings;
  take_out(plan_, state, holdings);
  for (const Quarantine& quarantine : holdings.quarantines)
    decision_.changes.push_back(QuarantineEnded{quarantine.network_id, quarantine.first});
  for (const LastHeld& held : holdings.last_held)
    decision_.changes.push_back(LastHeldForgotten{held.network_id, held.owner});
  // These end with their network, as they do when it is deleted.
  const auto is_new = [this](const auto& one) { return released_.contains(one.allocation_id); };
  if (is_removed) {
    std::erase_if(holdings.quarantines, is_new);
    std::erase_if(holdings.last_held, is_new);
  }
  displaced_.push_back({vrf, std::move(holdings)});
}

void Undoing::take_out_networks() {
  for (const Step& step : steps_of(ObjectKind::network)) {
    const Network* const now = step.current<Network>();
    const Network* const earlier = step.earlier<Network>();
    if (now == nullptr || (earlier != nullptr && has_same_place(*now, *earlier))) continue;
    if (earlier != nullptr && earlier->vrf != now->vrf) check_no_later_subnet(*now);
    const NetworkState& state = *plan_.network(now->id);
    failure_ = count_moves(decision_, state, 0);
    if (failure_) return;
    const VrfId vrf = earlier != nullptr ? earlier->vrf : now->vrf;
    displace(state, VrfId(number_now({ObjectKind::vrf, vrf.value()})), earlier == nullptr);
    plan_.remove_network(now->id);
    if (earlier != nullptr) continue;
    decision_.changes.push_back(NetworkDeleted{now->id, now->vrf});
    audit(step, *now);
  }
}

bool Undoing::make_room_for(const Network& network) {
  if (plan_.vrf(network.vrf) == nullptr || !may_use(network.vrf)) {
    conflict(network, "cannot return to its VRF, which no longer exists");
    return false;
  }
  if (const NetworkState* const other = plan_.network(network.vrf, network.prefix)) {
    conflict(network, "cannot have its CIDR back, because " + to_string(other->network.id) +
                          " has it");
    return false;
  }
  const NetworkState* const parent = plan_.parent_of(network.vrf, network.prefix);
  if (parent == nullptr) return true;
  failure_ = count_moves_of(decision_, *parent, network.prefix);
  if (failure_) return false;
  displaced_.push_back({network.vrf, take_from_parent(decision_, network.vrf, network.prefix)});
  return true;
}

void Undoing::put_networks() {
  for (const Step& step : steps_of(ObjectKind::network)) {
    if (failure_ || step.earlier<Network>() == nullptr) continue;
    const Network* const now = step.current<Network>();
    Network network = *step.earlier<Network>();
    const bool stays = now != nullptr && has_same_place(*now, network);
    network.vrf = VrfId(number_now({ObjectKind::vrf, network.vrf.value()}));
    if (!stays && !make_room_for(network)) continue;
    network.id = now != nullptr ? now->id : NetworkId(decision_.counters.next_network++);
    network.updated_at = decision_.counters.now;
    network.revision = decision_.revision;
    if (stays)
      plan_.replace_network(network);
    else
      plan_.add_network(network);
    const bool changes_vrf = now != nullptr && now->vrf != network.vrf;
    decision_.changes.push_back(NetworkPut{network, changes_vrf ? now->vrf : VrfId()});
    audit(step, network);
  }
}

// Each part goes to the most specific network that has it. A part without a network ends.
void Undoing::put_quarantine(const Quarantine& quarantine, VrfId vrf) {
  Quarantine part = quarantine;
  while (true) {
    const NetworkState* const home = plan_.network_of(vrf, part.first);
    part.last = quarantine.last;
    if (home != nullptr) part.last = std::min(part.last, home->network.prefix.last());
    if (part.first < part.last) {
      const Prefix after{{part.first.family, part.first.value + 1}, 0};
      plan_.vrf(vrf)->tree.visit_from(after, [&](const NetworkState& next) {
        part.last.value = std::min(part.last.value, next.network.prefix.base.value - 1);
        return false;
      });
    }
    if (home != nullptr && plan_.is_available(*home, part.first.value, part.last.value)) {
      part.network_id = home->network.id;
      decision_.put_quarantine(part);
    }
    if (part.last == quarantine.last) return;
    part.first.value = part.last.value + 1;
  }
}

void Undoing::put_last_held(LastHeld held, VrfId vrf) {
  const NetworkState* home = plan_.network(held.network_id);
  if (home == nullptr) home = plan_.network_of(vrf, held.address);
  if (home == nullptr) return;
  held.network_id = home->network.id;
  const LastHeld* const other = plan_.last_held(held.network_id, held.owner);
  if (other != nullptr && other->revision > held.revision) return;
  decision_.changes.push_back(LastHeldPut{held});
  plan_.put_last_held(std::move(held));
}

// Returns the range's network if that is the most specific one for all of its addresses.
template <class Range>
const NetworkState* Undoing::home_for(const Range& range, bool is_listed) {
  const NetworkState* state = plan_.network(range.network_id);
  if (state != nullptr && !may_use(state->network.vrf)) state = nullptr;
  const bool fits = state != nullptr && state->network.prefix.contains(range.first) &&
                    state->network.prefix.contains(range.last);
  const NetworkState* const child =
      fits ? plan_.first_child_in(*state, range.first, range.last) : nullptr;
  if (fits && child == nullptr) return state;
  if (!is_listed)
    conflict(range, "was added later, and would lose its network " + to_string(range.network_id));
  else if (state == nullptr)
    conflict(range, "cannot return to " + to_string(range.network_id) + ", which no longer exists");
  else if (child == nullptr)
    conflict(range, "is no longer within " + name_of(state->network));
  else
    conflict(range, "now belongs to the subnet " + name_of(child->network));
  return nullptr;
}

bool Undoing::make_room_for(const Reservation& reservation, bool is_listed) {
  const NetworkState* const state = home_for(reservation, is_listed);
  if (state == nullptr) return false;
  const Reservation* const other =
      state->first_reservation_in(reservation.first.value, reservation.last.value);
  const bool is_full = state->reservation_count() >= reservations_max;
  if (other != nullptr)
    conflict(reservation, "now overlaps " + to_string(other->id));
  else if (is_full)
    conflict(reservation, "does not fit, because its network has too many reservations");
  return other == nullptr && !is_full;
}

bool Undoing::make_room_for(const Allocation& allocation, bool is_listed) {
  const NetworkState* const state = home_for(allocation, is_listed);
  if (state == nullptr) return false;
  const U128 first = allocation.first.value, last = allocation.last.value;
  if (const PackedAllocation holder = state->first_allocation_in(first, last)) {
    conflict(allocation, "was allocated again as " + to_string(holder.id()));
    return false;
  }
  while (const Quarantine* const found =
             plan_.first_quarantine_in(allocation.network_id, first, last)) {
    if (found->allocation_id != allocation.id && !released_.contains(found->allocation_id)) {
      conflict(allocation, fmt::format("is in quarantine until {}, after its use by {}",
                                       to_rfc3339(found->ends_at),
                                       to_string(found->allocation_id)));
      return false;
    }
    decision_.cut_quarantines(*state, std::max(first, found->first.value),
                              std::min(last, found->last.value));
  }
  return true;
}

void Undoing::put_reservation(const Step& step) {
  Reservation reservation = *step.earlier<Reservation>();
  reservation.network_id =
      NetworkId(number_now({ObjectKind::network, reservation.network_id.value()}));
  if (!make_room_for(reservation, true)) return;
  reservation.id =
      ReservationId(step.now ? step.reversal->id.number : decision_.counters.next_reservation++);
  reservation.revision = decision_.revision;
  decision_.changes.push_back(ReservationPut{plan_.add_reservation(reservation)});
  audit(step, reservation);
}

void Undoing::put_allocation(const Step& step) {
  const Allocation* const now = step.current<Allocation>();
  Allocation allocation = *step.earlier<Allocation>();
  allocation.network_id =
      NetworkId(number_now({ObjectKind::network, allocation.network_id.value()}));
  // state.db relies on the addresses of an allocation never changing.
  if (now != nullptr && (now->first != allocation.first || now->last != allocation.last))
    return conflict(*now, "had other addresses");
  if (allocation.expires_at && *allocation.expires_at <= decision_.counters.now &&
      (now == nullptr || now->expires_at != allocation.expires_at))
    return conflict(allocation, "had a lease that ran out at " +
                                    to_rfc3339(*allocation.expires_at));
  if (!make_room_for(allocation, true)) return;
  const NetworkState& state = *plan_.network(allocation.network_id);
  for (U128 from = allocation.first.value; now == nullptr;) {
    const Reservation* const reserved = state.first_reservation_in(from, allocation.last.value);
    if (reserved == nullptr) break;
    if (reserved->created_at >= command_.time && reserved->revision > command_.revision &&
        reserved->revision != decision_.revision)
      return conflict(allocation, "has since been reserved by " + to_string(reserved->id));
    if (reserved->last >= allocation.last) break;
    from = reserved->last.value + 1;
  }
  allocation.id = now != nullptr ? now->id : AllocationId(decision_.counters.next_allocation++);
  allocation.allocated_at = now != nullptr ? now->allocated_at : decision_.counters.now;
  allocation.revision = decision_.revision;
  plan_.add_allocation(allocation);
  decision_.changes.push_back(AllocationPut{allocation});
  decision_.audit(now != nullptr ? "allocation_updated" : "ip_allocated", to_string(allocation.id),
                  sentence(now != nullptr ? "Reverted" : "Allocated", allocation, state.network));
  record(step, allocation);
}

void Undoing::put_ranges() {
  for (const auto& [vrf, holdings] : displaced_) {
    for (const Reservation& reservation : holdings.reservations)
      if (make_room_for(reservation, false)) plan_.add_reservation(reservation);
    for (const Allocation& allocation : holdings.allocations)
      if (make_room_for(allocation, false)) plan_.add_allocation(allocation);
  }
  for (const auto& [vrf, holdings] : displaced_) {
    for (const Quarantine& quarantine : holdings.quarantines) put_quarantine(quarantine, vrf);
    for (const LastHeld& held : holdings.last_held) put_last_held(held, vrf);
  }
  for (const Step& step : steps_of(ObjectKind::reservation))
    if (step.reversal->earlier) put_reservation(step);
  for (const Step& step : steps_of(ObjectKind::allocation))
    if (step.reversal->earlier) put_allocation(step);
}

}  // namespace ipam
