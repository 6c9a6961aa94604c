// The phases of an Undo for allocations, reservations and quarantines (see undoing.hpp). An
// allocation or a reservation that the Undo command does not list must end up in the same network
// as before.
#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/rules/access/allocator_limits.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"
#include "ipam/rules/addresses/taking.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/records/change_times.hpp"
#include "ipam/undo/undoing.hpp"

namespace ipam {
namespace {

// Returns true if the networks of both reservations exist and are in different VRFs.
bool are_in_different_vrfs(const Decision& decision, const Reservation& one,
                           const Reservation& other) {
  const NetworkState* const first = decision.plan.network(one.network_id);
  const NetworkState* const second = decision.plan.network(other.network_id);
  return decision.rules.reservations_change_vrfs && first != nullptr && second != nullptr &&
         first->network.vrf != second->network.vrf;
}

bool is_usable_in(const UsableRange& usable, const Allocation& allocation) {
  return usable.first <= allocation.first && allocation.last <= usable.last;
}

// Returns whether the host was allocated after the write that is undone.
bool is_later(const Allocation& host, const Undo& command) {
  return host.allocated_at >= command.time && host.revision > command.revision;
}

// Returns whether the host has no MAC address, is unchanged since the undone import, and holds only
// addresses that a DHCP server could otherwise lease.
bool is_imported_name_in_pool(const AddressPlan& plan, const Allocation& host,
                              const Undo& command) {
  if (host.revision != command.revision || planned_mac_of(host) != 0 ||
      !std::ranges::binary_search(command.imported_hosts, host.id))
    return false;
  const NetworkState& state = *plan.network(host.network_id);
  const auto gateway = state.network.gateway();
  if (gateway && host.first <= *gateway && *gateway <= host.last) return false;
  const Reservation* const pool = state.first_reservation_in(host.first.value, host.first.value);
  return pool != nullptr && is_dhcp_pool(*pool) && host.last <= pool->last &&
         is_usable_in(state.usable, host);
}

// The command has no earlier versions of the surrounding networks, so the gateway of one that has
// changed since the `undone` write may or may not be new.
void warn_of_outer_gateways(Decision& decision, const Network& home, const Allocation& restored,
                            Revision undone) {
  decision.plan.vrf(home.vrf)->tree.for_each_containing(home.prefix, [&](const NetworkState& one) {
    const auto gateway = one.network.gateway();
    if (gateway && gateway != home.gateway() && restored.first <= *gateway &&
        *gateway <= restored.last && std::max(one.network.revision, home.revision) > undone)
      decision.warn(fmt::format("{} is the gateway of {}. Check that the restored host is the "
                                "router.", to_string(*gateway), name_of(one.network)));
  });
}

// Warns if a host whose allocation has ended was recently seen inside a DHCP pool.
void warn_of_host_left_in_pool(Decision& decision, VrfId vrf, const Allocation& ended) {
  const NetworkState* const home =
      decision.plan.vrf(vrf) != nullptr ? decision.plan.network_of(vrf, ended.first) : nullptr;
  if (home == nullptr) return;
  U128 from = ended.first.value;
  while (const Reservation* const range = home->first_reservation_in(from, ended.last.value)) {
    Reservation part = *range;
    part.first = std::max(part.first, ended.first);
    part.last = std::min(part.last, ended.last);
    if (is_dhcp_pool(part)) warn_of_hosts_in_pool(decision, part, nullptr);
    if (part.last == ended.last) return;
    from = part.last.value + 1;
  }
}

// Describes an obstacle for a conflict message. The caller puts the allocation's name in front of
// the returned text.
struct ConflictText {
  const NetworkState& state;

