#include "ipam/rules/addresses/vacating.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "ipam/rules/addresses/vacated_texts.hpp"

namespace ipam {
namespace {

constexpr std::uint32_t seconds_per_day = 86'400;

Day day_after(TimeMs start, std::uint32_t seconds) {
  const TimeMs time = TimeMs{1000} * std::min(seconds, quarantine_seconds_max);
  return day_of(std::min(std::clamp<TimeMs>(start, 0, time_ms_max) + time, time_ms_max));
}

void give_up(Decision& decision, VrfId vrf, const AddressRange& range, VacatedBy cause,
             std::uint32_t seconds = vacated_days * seconds_per_day) {
  if (!decision.rules.addresses_are_vacated || seconds == 0) return;
  decision.notes.given_up.push_back(
      {{vrf, range.first, range.last, cause, day_after(decision.counters.now, seconds)}});
}

// A subnet's own lease time may be newer than the leases, so the longest one counts.
std::uint32_t longest_lease_around(const AddressPlan& plan, const Network& network) {
  std::uint32_t seconds = 0;
  plan.vrf(network.vrf)->tree.for_each_containing(network.prefix, [&](const NetworkState& around) {
    if (const std::string* const text = find_value(metadata_of(around.network), dhcp_lease_key))
      seconds = std::max(seconds, parse_dhcp_lease(*text).value_or(0));
  });
  return seconds;
}

std::uint32_t seconds_vacated(const AddressPlan& plan, const Network& network, PoolExit exit) {
  if (exit == PoolExit::with_undone_network) return 0;
  if (exit == PoolExit::forced) return network.quarantine_seconds;
  const Day days = exit == PoolExit::with_network ? 1 : vacated_days;
  return std::max(
      {days * seconds_per_day, network.quarantine_seconds, longest_lease_around(plan, network)});
}

VacatedRange with_bounds(VacatedRange range, const FreeRun& run) {
  range.first.value = run.first;
  range.last.value = run.last;
  return range;
}

void store_vacated(Decision& decision, const VacatedRange& range) {
  decision.plan.put_vacated(range);
  decision.changes.emplace_back(VacatedPut{range});
}

void drop_vacated(AddressPlan& plan, std::vector<Change>& changes, VacatedRange range) {
  plan.remove_vacated(range);
  changes.emplace_back(VacatedEnded{range.vrf, range.first});
}

// Takes the addresses out of the table, and returns those that were still vacated.
std::vector<VacatedRange> cut_vacated(Decision& decision, VrfId vrf, const AddressRange& range) {
  std::vector<VacatedRange> parts;
  const FreeRun hole{range.first.value, range.last.value};
  while (const auto* const found = decision.plan.vacated().first_in(vrf, range.first, hole.last)) {
    const VacatedRange whole = *found;
    const FreeRun all{whole.first.value, whole.last.value};
    decision.plan.note_steps(1);
    drop_vacated(decision.plan, decision.changes, whole);
    if (!whole.holds_on(decision.plan.today())) continue;
    for (const FreeRun& rest : runs_outside(all, {hole}))
      store_vacated(decision, with_bounds(whole, rest));
    parts.push_back(
        with_bounds(whole, {std::max(all.first, hole.first), std::min(all.last, hole.last)}));
  }
  return parts;
}

// Returns the parts of the range that lie in DHCP pools.
std::vector<FreeRun> pooled_parts(AddressPlan& plan, VrfId vrf, const AddressRange& range) {
  std::vector<FreeRun> parts;
  const U128 last = range.last.value;
  for (const NetworkState* const state : plan.networks_over(vrf, range.first, range.last)) {
    plan.note_steps(1);
    U128 from = range.first.value;
    while (const Reservation* const one = state->first_reservation_in(from, last)) {
      plan.note_steps(1);
      if (is_dhcp_pool(*one))
        parts.push_back({std::max(one->first.value, from), std::min(one->last.value, last)});
      if (one->last.value >= last) break;
      from = one->last.value + 1;
    }
  }
  return parts;
}

// Adds the parts of the range that are neither allocated nor the gateway.
void add_unused_parts(const AddressPlan& plan, const VacatedRange& range,
                      std::vector<VacatedRange>& parts) {
  const FreeRun all{range.first.value, range.last.value};
  std::vector<FreeRun> used;
  for (const NetworkState* const state : plan.networks_over(range.vrf, range.first, range.last)) {
    if (const auto gateway = state->network.gateway())
      used.push_back({gateway->value, gateway->value});
    U128 from = all.first;
    while (const PackedAllocation host = state->first_allocation_in(from, all.last)) {
      used.push_back({host.first().value, host.last().value});
      if (used.back().last >= all.last) break;
      from = used.back().last + 1;
    }
  }
  for (const FreeRun& run : runs_outside(all, std::move(used)))
    parts.push_back(with_bounds(range, run));
}

// The DHCP server knows its own leases, but not a device with a static address. The mark of such a
// device therefore stays, and the exports keep its address out of the pool.
void end_former_pools(Decision& decision, VrfId vrf, const AddressRange& pool) {
  AddressPlan& plan = decision.plan;
  std::vector<AddressRange> former_pools;
  std::vector<VacatedRange> lacking;
  plan.vacated().visit(vrf, pool.first, pool.last.value, 0, [&](const VacatedRange& part) {
    plan.note_steps(1);
    if (part.cause == VacatedBy::pool)
      former_pools.push_back({part.first, part.last});
    else if (part.holds_on(plan.today()))
      add_unused_parts(plan, part, lacking);
    return true;
  });
  for (const AddressRange& range : former_pools) cut_vacated(decision, vrf, range);
  warn_of_gaps_in_pool(decision, lacking);
}

void end_all_marks(Decision& decision, VrfId vrf, const AddressRange& pool) {
  for (const VacatedRange& ended : cut_vacated(decision, vrf, pool))
    if (ended.cause != VacatedBy::pool)
      decision.warn(fmt::format(
          "A DHCP pool now covers {}, which {} may still use. Make sure that it has left, or the "
          "DHCP server may lease its address.",
          held_range(ended.first, ended.last),
          ended.cause == VacatedBy::gateway ? "the former gateway" : "a moved host"));
}

void end_pooled(Decision& decision, const ProtectionNotes::Pooled& noted) {
  const auto& [vrf, first, last] = noted;
  if (decision.plan.vacated().first_in(vrf, first, last.value) == nullptr) return;
  const auto end = decision.rules.pools_spare_vacated_devices ? end_former_pools : end_all_marks;
  for (const FreeRun& pool : pooled_parts(decision.plan, vrf, {first, last}))
    end(decision, vrf, {{first.family, pool.first}, {first.family, pool.last}});
}

// Joins the range with an equal one that ends just below it, because hosts move in ascending order.
void add_vacated(Decision& decision, VacatedRange range) {
  cut_vacated(decision, range.vrf, {range.first, range.last});
  const Address below{range.first.family, range.first.value - 1};
  const VacatedRange* const neighbor =
      range.first.value > 0 ? decision.plan.vacated().first_in(range.vrf, below, below.value)
                            : nullptr;
  if (neighbor != nullptr && neighbor->cause == range.cause && neighbor->last_day == range.last_day)
    range.first = neighbor->first;
  store_vacated(decision, range);
}

// No address ends up with an earlier last day than it had. The cause `pool` hides no other cause,
// because the next pool would end that mark while a device may still use the address.
void vacate(Decision& decision, const ProtectionNotes::GivenUp& noted) {
  AddressPlan& plan = decision.plan;
  const VacatedRange& range = noted.range;
  if (plan.vrf(range.vrf) == nullptr) return;
  const FreeRun all{range.first.value, range.last.value};
  std::vector<FreeRun> holes;
  if (range.cause == VacatedBy::pool)
    holes = pooled_parts(plan, range.vrf, {range.first, range.last});
  std::vector<VacatedRange> combined;
  plan.vacated().visit(range.vrf, range.first, all.last, 0, [&](const VacatedRange& there) {
    plan.note_steps(1);
    const bool is_combined = decision.rules.pools_spare_vacated_devices &&
                             there.holds_on(plan.today()) &&
                             (there.cause == VacatedBy::pool) != (range.cause == VacatedBy::pool);
    if (is_combined)
      combined.push_back({there.vrf, there.first, there.last,
                          there.cause == VacatedBy::pool ? range.cause : there.cause,
                          std::max(there.last_day, range.last_day)});
    if (is_combined ||
        std::tie(there.last_day, there.cause) >= std::tie(range.last_day, range.cause))
      holes.push_back({there.first.value, there.last.value});
    return true;
  });
  for (const FreeRun& part : runs_outside(all, std::move(holes)))
    add_vacated(decision, with_bounds(range, part));
  for (const VacatedRange& part : combined) add_vacated(decision, part);
  if (noted.is_new) decision.notes.vacated.push_back(range);
}

void drop_surplus_vacated(Decision& decision) {
  const VacatedTable& table = decision.plan.vacated();
  while (table.size() > vacated_ranges_max) {
    const VacatedRange range = table.ending_first();
    if (range.holds_on(decision.plan.today())) decision.notes.dropped.push_back(range);
    drop_vacated(decision.plan, decision.changes, range);
  }
}

}  // namespace

void give_up_gateway(Decision& decision, const Network& before, const Network& after) {
  const auto gateway = before.gateway();
  if (!gateway || gateway == after.gateway()) return;
  give_up(decision, after.prefix.contains(*gateway) ? after.vrf : before.vrf, {*gateway, *gateway},
          VacatedBy::gateway);
}

void give_up_host(Decision& decision, PackedAllocation host) {
  give_up(decision, decision.plan.network(host.network_id())->network.vrf,
          {host.first(), host.last()}, VacatedBy::move);
}

void give_up_exposed(Decision& decision, VrfId vrf, const AddressRange& range) {
  give_up(decision, vrf, range, VacatedBy::nat);
}

void give_up_pool(Decision& decision, const Network& network, const AddressRange& range,
                  PoolExit exit) {
  const std::uint32_t seconds = seconds_vacated(decision.plan, network, exit);
  const Family family = range.first.family;
  std::vector<FreeRun> router;  // A pool never leases the gateway's address.
  if (const auto gateway = network.gateway()) router.push_back({gateway->value, gateway->value});
  for (const FreeRun& part : runs_outside({range.first.value, range.last.value}, router))
    give_up(decision, network.vrf, {{family, part.first}, {family, part.last}}, VacatedBy::pool,
            seconds);
}

void take_back_vacating(Decision& decision, VrfId vrf, const AddressRange& range, VacatedBy cause,
                        TimeMs time) {
  const Day last_day = day_after(time, vacated_days * seconds_per_day);
  std::vector<AddressRange> marked;
  decision.plan.vacated().visit(vrf, range.first, range.last.value, 0, [&](const auto& part) {
    if (part.cause == cause && part.last_day == last_day) marked.push_back({part.first, part.last});
    return true;
  });
  for (const AddressRange& part : marked) cut_vacated(decision, vrf, part);
}

void carry_vacated(Decision& decision, const Prefix& prefix, VrfId from, VrfId to) {
  ProtectionNotes& notes = decision.notes;
  for (auto& [range, is_new] : notes.given_up)
    if (range.vrf == from && prefix.contains(range.first)) range.vrf = to;
  for (VacatedRange& range : cut_vacated(decision, from, {prefix.base, prefix.last()})) {
    range.vrf = to;
    notes.given_up.push_back({range, false});
  }
  for (VacatedRange& range : notes.vacated)
    if (range.vrf == from && prefix.contains(range.first)) range.vrf = to;
  notes.pooled.push_back({to, prefix.base, prefix.last()});
}

void vacate_noted(Decision& decision) {
  ProtectionNotes& notes = decision.notes;
  for (const auto& pooled : notes.pooled) end_pooled(decision, pooled);
  for (const auto& given_up : notes.given_up) vacate(decision, given_up);
  notes.pooled.clear();
  notes.given_up.clear();
  drop_surplus_vacated(decision);
}

void forget_past_vacated(AddressPlan& plan, std::vector<Change>& changes) {
  const VacatedTable& table = plan.vacated();
  for (std::size_t count = 0; count < observations_pruned_max; ++count) {
    if (table.size() == 0 || table.ending_first().holds_on(plan.today())) return;
    drop_vacated(plan, changes, table.ending_first());
  }
}

Outcome Decision::decide(const ForgetVacated& command) {
  const VrfState* const state = plan.vrf(command.vrf);
  if (state == nullptr) return vrf_not_found(command.vrf);
  const Vrf& vrf = state->vrf;
  U128 count = 0;  // An IPv6 pool can be larger than the report's number, which then stops growing.
  for (const VacatedRange& part : cut_vacated(*this, vrf.id, command.within))
    count += std::min<U128>(part.last.value - part.first.value, UINT64_MAX) + 1;
  drop_surplus_vacated(*this);
  audit("vacated_forgotten", to_string(vrf.id),
        fmt::format("Forgot {} vacated address{} in {}{}", to_string(count), count == 1 ? "" : "es",
                    held_range(command.within.first, command.within.last), in_vrf(vrf)));
  return ObservationReport{0, static_cast<std::uint64_t>(std::min<U128>(count, UINT64_MAX))};
}

}  // namespace ipam
