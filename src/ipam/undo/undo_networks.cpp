// The phases of an Undo for networks (undoing.hpp).
#include <fmt/format.h>

#include <algorithm>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/networks/former_networks.hpp"
#include "ipam/rules/networks/tenants.hpp"
#include "ipam/rules/records/change_times.hpp"
#include "ipam/undo/undoing.hpp"

namespace ipam {
namespace {

bool has_same_place(const Network& a, const Network& b) {
  return a.vrf == b.vrf && a.prefix == b.prefix;
}

// Returns the range from the network's first host or DHCP pool to its last.
std::optional<AddressRange> span_of_hosts(const NetworkState& state) {
  std::optional<AddressRange> span = span_of_allocations(state);
  if (!state.withheld) return span;
  for (const auto& entry : state.withheld->reservations)
    if (const Reservation& pool = *entry.second; is_dhcp_pool(pool))
      span = span ? AddressRange{std::min(span->first, pool.first), std::max(span->last, pool.last)}
                  : AddressRange{pool.first, pool.last};
  return span;
}

bool has_leases_in_pools(const AddressPlan& plan, const NetworkState& state) {
  bool is_found = false;
  if (!state.withheld) return is_found;
  const VrfId vrf = state.network.vrf;
  for (const auto& [first, pool] : state.withheld->reservations)
    if (is_dhcp_pool(*pool) && !is_found)
      plan.observations().visit(vrf, pool->first, pool->last.value, [&](PackedObservation one) {
        is_found = (one.unpacked(vrf).evidence & seen_as_lease) != 0;
        return !is_found;
      });
  return is_found;
}

// Returns true if there are still hosts or DHCP pools in the prefix of a deleted network.
bool leaves_hosts(const AddressPlan& plan, const Network& gone) {
  const VrfState* const vrf = plan.vrf(gone.vrf);
  if (vrf == nullptr) return false;
  const U128 first = gone.prefix.base.value;
  const U128 last = gone.prefix.last().value;
  bool is_found = false;
  const auto search = [&](const NetworkState& state) {
    const Reservation* pool = state.first_reservation_in(first, last);
    while (pool != nullptr && !is_dhcp_pool(*pool))
      pool = pool->last.value < last ? state.first_reservation_in(pool->last.value + 1, last)
                                     : nullptr;
    if (pool != nullptr || state.first_allocation_in(first, last)) is_found = true;
  };
  vrf->tree.for_each_containing(gone.prefix, search);
  vrf->tree.for_each_within(gone.prefix, search);
  return is_found;
}

}  // namespace

// Reports a conflict for each subnet that was added after the write, because it would stay behind
// when the network returns to its former VRF.
void Undoing::check_no_later_subnet(const Network& network) {
  plan_.vrf(network.vrf)->tree.for_each_child_of(network.prefix, [&](const NetworkState& child) {
    plan_.note_steps(1);
    const Network& subnet = child.network;
    if (subnet.revision > command_.revision &&
        !listed_.contains({ObjectKind::network, subnet.id.value()}))
      conflict(subnet, "was added to " + to_string(network.prefix) + " later");
  });
}

// Reports a conflict if networks that were added after the write would become subnets of this
// network. A normal move to another VRF is refused in the same situation.
void Undoing::check_nothing_within(const Network& network) {
  plan_.vrf(network.vrf)->tree.for_each_child_of(network.prefix, [&](const NetworkState& child) {
    plan_.note_steps(1);
    if (child.network.revision > command_.revision &&
        child.network.revision != decision_.revision &&
        !listed_.contains({ObjectKind::network, child.network.id.value()}))
      conflict(child.network, "was added later, and would become a subnet of " + name_of(network));
  });
}

// The network returns to `vrf`. If it has grown, some of its addresses or subnets stay behind, and
// so do their observations.
void Undoing::displace_observations(const Network& now, const Network& earlier, VrfId vrf) {
  std::vector<Observation> moving;
  std::vector<Observation> staying;
  for (Observation& seen : take_observations(decision_, now)) {
    const NetworkId home = plan_.network_of(now.vrf, seen.address)->network.id;
    const bool moves = !decision_.rules.undo_respects_later_vrfs ||
                       (earlier.prefix.contains(seen.address) &&
                        listed_.contains({ObjectKind::network, home.value()}));
    (moves ? moving : staying).push_back(std::move(seen));
  }
  observations_.emplace_back(vrf, std::move(moving));
  observations_.emplace_back(now.vrf, std::move(staying));
}

void Undoing::displace(const NetworkState& state, VrfId vrf, bool is_removed) {
  Holdings holdings;
  take_out(plan_, state, holdings);
  for (const Quarantine& quarantine : holdings.quarantines)
    decision_.changes.push_back(QuarantineEnded{quarantine.network_id, quarantine.first});
  // Stored owners are deleted with their network, and need no change if the network returns.
  if (!decision_.rules.former_owners_give_way)
    for (const LastHeld& held : holdings.last_held)
      decision_.changes.push_back(LastHeldForgotten{held.network_id, held.owner});
  // If the undo removes the network, drop the quarantines and LastHeld records that this undo has
  // just created in it, as a normal deletion would. From command version 4 on, the quarantines are
  // kept and move to the parent network.
  const auto is_new = [this](const auto& one) { return released_.contains(one.allocation_id); };
  if (is_removed) {
    if (!decision_.rules.undo_keeps_quarantines) std::erase_if(holdings.quarantines, is_new);
    std::erase_if(holdings.last_held, is_new);
    limit_moved_owners(decision_, holdings.last_held);
  }
  displaced_.push_back({vrf, state.usable, is_removed, std::move(holdings)});
}

// Reports a conflict for each host or reservation that would return to a network in another VRF,
// because a later write has moved its current network.
void Undoing::check_ranges_keep_vrf() {
  if (!decision_.rules.undo_respects_later_vrfs) return;
  std::map<NetworkId, VrfId> targets;
  for (const Step& step : steps_of(ObjectKind::network))
    if (const Network* const earlier = step.earlier<Network>())
      targets.emplace(NetworkId(step.reversal->id.number), earlier->vrf);
  const auto vrf_after = [&](NetworkId id) {
    if (const auto found = targets.find(id); found != targets.end()) return found->second;
    const NetworkState* const state = plan_.network(id);
    return state != nullptr ? state->network.vrf : VrfId();
  };
  const auto check = [&](const auto* now, const auto* earlier) {
    if (now == nullptr || earlier == nullptr) return;
    const VrfId to = vrf_after(earlier->network_id);
    if (to && to != vrf_after(now->network_id) &&
        plan_.network(now->network_id)->network.revision > command_.revision)
      conflict(*now, "has since moved to another VRF");
  };
  for (const Step& step : steps_of(ObjectKind::allocation))
    check(step.current<Allocation>(), step.earlier<Allocation>());
  for (const Step& step : steps_of(ObjectKind::reservation))
    check(step.current<Reservation>(), step.earlier<Reservation>());
}

// The addresses that the undo releases end up in the earlier version of their network or in a
// network around it, whose quarantine period must apply too. The current version takes that period
// for its last moment.
void Undoing::inherit_quarantine_periods() {
  if (!decision_.rules.quarantine_periods_follow_hosts) return;
  std::map<NetworkId, const Network*> targets;
  for (const Step& step : steps_of(ObjectKind::network))
    if (step.now) targets.emplace(step.current<Network>()->id, step.earlier<Network>());
  for (const auto& [id, target] : targets) {
    const Network& network = plan_.network(id)->network;
    std::uint32_t seconds = 0;
    plan_.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& one) {
      const auto found = targets.find(one.network.id);
      const Network* const then = found != targets.end() ? found->second : &one.network;
      if (then != nullptr && then->prefix.contains(network.prefix))
        seconds = then->quarantine_seconds;
    });
    if (target != nullptr) seconds = std::max(seconds, target->quarantine_seconds);
    if (seconds <= network.quarantine_seconds) continue;
    Network changed = network;
    changed.quarantine_seconds = seconds;
    plan_.replace_network(std::move(changed));
  }
}