  std::string operator()(obstacle::NotActive) const {
    return fmt::format("cannot return to {}, which is now {}", name_of(state.network),
                       to_string(state.network.status()));
  }
  std::string operator()(obstacle::NotUsable) const {
    return "would not be among the usable addresses of " + name_of(state.network);
  }
  std::string operator()(obstacle::Holder holder) const {
    return "was allocated again as " + to_string(holder.allocation.id());
  }
  std::string operator()(obstacle::InQuarantine found) const {
    const Quarantine& quarantine = *found.quarantine;
    return fmt::format(
        "is in quarantine until {}, after its use by {}", to_rfc3339(quarantine.ends_at),
        follows_dhcp_pool(quarantine) ? "a DHCP pool" : to_string(quarantine.allocation_id));
  }
  std::string operator()(obstacle::Reserved found) const {
    return "has since been reserved by " + to_string(found.reservation->id);
  }
  std::string operator()(obstacle::Gateway) const {
    return "has since become the gateway of " + name_of(state.network);
  }
  // The other obstacles cannot occur. home_for() has already reported child networks,
  // check_later_sighting() looks at the observations, and an undo takes vacated addresses.
  std::string operator()(const auto&) const { UNREACHABLE(); }
};

}  // namespace

void Undoing::take_out_ranges() {
  std::set<NetworkId> removed;
  for (const Step& step : steps_of(ObjectKind::network))
    if (step.now && !step.target) removed.insert(step.current<Network>()->id);
  std::set<AllocationId> restored_hosts;
  for (const Step& step : steps_of(ObjectKind::allocation))
    if (!step.now && step.target && decision_.rules.hosts_keep_identity)
      restored_hosts.insert(step.earlier<Allocation>()->host().first);
  for (const Step& step : steps_of(ObjectKind::allocation)) {
    const Allocation* const now = step.current<Allocation>();
    if (now == nullptr) continue;
    if (step.target) {
      plan_.remove_allocation(now->id);
      continue;
    }
    // If the undo also removes the pool, the next loop gives up all of its addresses. Those of a
    // removed network are not vacated, so its hosts need their own quarantine.
    const bool is_name =
        is_imported_name_in_pool(plan_, *now, command_) &&
        !(decision_.rules.addresses_are_vacated && removed.contains(now->network_id));
    if (restored_hosts.contains(now->host().first)) {
      returning_.emplace(now->host().first, now);
      end_allocation(decision_, now->id, Ending::undo_of_move);
    } else {
      end_allocation(decision_, now->id, is_name ? Ending::undo_into_pool : Ending::undo);
    }
    released_.insert(now->id);
    record(step, *now);
  }
  for (const Step& step : steps_of(ObjectKind::reservation)) {
    const Reservation* const now = step.current<Reservation>();
    if (now == nullptr) continue;
    const PoolExit exit =
        removed.contains(now->network_id) ? PoolExit::with_undone_network : PoolExit::undo;
    if (step.target) {
      plan_.remove_reservation(now->id);
      const Reservation* const earlier = step.earlier<Reservation>();
      const bool leaves_vrf =
          steps_of(ObjectKind::network).empty() && are_in_different_vrfs(decision_, *now, *earlier);
      if (leaves_vrf) decision_.changes.emplace_back(ReservationDeleted{now->id, now->network_id});
      leave_dhcp_pool(decision_, *now, leaves_vrf ? nullptr : earlier, exit);
      continue;
    }
    if (!steps_of(ObjectKind::network).empty()) note_undone_gateway(decision_, *now);
    decision_.delete_reservation(now->id, exit);
    record(step, *now);
  }
}

// Puts each part of the quarantine into the most specific network that contains it. A part that
// lies outside all networks is dropped only if the undo deletes the quarantine's former network, as
// a normal deletion would do.
void Undoing::put_quarantine(const Quarantine& quarantine, const Displaced& from) {
  const VrfId vrf = from.vrf;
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
    } else if (decision_.rules.undo_keeps_quarantines && (home != nullptr || !from.is_removed)) {
      conflict(fmt::format("the quarantine of {} would end before {}",
                           held_range(part.first, part.last), to_rfc3339(part.ends_at)));
    } else {
      warn_of_lost_quarantine(decision_, part);
    }
    if (part.last == quarantine.last) return;
    part.first.value = part.last.value + 1;
  }
}

