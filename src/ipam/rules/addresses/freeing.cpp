#include "ipam/rules/addresses/freeing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/earlier_moves.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"

namespace ipam {
namespace {

// A DHCP server's own default is unknown, and this covers the usual ones.
constexpr std::uint32_t assumed_lease_seconds = 86'400;

// Puts the addresses into quarantine, unless `seconds` is 0. `former` is the allocation that held
// them, or 0 if they were in a DHCP pool.
void free_addresses(Decision& decision, const Network& network, const AddressRange& range,
                    AllocationId former, std::uint32_t seconds) {
  if (seconds == 0) return;
  const TimeMs ends_at = decision.counters.now + TimeMs{1000} * seconds;
  decision.put_quarantine({network.id, range.first, range.last, ends_at, former});
}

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

// Deletes the observations of a host that is gone. Outdated observations are deleted too, because
// they would make the next holder look stale.
void forget_ended_host(Decision& decision, VrfId vrf, const Allocation& ended, Ending ending,
                       std::optional<ProtectedFrom> move) {
  if (ending == Ending::undo || ending == Ending::undo_into_pool)
    return note_remaining_host(decision, vrf, ended);
  if (!decision.rules.releases_keep_other_devices) {
    if (ending == Ending::release || !decision.rules.expiry_keeps_observations)
      decision.delete_observations(vrf, ended.first, ended.last);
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
  observations.visit(vrf, ended.first, ended.last.value, [&](PackedObservation one) {
    const Observation seen = one.unpacked(vrf);
    const bool stays =
        is_gone ? shows_other_device(seen, mac, today) : is_recent(seen.last_seen, today);
    if (!stays && is_in_run) runs.back().last = seen.address;
    else if (!stays) runs.push_back({seen.address, seen.address});
    is_in_run = !stays;
    const Reservation* const range =
        stays ? state.first_reservation_in(seen.address.value, seen.address.value) : nullptr;
    if (range != nullptr && is_dhcp_pool(*range))
      pooled = AddressRange{pooled ? pooled->first : seen.address, seen.address};
    return true;
  });
  for (const AddressRange& run : runs) decision.delete_observations(vrf, run.first, run.last);
  if (pooled && ending == Ending::release)
    decision.warn(fmt::format("A host was recently seen at {}, which returns to a DHCP pool. Make "
                              "sure that it has left, or the DHCP server may lease its address.",
                              held_range(pooled->first, pooled->last)));
}

void append_runs(const AddressSet& set, const FreeRun& within, std::vector<FreeRun>& runs) {
  for (auto run = set.run_from(within.first); run && run->first <= within.last;
       run = set.run_from(run->last + 1)) {
    runs.push_back({std::max(run->first, within.first), std::min(run->last, within.last)});
    if (run->last >= within.last) return;
  }
}

// Frees the addresses in `part` that a DHCP server may have leased. The gateway, allocated
// addresses and quarantined addresses are skipped.
void free_leasable(Decision& decision, const NetworkState& state, const FreeRun& part,
                   std::uint32_t seconds) {
  std::vector<FreeRun> runs;
  append_runs(state.free, part, runs);
  if (state.withheld) append_runs(state.withheld->nobodys, part, runs);
  decision.plan.note_steps(runs.size());
  const Family family = state.network.prefix.base.family;
  const auto free_run = [&](U128 first, U128 last) {
    free_addresses(decision, state.network, {{family, first}, {family, last}}, {}, seconds);
  };
  const auto gateway = state.network.gateway();
  for (const auto& [first, last] : runs) {
    if (!gateway || gateway->value < first || last < gateway->value) {
      free_run(first, last);
      continue;
    }
    if (first < gateway->value) free_run(first, gateway->value - 1);
    if (gateway->value < last) free_run(gateway->value + 1, last);
  }
}

// Returns how long a DHCP client may keep an address that leaves a pool of the network now.
std::uint32_t lease_seconds_of(const AddressPlan& plan, const Network& network) {
  std::uint32_t seconds = assumed_lease_seconds;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    if (const std::string* const text = find_value(metadata_of(around.network), "dhcp.lease"))
      seconds = base::parse_integer<std::uint32_t>(*text).value_or(0);
  });
  return seconds < dhcp_lease_seconds_min ? assumed_lease_seconds
                                          : std::min(seconds, quarantine_seconds_max);
}

std::uint32_t seconds_after_pool(const Decision& decision, const Network& network, PoolExit exit) {
  if (!decision.rules.pools_follow_quarantine) return 0;
  if (!decision.rules.former_pools_outlast_leases || exit != PoolExit::after_leases)
    return network.quarantine_seconds;
  return std::max(network.quarantine_seconds, lease_seconds_of(decision.plan, network));
}

}  // namespace