// A pool that returns to another network on its own has other clients there.
void Undoing::note_pool_peaks() {
  if (steps_of(ObjectKind::network).empty()) return;
  std::set<NetworkId> noted;
  for (const Step& step : steps_of(ObjectKind::reservation))
    if (const auto* const now = step.current<Reservation>();
        now != nullptr && noted.insert(now->network_id).second)
      peaks_.note(plan_, *plan_.network(now->network_id));
}

// The hosts that a deleted network leaves behind may have been configured with its gateway.
void Undoing::warn_of_freed_gateways() {
  for (const Step& step : steps_of(ObjectKind::network)) {
    const Network* const gone = step.target ? nullptr : step.current<Network>();
    if (gone == nullptr || !gone->gateway() || !leaves_hosts(plan_, *gone)) continue;
    const Address gateway = *gone->gateway();
    const NetworkState* const home =
        plan_.vrf(gone->vrf) != nullptr ? plan_.network_of(gone->vrf, gateway) : nullptr;
    if (home == nullptr || !is_gateway_around(plan_, gone->vrf, home->network.prefix, gateway))
      decision_.warn(fmt::format("{} is no longer a gateway, but the hosts of {} stay. If they use "
                                 "that router, allocate the address to it.",
                                 to_string(gateway), to_string(gone->prefix)));
  }
}