void Undoing::put_last_held(LastHeld held, VrfId vrf) {
  const NetworkState* home = plan_.network(held.network_id);
  const bool is_stored = home != nullptr && decision_.rules.former_owners_give_way;
  if (home == nullptr) home = plan_.network_of(vrf, held.address);
  if (home == nullptr) return;
  held.network_id = home->network.id;
  const LastHeld* const other = plan_.last_held(held.network_id, held.owner);
  if (other != nullptr && other->revision > held.revision) return;
  if (!is_stored || other != nullptr) decision_.changes.push_back(LastHeldPut{held});
  plan_.put_last_held(std::move(held));
}

// Returns the network of the allocation or reservation `range`, if that network is still the most
// specific network for all of its addresses. Otherwise it reports a conflict and returns nullptr.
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

// Returns a reservation that was created or enlarged after the write and now covers some of the
// allocation's addresses. Returns nullptr if there is none.
const Reservation* Undoing::later_reservation_over(const Allocation& allocation) const {
  const NetworkState& state = *plan_.network(allocation.network_id);
  for (U128 from = allocation.first.value;;) {
    const Reservation* const found = state.first_reservation_in(from, allocation.last.value);
    if (found == nullptr) return nullptr;
    const auto* const before =
        before_write<Reservation>({ObjectKind::reservation, found->id.value()});
    const bool is_new = found->created_at >= command_.time && found->revision > command_.revision &&
                        found->revision != decision_.revision;
    const bool has_grown =
        before != nullptr && (std::max(found->first, allocation.first) < before->first ||
                              before->last < std::min(found->last, allocation.last));
    if (before != nullptr ? has_grown : is_new) return found;
    if (found->last >= allocation.last) return nullptr;
    from = found->last.value + 1;
  }
}

// Returns the checks to override when a released allocation is restored. A check is overridden only
// if the allocation had already passed or overridden it before the write.
Overrides Undoing::overrides_to_restore(const Allocation& allocation,
                                        const NetworkState& state) const {
  Overrides overrides = overrides_of_records;
  overrides.reservation = later_reservation_over(allocation) == nullptr;
  if (!decision_.rules.undo_checks_surroundings) return overrides;
  const Network& now = state.network;
  const Network* before = before_write<Network>({ObjectKind::network, now.id.value()});
  if (before == nullptr &&
      (now.revision <= command_.revision || now.revision == decision_.revision))
    before = &now;
  overrides.status = before != nullptr && before->status() == now.status();
  overrides.usable_range =
      before != nullptr &&
      !is_usable_in(usable_range(before->prefix, before->is_pool()), allocation);
  if (decision_.rules.undo_respects_later_hosts) {
    const auto gateway = before != nullptr ? before->gateway() : std::nullopt;
    overrides.gateway = gateway && gateway == now.gateway() && allocation.first <= *gateway &&
                        *gateway <= allocation.last;
  }
  return overrides;
}

// Reports a conflict and returns false if another host has appeared at a released address. A
// sighting that may be older than the write, or may be the host itself, only gets a warning.
bool Undoing::check_later_sighting(const Allocation& allocation, VrfId vrf) {
  const Day day = day_of(std::clamp<TimeMs>(command_.time, 0, time_ms_max));
  std::optional<AddressRange> doubtful;
  bool is_taken = false;
  const auto visit = [&](PackedObservation one) {
    if (one.last_seen() < day || !is_recent(one.last_seen(), plan_.today())) return true;
    const Observation seen = one.unpacked(vrf);
    const auto mac = mac_of(allocation);
    const MacNumber own = mac ? to_number(*mac) : 0;
    if (mac && seen.mac == own && !is_conflict(seen)) return true;
    doubtful = AddressRange{doubtful ? doubtful->first : seen.address, seen.address};
    is_taken = decision_.rules.undo_respects_later_hosts && mac && seen.mac != 0 &&
               seen.mac != own && seen.first_seen > day;
    if (is_taken) conflict(allocation, "has since been used by the host " + mac_text(seen.mac));
    return !is_taken;
  };
  plan_.observations().visit(vrf, allocation.first, allocation.last.value, visit);
  if (doubtful && !is_taken)
    decision_.warn(fmt::format("A host was recently seen at {}. Check that it is the restored one.",
                               held_range(doubtful->first, doubtful->last)));
  return !is_taken;
}