void end_allocation(Decision& decision, AllocationId id, Ending ending) {
  const PackedAllocation active = decision.plan.allocation(id);
  ASSERT(active);
  const NetworkState& state = *decision.plan.network(active.network_id());
  const bool was_reached = state.is_threshold_reached();
  const bool expires = ending == Ending::expiry;
  Allocation ended = decision.plan.remove_allocation(id);
  ended.status = expires ? AllocationStatus::expired : AllocationStatus::released;
  ended.released_at = decision.counters.now;
  ended.revision = decision.revision;
  std::string details = sentence(expires ? "Expired" : "Released", ended, state.network);
  const AddressRange range{ended.first, ended.last};
  remember_owner(decision, ended);
  const std::optional<ProtectedFrom> move = protection_of_move(decision, ended);
  if (decision.vacated != nullptr)
    decision.vacated->add(state.network.vrf, range, move == ProtectedFrom::release);
  forget_ended_host(decision, state.network.vrf, ended, ending, move);
  decision.changes.emplace_back(AllocationPut{std::move(ended)});
  if (ending != Ending::undo_into_pool)
    free_addresses(decision, state.network, range, id, state.network.quarantine_seconds);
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
  const std::uint32_t seconds = seconds_after_pool(decision, state.network, exit);
  const bool may_be_leased =
      exit != PoolExit::forced && seconds < lease_seconds_of(decision.plan, state.network);
  const Family family = before.first.family;
  const auto leave = [&](U128 first, U128 last) {
    if (seconds > 0 || may_be_leased)
      decision.notes.pools.push_back(
          {state.network.vrf, {family, first}, {family, last}, seconds, may_be_leased});
    if (seconds > 0) free_leasable(decision, state, {first, last}, seconds);
  };
  const U128 first = before.first.value;
  const U128 last = before.last.value;
  if (after == nullptr || !is_dhcp_pool(*after)) return leave(first, last);
  if (before.first < after->first) leave(first, std::min(last, after->first.value - 1));
  if (after->last < before.last) leave(std::max(first, after->last.value + 1), last);
}

void enter_dhcp_pool(Decision& decision, const Reservation& reservation,
                     const Reservation* before) {
  if (!decision.rules.pools_follow_quarantine || !is_dhcp_pool(reservation)) return;
  warn_of_hosts_in_pool(decision, reservation, before);
  const NetworkState& state = *decision.plan.network(reservation.network_id);
  const U128 last = reservation.last.value;
  const std::uint32_t seconds = seconds_after_pool(decision, state.network, PoolExit::after_leases);
  U128 from = reservation.first.value;
  while (const Quarantine* const found =
             decision.plan.first_quarantine_in(reservation.network_id, from, last)) {
    const U128 to = std::min(found->last.value, last);
    decision.plan.note_steps(1);
    if (follows_dhcp_pool(*found)) {
      if (found->ends_at > decision.counters.now + TimeMs{1000} * seconds)
        decision.warn(fmt::format(
            "The DHCP pool ends the quarantine of {}. If the addresses leave it again, they may "
            "become free before {}.",
            held_range(std::max(found->first, reservation.first), {found->last.family, to}),
            to_rfc3339(found->ends_at)));
      decision.cut_quarantines(state, from, to);
    }
    if (to == last) return;
    from = to + 1;
  }
}

void warn_of_lost_quarantine(Decision& decision, const Quarantine& quarantine) {
  decision.warn(fmt::format("The quarantine of {} ends with its network instead of at {}.",
                            held_range(quarantine.first, quarantine.last),
                            to_rfc3339(quarantine.ends_at)));
}

}  // namespace ipam
