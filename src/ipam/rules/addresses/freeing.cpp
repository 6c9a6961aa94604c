#include "ipam/rules/addresses/freeing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/assert.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/earlier_moves.hpp"
#include "ipam/rules/addresses/earlier_pools.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"
#include "ipam/rules/addresses/vacating.hpp"

namespace ipam {
namespace {

// Remembers the owner of a single address, so that the strategy `sticky` can allocate it to that
// owner again.
void remember_owner(Decision& decision, const Allocation& ended) {
  if (!ended.extras || ended.extras->owner.empty() || ended.first != ended.last) return;
  AddressPlan& plan = decision.plan;
  const LastHeld held{ended.network_id, ended.extras->owner, ended.first, ended.id,
                      decision.revision};
  plan.put_last_held(held);
  decision.changes.emplace_back(LastHeldPut{held});
  const auto forget = [&](const LastHeld& old) {
    LastHeldForgotten gone{old.network_id, old.owner};
    plan.remove_last_held(gone.network_id, gone.owner);
    decision.changes.emplace_back(std::move(gone));
  };
  // Forgetting two for each new one also shrinks a network that is far above its limit.
  for (int i = 0; i < 2 && decision.rules.former_owners_give_way; ++i)
    if (const LastHeld* const surplus = plan.surplus_last_held(held.network_id)) forget(*surplus);
  if (plan.last_held().size() > last_held_max) forget(plan.oldest_last_held());
}

// Returns nullopt unless the write moves the host to another address.
std::optional<ProtectedFrom> protection_of_move(const Decision& decision, const Allocation& ended) {
  if (decision.host_moves == nullptr) return std::nullopt;
  if (!decision.rules.moves_are_paired)
    return has_just_moved(decision, ended) ? std::optional(ProtectedFrom::release) : std::nullopt;
  const auto found = decision.host_moves->hosts.find(ended.id);
  return found != decision.host_moves->hosts.end() ? std::optional(found->second) : std::nullopt;
}

// A lease outlasts the release of its host, so the result is that of importing it again afterwards.
void keep_lease(Decision& decision, const NetworkState& state, const Observation& seen) {
  Sighting lease{seen.address, seen.last_seen, seen.mac, seen.hostname, true, Evidence::lease};
  if (seen.client.mac == seen.mac) lease.duid = seen.client.duid;
  SightingContext context = decision.plan.sighting_context(state, seen.address, {});
  if (decision.rules.clients_are_remembered) context.reported_at = decision.counters.now;
  put_observations(decision, seen.vrf, {merged(nullptr, seen.vrf, lease, context).value()});
}

// Deletes the observations of a host that is gone. Outdated observations are deleted too, because
// they would make the next holder look stale.
void forget_ended_host(Decision& decision, VrfId vrf, const Allocation& ended, Ending ending,
                       std::optional<ProtectedFrom> move) {
  if (ending != Ending::release && ending != Ending::expiry)
    return note_remaining_host(decision, vrf, ended);
  if (!decision.rules.releases_keep_other_devices) {
    if (ending == Ending::release || !decision.rules.expiry_keeps_observations)
      decision.end_observations(vrf, ended.first, ended.last);
    return;
  }
  const auto& observations = decision.plan.observations();
  const MacNumber mac = planned_mac_of(ended);
  if (mac == 0 && observations.size() == 0) return;
  const bool is_gone = ending == Ending::release && move != ProtectedFrom::release;
  const NetworkState& state = *decision.plan.network(ended.network_id);
  if (move && decision.rules.discovery_follows_devices)
    note_move(decision, state.network, ended);
  else if (move == ProtectedFrom::release)
    note_remaining_host(decision, vrf, ended);
  if (move == ProtectedFrom::next_operation)
    decision.host_moves->until_next = traces_of(decision.plan, ended);
  else if (move == ProtectedFrom::last_operation)
    decision.host_moves->until_last.push_back(traces_of(decision.plan, ended));
  else if (!move && decision.rules.departures_are_recorded)
    note_departure(decision, state.network, ended);
  const Day today = day_of(decision.counters.now);
  std::vector<AddressRange> runs;
  bool is_in_run = false;
  std::optional<AddressRange> pooled;
  std::vector<Observation> leases;
  observations.visit(vrf, ended.first, ended.last.value, [&](PackedObservation one) {
    const Observation seen = one.unpacked(vrf);
    const bool stays =
        is_gone ? shows_other_device(seen, mac, today) : is_recent(seen.last_seen, today);
    if (!stays && is_in_run) runs.back().last = seen.address;
    else if (!stays) runs.push_back({seen.address, seen.address});
    is_in_run = !stays;
    if (!stays && (seen.evidence & seen_as_lease) != 0 && is_recent(seen.last_seen, today) &&
        decision.rules.releases_keep_leases)
      leases.push_back(seen);
    const Reservation* const range =
        stays ? state.first_reservation_in(seen.address.value, seen.address.value) : nullptr;
    if (range != nullptr && is_dhcp_pool(*range))
      pooled = AddressRange{pooled ? pooled->first : seen.address, seen.address};
    return true;
  });
  for (const AddressRange& run : runs) decision.end_observations(vrf, run.first, run.last);
  for (const Observation& lease : leases) keep_lease(decision, state, lease);
  if (pooled && ending == Ending::release)
    decision.warn(fmt::format("A host was recently seen at {}, which returns to a DHCP pool. Make "
                              "sure that it has left, or the DHCP server may lease its address.",
                              held_range(pooled->first, pooled->last)));
}

// Returns the addresses of `pool` that are not in `other`, which may be nullptr or no pool.
std::vector<AddressRange> outside_pool(const Reservation& pool, const Reservation* other) {
  std::vector<FreeRun> holes;
  if (other != nullptr && is_dhcp_pool(*other))
    holes.push_back({other->first.value, other->last.value});
  std::vector<AddressRange> parts;
  for (const FreeRun& run : runs_outside({pool.first.value, pool.last.value}, holes))
    parts.push_back({{pool.first.family, run.first}, {pool.first.family, run.last}});
  return parts;
}

}  // namespace

void end_allocation(Decision& decision, AllocationId id, Ending ending, AllocationId successor) {
  const PackedAllocation active = decision.plan.allocation(id);
  ASSERT(active);
  const NetworkState& state = *decision.plan.network(active.network_id());
  const bool was_reached = state.is_threshold_reached();
  const bool expires = ending == Ending::expiry;
  if (ending == Ending::undo_of_move) give_up_host(decision, active);
  Allocation ended = decision.plan.remove_allocation(id);
  ended.status = expires ? AllocationStatus::expired : AllocationStatus::released;
  ended.released_at = decision.counters.now;
  ended.revision = decision.revision;
  std::string details = sentence(expires ? "Expired" : "Released", ended, state.network);
  if (successor) details = with_successor(std::move(details), successor);
  const AddressRange range{ended.first, ended.last};
  remember_owner(decision, ended);
  if (ended.extras || !decision.plan.nat().empty())
    end_nat(decision, state.network.vrf, ended, successor || ending == Ending::undo_of_move);
  const std::optional<ProtectedFrom> move = protection_of_move(decision, ended);
  if (decision.released != nullptr)
    decision.released->add(state.network.vrf, range, move == ProtectedFrom::release);
  forget_ended_host(decision, state.network.vrf, ended, ending, move);
  decision.changes.emplace_back(AllocationPut{std::move(ended)});
  if (const std::uint32_t seconds = state.network.quarantine_seconds;
      seconds > 0 && ending != Ending::undo_into_pool)
    decision.put_quarantine({state.network.id, range.first, range.last,
                             decision.counters.now + TimeMs{1000} * seconds, id});
  decision.audit(expires ? "ip_expired" : "ip_released", to_string(id), std::move(details));
  decision.note_threshold(state, was_reached);
}

void leave_dhcp_pool(Decision& decision, const Reservation& before, const Reservation* after,
                     PoolExit exit) {
  if (after == nullptr || after->first != before.first || after->last != before.last ||
      is_dhcp_pool(*after) != is_dhcp_pool(before) || stands_for_gateway(decision, before))
    note_place(decision, before, after);
  if (!is_dhcp_pool(before)) return;
  note_former_clients(decision, before, after != nullptr && is_dhcp_pool(*after) ? after : nullptr);
  const NetworkState& state = *decision.plan.network(before.network_id);
  for (const AddressRange& part : outside_pool(before, after)) {
    if (decision.rules.addresses_are_vacated)
      give_up_pool(decision, state.network, part, exit);
    else
      quarantine_former_pool(decision, state, part, exit);
  }
}

void enter_dhcp_pool(Decision& decision, const Reservation& reservation, const Reservation* before,
                     PoolEntry entry) {
  if (!decision.rules.pools_follow_quarantine || !is_dhcp_pool(reservation)) return;
  warn_of_hosts_in_pool(decision, reservation, before);
  const NetworkState& state = *decision.plan.network(reservation.network_id);
  const std::vector<AddressRange> added = outside_pool(reservation, before);
  for (const auto& [first, last] : added)
    decision.notes.pooled.push_back({state.network.vrf, first, last});
  const bool is_new = before == nullptr || !is_dhcp_pool(*before);
  note_returning_clients(decision, reservation, added, is_new && entry == PoolEntry::edit);
  end_quarantines_of_pools(decision, state, {reservation.first, reservation.last});
}

void warn_of_lost_quarantine(Decision& decision, const Quarantine& quarantine) {
  decision.warn(fmt::format("The quarantine of {} ends with its network instead of at {}.",
                            held_range(quarantine.first, quarantine.last),
                            to_rfc3339(quarantine.ends_at)));
}

}  // namespace ipam