// Allocates the addresses, or reports a conflict and returns false. `subject` is a copy of
// `allocation` with the id that the conflict message should show.
bool Undoing::take(const Allocation& allocation, const Allocation& subject,
                   const Overrides& overrides) {
  const NetworkState& state = *plan_.network(allocation.network_id);
  const auto is_own = [&](const Quarantine& quarantine) {
    return quarantine.allocation_id == subject.id || released_.contains(quarantine.allocation_id);
  };
  const Claim claim{.overrides = overrides, .is_own = is_own, .takes_vacated = true};
  auto found = take_addresses(decision_, state, allocation, claim);
  if (!found) return true;
  if (auto* const reserved = std::get_if<obstacle::Reserved>(&*found))
    reserved->reservation = later_reservation_over(allocation);
  conflict(subject, std::visit(ConflictText{state}, *found));
  return false;
}

void Undoing::put_back(const Allocation& allocation, const Displaced& from) {
  const NetworkState* const home = home_for(allocation, false);
  if (home == nullptr) return;
  Overrides overrides = overrides_of_records;
  overrides.usable_range =
      !decision_.rules.undo_checks_surroundings || !is_usable_in(from.usable, allocation);
  // A host that is older than the write had this address in the earlier network too. If another
  // undo has restored it, it has a new date, but the command has its earlier version.
  const ObjectId id{ObjectKind::allocation, allocation.id.value()};
  if (!overrides.usable_range && !is_usable_in(home->usable, allocation) &&
      decision_.rules.undo_respects_later_hosts &&
      (!is_later(allocation, command_) || before_write<Allocation>(id) != nullptr)) {
    overrides.usable_range = true;
    warn(allocation, "is not among the usable addresses of " + name_of(home->network));
  }
  take(allocation, allocation, overrides);
}

// Warns about hosts that were allocated in the range after the write. This is not a conflict,
// because a normal request may also reserve addresses that are in use.
void Undoing::warn_of_later_hosts(const NetworkState& state, const AddressRange& range,
                                  std::string_view what) {
  if (!decision_.rules.undo_checks_surroundings) return;
  for (U128 from = range.first.value; report_.warnings.size() < sentences_max;) {
    const PackedAllocation held = state.first_allocation_in(from, range.last.value);
    if (!held) return;
    const Allocation host = held.unpacked();
    if (is_later(host, command_) && host.revision != decision_.revision)
      warn(host, fmt::format("was allocated{}{} in the meantime, and is now {}",
                             host.hostname.empty() ? "" : " to ", host.hostname, what));
    if (host.last >= range.last) return;
    from = host.last.value + 1;
  }
}

void Undoing::warn_of_later_hosts() {
  std::map<NetworkId, VrfId> removed;
  for (const Step& step : steps_of(ObjectKind::network)) {
    const Network* const now = step.current<Network>();
    const NetworkState* const state = now != nullptr ? plan_.network(now->id) : nullptr;
    if (now != nullptr && state == nullptr) removed.emplace(now->id, now->vrf);
    if (state == nullptr) continue;
    const Network& network = state->network;
    if (const auto gateway = network.gateway(); gateway && gateway != now->gateway())
      warn_of_later_hosts(*state, {*gateway, *gateway}, "the gateway of " + name_of(network));
    for (const Address& end : {network.prefix.base, network.prefix.last()})
      if (now->is_pool() && (end < state->usable.first || state->usable.last < end))
        warn_of_later_hosts(*state, {end, end}, "not a usable address of " + name_of(network));
  }
  for (const Step& step : steps_of(ObjectKind::reservation)) {
    const Reservation* const now = step.current<Reservation>();
    const Reservation* const put = plan_.reservation(ReservationId(number_now(step.reversal->id)));
    if (put == nullptr || (now != nullptr && now->first <= put->first && put->last <= now->last &&
                           !are_in_different_vrfs(decision_, *now, *put)))
      continue;
    warn_of_later_hosts(*plan_.network(put->network_id), {put->first, put->last},
                        "in the reservation " + to_string(put->id));
  }
  if (plan_.observations().size() == 0) return;
  for (const Step& step : steps_of(ObjectKind::allocation)) {
    const Allocation* const ended = step.target ? nullptr : step.current<Allocation>();
    if (ended == nullptr) continue;
    const NetworkState* const home = plan_.network(ended->network_id);
    const VrfId vrf = home != nullptr ? home->network.vrf : removed.at(ended->network_id);
    warn_of_host_left_in_pool(decision_, vrf, *ended);
  }
}