// An undo restores networks as they were, so hosts that return to one cannot bring their period.
void Undoing::warn_of_shorter_periods() {
  std::map<NetworkId, std::uint32_t> periods;
  for (const Step& step : steps_of(ObjectKind::network))
    if (const Network* const now = step.current<Network>())
      periods.emplace(now->id, now->quarantine_seconds);
  std::map<std::pair<NetworkId, NetworkId>, AddressRange> moved;
  const auto note = [&](const auto* now, const auto* earlier) {
    if (now == nullptr || earlier == nullptr) return;
    const NetworkId to(number_now({ObjectKind::network, earlier->network_id.value()}));
    if (to == now->network_id) return;
    AddressRange& span =
        moved.try_emplace({now->network_id, to}, AddressRange{now->first, now->last}).first->second;
    span = {std::min(span.first, now->first), std::max(span.last, now->last)};
  };
  for (const Step& step : steps_of(ObjectKind::allocation))
    note(step.current<Allocation>(), step.earlier<Allocation>());
  for (const Step& step : steps_of(ObjectKind::reservation))
    if (step.now && is_dhcp_pool(*step.current<Reservation>()))
      note(step.current<Reservation>(), step.earlier<Reservation>());
  for (const auto& [ids, span] : moved) {
    const std::uint32_t former = periods.contains(ids.first)
                                     ? periods.at(ids.first)
                                     : plan_.network(ids.first)->network.quarantine_seconds;
    const Network& to = plan_.network(ids.second)->network;
    if (to.quarantine_seconds < former) warn_of_shorter_period(decision_, span, former, to);
  }
  // A network also loses the period that came with those hosts, although others may rely on it.
  for (const auto& [id, former] : periods) {
    const NetworkState* const state = plan_.network(id);
    const auto left = moved.lower_bound({id, NetworkId()});
    if (state == nullptr || former <= state->network.quarantine_seconds || left == moved.end() ||
        left->first.first != id)
      continue;
    if (const auto span = span_of_hosts(*state))
      warn_of_shorter_period(decision_, *span, former, state->network);
  }
}

void Undoing::take_out_networks() {
  for (const Step& step : steps_of(ObjectKind::network)) {
    const Network* const now = step.current<Network>();
    const Network* const earlier = step.earlier<Network>();
    if (now != nullptr) note_tenancy(decision_, *now);
    if (now == nullptr || (earlier != nullptr && has_same_place(*now, *earlier))) continue;
    const bool changes_vrf = earlier != nullptr && earlier->vrf != now->vrf;
    if (changes_vrf) check_no_later_subnet(*now);
    const NetworkState& state = *plan_.network(now->id);
    status_ = count_moves(decision_, state, 0);
    if (status_.has_value() && changes_vrf) status_ = check_observations_movable(decision_, *now);
    if (!status_) return;
    const VrfId vrf(number_now({ObjectKind::vrf, (changes_vrf ? earlier : now)->vrf.value()}));
    if (changes_vrf) {
      displace_observations(*now, *earlier, vrf);
      carry_vacated(decision_, (now->prefix.contains(earlier->prefix) ? earlier : now)->prefix,
                    now->vrf, vrf);
    }
    displace(state, vrf, earlier == nullptr);
    note_place(decision_, *now);
    const PoolUse peaks = plan_.pool_use(now->id);
    plan_.remove_network(now->id);
    if (earlier != nullptr) {
      plan_.put_pool_use(peaks);  // The network returns with the same id.
      continue;
    }
    removed_networks_.emplace(std::pair(now->vrf, now->prefix), now);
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
    conflict(network,
             "cannot have its CIDR back, because " + to_string(other->network.id) + " has it");
    return false;
  }
  const NetworkState* const parent = plan_.parent_of(network.vrf, network.prefix);
  if (parent == nullptr) return true;
  status_ = count_moves_of(decision_, *parent, network.prefix);
  if (!status_) return false;
  displaced_.push_back({network.vrf, parent->usable, false,
                        take_from_parent(decision_, parent, network.prefix)});
  return true;
}

// A restored network continues its earlier self, and the pieces into which the write had split it.
void Undoing::continue_forecast_of(const Step& step, Network& restored) {
  std::vector<Network> earlier(2, restored);
  earlier.back().id = NetworkId(step.reversal->id.number);
  for (auto one = removed_networks_.lower_bound({restored.vrf, restored.prefix});
       one != removed_networks_.end() && one->first.first == restored.vrf &&
       restored.prefix.contains(one->first.second) && earlier.size() <= FormerNetworks::ids_max;
       ++one)
    earlier.push_back(*one->second);
  continue_forecasts(decision_, restored, earlier);
}

// The peaks of a network's pools are deleted with it.
void Undoing::warn_of_lost_peaks() {
  if (!removed_networks_.empty()) return;
  for (const Step& step : steps_of(ObjectKind::network)) {
    if (step.now) continue;
    const NetworkState& state = *plan_.network(NetworkId(number_now(step.reversal->id)));
    if (has_leases_in_pools(plan_, state))
      decision_.warn(fmt::format(
          "The number of DHCP clients in {} is unknown until the next import of leases.",
          to_string(state.network.prefix)));
  }
}

void Undoing::put_networks() {
  for (const Step& step : steps_of(ObjectKind::network)) {
    if (!status_ || step.earlier<Network>() == nullptr) continue;
    const Network* const now = step.current<Network>();
    Network network = *step.earlier<Network>();
    const bool stays = now != nullptr && has_same_place(*now, network);
    network.vrf = VrfId(number_now({ObjectKind::vrf, network.vrf.value()}));
    if (!stays && !make_room_for(network)) continue;
    if (now == nullptr) continue_forecast_of(step, network);
    network.id = now != nullptr ? now->id : NetworkId(decision_.counters.next_network++);
    note_change(network, now != nullptr ? *now : network, decision_.counters.now,
                decision_.version);
    network.revision = decision_.revision;
    if (!stays || now->gateway() != network.gateway() || now->is_pool() != network.is_pool())
      note_place(decision_, network);
    if (now != nullptr) give_up_gateway(decision_, *now, network);
    if (stays)
      plan_.replace_network(network);
    else
      plan_.add_network(network);
    const bool changes_vrf = now != nullptr && now->vrf != network.vrf;
    if (changes_vrf && decision_.rules.undo_checks_surroundings) check_nothing_within(network);
    decision_.changes.push_back(NetworkPut{network, changes_vrf ? now->vrf : VrfId()});
    audit(step, network);
  }
  if (!status_ || conflict_count_ > 0) return;
  for (auto& [vrf, seen] : observations_) put_observations(decision_, vrf, std::move(seen));
}

}  // namespace ipam