void Undoing::put_reservation(const Step& step) {
  Reservation reservation = *step.earlier<Reservation>();
  reservation.network_id =
      NetworkId(number_now({ObjectKind::network, reservation.network_id.value()}));
  if (!make_room_for(reservation, true)) return;
  reservation.id =
      ReservationId(step.now ? step.reversal->id.number : decision_.counters.next_reservation++);
  reservation.revision = decision_.revision;
  note_change(reservation, step.now ? *step.current<Reservation>() : reservation,
              decision_.counters.now, decision_.version);
  decision_.changes.push_back(ReservationPut{plan_.add_reservation(reservation)});
  audit(step, reservation);
  const Reservation* const now = step.current<Reservation>();
  const bool enters_vrf = now != nullptr && are_in_different_vrfs(decision_, *now, reservation);
  enter_dhcp_pool(decision_, reservation, enters_vrf ? nullptr : now, PoolEntry::undo);
}

// The undo of an edit fails anyway, so only `may_be_hidden` reports a host of an unreadable VRF.
bool Undoing::check_moved_host(const Reversal& reversal, bool may_be_hidden) {
  if (!decision_.rules.hosts_keep_identity) return false;
  const auto* const earlier =
      reversal.earlier ? std::get_if<Allocation>(&*reversal.earlier) : nullptr;
  const PackedAllocation present = plan_.allocation_of_host(
      earlier != nullptr ? earlier->host().first : AllocationId(reversal.id.number));
  if (!present) return false;
  if (may_use(plan_.network(present.network_id())->network.vrf))
    conflict(fmt::format("{} has moved to {}; undo that move first",
                         present.hostname().empty() ? to_string(reversal.id) : present.hostname(),
                         held_range(present)));
  else if (may_be_hidden)
    conflict(fmt::format("{} has moved; undo that move first", to_string(reversal.id)));
  else
    return false;
  return true;
}

void Undoing::put_allocation(const Step& step) {
  const Allocation* const now = step.current<Allocation>();
  Allocation allocation = *step.earlier<Allocation>();
  allocation.network_id =
      NetworkId(number_now({ObjectKind::network, allocation.network_id.value()}));
  // Refuse to change the addresses of an existing allocation, because state.db relies on them never
  // changing.
  if (now != nullptr && (now->first != allocation.first || now->last != allocation.last))
    return conflict(*now, "had other addresses");
  if (allocation.expires_at && *allocation.expires_at <= decision_.counters.now &&
      (now == nullptr || now->expires_at != allocation.expires_at))
    return conflict(allocation,
                    "had a lease that ran out at " + to_rfc3339(*allocation.expires_at));
  if (now == nullptr && check_moved_host(*step.reversal, true)) return;
  if (home_for(allocation, true) == nullptr) return;
  const NetworkState& state = *plan_.network(allocation.network_id);
  const Allocation subject = allocation;
  if (now != nullptr)
    allocation.origin = now->origin;
  else if (decision_.rules.hosts_keep_identity)
    allocation.origin.set(subject.host());
  allocation.id = now != nullptr ? now->id : AllocationId(decision_.counters.next_allocation);
  allocation.allocated_at = now != nullptr ? now->allocated_at : decision_.counters.now;
  allocation.revision = decision_.revision;
  allocation.updated_at = now != nullptr ? now->updated_at : 0;
  if (now != nullptr) note_change(allocation, *now, decision_.counters.now, decision_.version);
  // An allocation that is still active has held these addresses since before the write, so it needs
  // fewer checks.
  const Overrides overrides =
      now != nullptr ? overrides_of_records : overrides_to_restore(allocation, state);
  if (now == nullptr && decision_.permissions != nullptr && decision_.undo_purpose.empty())
    decision_.undo_purpose =
        check_allocator_taking(
            plan_, state, {allocation.first, allocation.last}, true,
            decision_.rules.allocators_undo_releases ? subject.id : AllocationId())
            .error_or("");
  if (now == nullptr && !check_later_sighting(subject, state.network.vrf)) return;
  if (!take(allocation, subject, overrides)) return;
  if (now == nullptr) {
    ++decision_.counters.next_allocation;
    resume_nat(decision_, state.network.vrf, allocation, command_.time);
    if (returning_.contains(subject.host().first))
      take_back_vacating(decision_, state.network.vrf, {allocation.first, allocation.last},
                         VacatedBy::move, command_.time);
    warn_of_outer_gateways(decision_, state.network, allocation, command_.revision);
    // A restored reservation has a new id and its old date, so it may or may not be a later one.
    const Reservation* const range =
        state.first_reservation_in(allocation.first.value, allocation.last.value);
    if (range != nullptr && range->revision > command_.revision &&
        range->revision != decision_.revision &&
        before_write<Reservation>({ObjectKind::reservation, range->id.value()}) == nullptr)
      decision_.warn(fmt::format("{} now lies in the reservation {}. Check that it is not in use.",
                                 held_range(allocation.first, allocation.last),
                                 to_string(range->id)));
  }
  decision_.changes.push_back(AllocationPut{allocation});
  decision_.audit(now != nullptr ? "allocation_updated" : "ip_allocated", to_string(allocation.id),
                  sentence(now != nullptr ? "Reverted" : "Allocated", allocation, state.network));
  record(step, allocation);
  if (now != nullptr) note_replacement(decision_, *now, allocation);
}

// This follows the last host, because the index lacks those that have not been put back.
void Undoing::check_nat_entries() {
  if (plan_.nat().empty()) return;
  for (const Step& step : steps_of(ObjectKind::allocation)) {
    if (!step.target) continue;
    const Allocation host =
        plan_.allocation(AllocationId(number_now(step.reversal->id))).unpacked();
    const auto moved = returning_.find(host.host().first);
    const Allocation* const before =
        moved != returning_.end() ? moved->second : step.current<Allocation>();
    // The undone renaming of a VRF changes nat.vrf, but no address.
    if (before != nullptr && !plan_.nat().outside_vrf(nat_of(metadata_of(*before)), vrf_default) &&
        !steps_of(ObjectKind::vrf).empty())
      continue;
    if (auto checked = check_nat(decision_, before, host, NatWriter::undo); !checked)
      conflict(*step.target, "cannot be restored, because " + checked.error().detail);
  }
}

void Undoing::put_ranges() {
  for (const Displaced& from : displaced_) {
    for (const Reservation& reservation : from.holdings.reservations)
      if (make_room_for(reservation, false)) plan_.add_reservation(reservation);
    for (const Allocation& allocation : from.holdings.allocations) put_back(allocation, from);
  }
  for (const Displaced& from : displaced_) {
    for (const Quarantine& quarantine : from.holdings.quarantines) put_quarantine(quarantine, from);
    for (const LastHeld& held : from.holdings.last_held) put_last_held(held, from.vrf);
  }
  for (const Step& step : steps_of(ObjectKind::reservation))
    if (step.target) put_reservation(step);
  for (const Step& step : steps_of(ObjectKind::allocation))
    if (step.target) put_allocation(step);
}

}  // namespace ipam
