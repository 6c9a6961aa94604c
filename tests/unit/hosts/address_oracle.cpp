#include "address_oracle.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "ipam/model/addresses/mac.hpp"

namespace hosts {
namespace {

constexpr ipam::TimeMs never = ipam::time_ms_max;
constexpr ipam::TimeMs observation_ms = ipam::TimeMs{30} * 86'400'000;

std::string title_of(const ipam::Allocation& allocation) {
  return fmt::format("{} ({})", ipam::to_string(allocation.id), ipam::to_string(allocation.first));
}

bool is_in_usable_range(const Plan& plan, const ipam::Allocation& allocation) {
  const ipam::Network& network = plan.networks.at(allocation.network_id);
  return is_usable_in(network, allocation.first) && is_usable_in(network, allocation.last);
}

bool has_host(const Plan& plan, const Lineage& lineage, const std::string& host) {
  return std::ranges::any_of(plan.allocations,
                             [&](const auto& entry) { return lineage.root(entry.first) == host; });
}

// Returns the quarantine period of an address that is freed in this step. If the step also changes
// the setting, either value is acceptable.
ipam::TimeMs quarantine_ms(const Step& step, const Spot& spot) {
  const ipam::Network& home = *step.before.network_of(spot);
  std::uint32_t seconds = home.quarantine_seconds;
  for (const ipam::Network* const later :
       {lookup(step.after.networks, home.id),
        step.intent.is_transaction ? step.after.network_of(spot) : nullptr})
    if (later != nullptr) seconds = std::min(seconds, later->quarantine_seconds);
  return ipam::TimeMs{1000} * seconds;
}

bool has_lost_last_network(const Step& step, const Spot& spot) {
  const ipam::Network* const home = step.before.network_of(spot);
  return home != nullptr && !step.after.networks.contains(home->id) &&
         step.after.network_of(spot) == nullptr;
}

template <class Waits>
void follow_networks(const Step& step, Waits& waits, bool ends_with_last_network) {
  Waits moved;
  for (const auto& [spot, wait] : waits) {
    if (wait.until <= step.now) continue;
    if (ends_with_last_network && has_lost_last_network(step, spot)) continue;
    auto& kept = moved[followed(step, spot)];
    if (wait.until > kept.until) kept = wait;
  }
  waits = std::move(moved);
}

bool is_held(const Plan& plan, const Spot& spot, ipam::AllocationId except) {
  return std::ranges::any_of(plan.allocations, [&](const auto& entry) {
    const ipam::Allocation& holder = entry.second;
    return holder.first <= spot.address && spot.address <= holder.last && holder.id != except &&
           plan.vrf_of(holder) == spot.vrf;
  });
}

// Checks that an excluded address was not allocated. The exclusion must exist both before and after
// the step, because a transaction may reserve an address after allocating it.
void check_withheld(const Step& step, const Claim& claim, const Spot& spot) {
  const ipam::Reservation* const reserved = step.after.reservation_of(spot);
  const ipam::Reservation* const earlier = step.before.reservation_of(spot);
  if (!claim.overrides.reservation && reserved && earlier && reserved->id == earlier->id &&
      !(claim.overrides.gateway && replaces_a_gateway(*earlier)))
    throw Violation("reserved address allocated", describe(spot));
  const ipam::Network* const home = step.before.network_of(spot);
  if (!claim.overrides.gateway && home != nullptr && home->gateway() == spot.address &&
      step.after.network_of(spot)->gateway() == spot.address)
    throw Violation("gateway allocated", describe(spot));
  if (!claim.overrides.gateway && earlier != nullptr && reserved != nullptr &&
      step.before.protection_of(spot).has_router && step.after.protection_of(spot).has_router &&
      !(step.intent.undoes && step.warnings.names(spot.address)))
    throw Violation("reserved gateway allocated", describe(spot));
}

// An undo overrides only what the host had overridden before. If another device has been seen at
// the address since then, a warning must say so.
Claim claim_of_undo(const Step& step, const Lineage& lineage, const ipam::Allocation& allocation) {
  const Plan& past = *step.intent.undoes->before;
  const auto former = std::ranges::find_if(past.allocations, [&](const auto& entry) {
    return lineage.root(entry.first) == lineage.root(allocation.id);
  });
  Claim claim{allocation.first, {.observation = true}};
  for (const Spot& spot : past.spots_of(former->second)) {
    const Protection had = past.protection_of(spot);
    claim.overrides.gateway |= had.has_router;
    claim.overrides.reservation |= past.reservation_of(spot) != nullptr;
    const Spot later{step.after.vrf_of(allocation), spot.address};
    // The server cannot tell whether a restored reservation existed at the release. One that grew
    // while the undo was in flight gives the same result as if it had grown afterwards.
    if (const ipam::Reservation* const range = step.after.reservation_of(later)) {
      const ipam::Reservation* const met = step.before.reservation_of(later);
      const bool has_overtaken = met != nullptr && step.intent.overtaken_after &&
                                 met->revision > *step.intent.overtaken_after;
      claim.overrides.reservation |=
          (lineage.root(range->id) != ipam::to_string(range->id) || has_overtaken) &&
          step.warnings.names(spot.address);
    }
    const auto* const seen = lookup(step.after.observations, later);
    if (seen != nullptr && shows_other_device(*seen, allocation, step.now) &&
        !std::ranges::includes(unrecorded_macs(had.seen, allocation, step.now),
                               unrecorded_macs(seen, allocation, step.now)) &&
        !step.warnings.names(spot.address))
      throw Violation("host restored over another device", describe(spot));
  }
  return claim;
}

// Checks that a moved host keeps its lease, and adds what it may override without being forced. A
// router may become the new gateway, and a host may go where only its own MAC address was seen.
void follow_moved_host(const Step& step, const ipam::Allocation& moved, Claim& claim) {
  bool has_origin = false;
  for (const auto& [id, former] : step.before.allocations) {
    if (step.after.allocations.contains(id) || former.hostname != moved.hostname ||
        former.expires_at != moved.expires_at)
      continue;
    has_origin = true;
    for (const Spot& spot : step.before.spots_of(former))
      claim.overrides.gateway |= step.before.protection_of(spot).is_gateway;
  }
  if (!has_origin) throw Violation("moved host lost its lease", title_of(moved));
  const auto* const seen = lookup(step.after.observations, {step.after.vrf_of(moved), moved.first});
  claim.overrides.observation |=
      seen != nullptr && seen->mac != 0 && unrecorded_macs(seen, moved, step.now).empty();
}

std::string name_and_owner_of(const ipam::Allocation& host) {
  return host.hostname.empty() ? "" : host.hostname + " " + host.extras.value_or_default().owner;
}

std::string identity_of(const ipam::Allocation& host) {
  return ipam::mac_of(host).value_or(name_and_owner_of(host));
}

// A host that had no MAC address may return with one.
bool has_identity(const ipam::Allocation& host, const std::string& identity) {
  return !identity.empty() &&
         (identity == identity_of(host) || identity == name_and_owner_of(host));
}

// An import must name each host whose identity it replaces or whose lease it shortens.
void check_imported_host(const Step& step, const ipam::Allocation& before,
                         const ipam::Allocation& after) {
  const auto replaces = [](const std::string& old, const std::string& now) {
    return !old.empty() && old != now;
  };
  const bool is_replaced =
      replaces(before.hostname, after.hostname) ||
      replaces(before.extras.value_or_default().owner, after.extras.value_or_default().owner) ||
      replaces(ipam::mac_of(before).value_or(""), ipam::mac_of(after).value_or("")) ||
      after.expires_at.value_or(never) < before.expires_at.value_or(never);
  if (is_replaced && !step.warnings.names(before.first))
    throw Violation("import replaced a host silently", title_of(before));
}

}  // namespace

void AddressOracle::check(const Step& step, const Lineage& lineage) {
  for (auto& [id, end] : leases_) end = std::min(never, end + step.intent.clock_step_ms);
  for (auto& [spot, wait] : quarantines_) wait.until += step.intent.clock_step_ms;
  for (const auto& [id, allocation] : step.before.allocations)
    if (!step.after.allocations.contains(id)) end_host(step, lineage, allocation);
  if (step.before.networks != step.after.networks) {
    follow_networks(step, quarantines_, true);
    follow_networks(step, observations_, false);
  }
  for (const auto& [id, allocation] : step.after.allocations) {
    if (const ipam::Allocation* const earlier = lookup(step.before.allocations, id))
      keep_host(step, *earlier, allocation);
    else
      start_host(step, lineage, allocation);
    leases_[id] = allocation.expires_at.value_or(never);
    check_position(step, lineage.root(id), allocation);
  }
  take_observations(step);
}

void AddressOracle::grant_grace(ipam::TimeMs backup_time, ipam::TimeMs until) {
  for (auto& [id, end] : leases_) end = std::max(end, until);
  for (auto& [spot, wait] : quarantines_)
    if (wait.until > backup_time) wait.until = std::max(wait.until, until);
}

std::vector<Spot> AddressOracle::quarantined(ipam::TimeMs now) const {
  std::vector<Spot> spots;
  for (const auto& [spot, wait] : quarantines_)
    if (wait.until > now) spots.push_back(spot);
  return spots;
}

std::vector<Spot> AddressOracle::observed(ipam::TimeMs now) const {
  std::vector<Spot> spots;
  for (const auto& [spot, wait] : observations_)
    if (wait.until > now) spots.push_back(spot);
  return spots;
}

void AddressOracle::end_host(const Step& step, const Lineage& lineage,
                             const ipam::Allocation& allocation) {
  const std::string host = lineage.root(allocation.id);
  const auto& undone = step.intent.undoes;
  const bool is_released = is_meant(step.intent.releases, allocation);
  const bool is_undone = undone && has_host(*undone->after, lineage, host) &&
                         !has_host(*undone->before, lineage, host);
  const bool was_asked = is_released || is_undone || is_meant(step.intent.moves, allocation);
  const ipam::TimeMs end = was_asked ? step.now : leases_.at(allocation.id);
  if (end > step.now) throw Violation("host lost its address", title_of(allocation));
  leases_.erase(allocation.id);
  for (const Spot& spot : step.before.spots_of(allocation)) {
    if (is_undone && may_skip_quarantine(step, allocation)) continue;
    quarantines_[spot] = {end + quarantine_ms(step, spot), host,
                          allocation.extras.value_or_default().owner, identity_of(allocation)};
    if (is_released) observations_.erase(spot);
  }
}

void AddressOracle::keep_host(const Step& step, const ipam::Allocation& before,
                              const ipam::Allocation& after) {
  if (before.first != after.first || before.last != after.last)
    throw Violation("host lost its address", title_of(before));
  if (step.intent.exported && !step.intent.exported->allocations.contains(after.id) &&
      (before.hostname != after.hostname || before.extras != after.extras))
    throw Violation("export changed a later holder", title_of(before));
  if (step.intent.is_import) check_imported_host(step, before, after);
  if (after.expires_at.value_or(never) >= leases_.at(after.id)) return;
  if (is_meant(step.intent.sets_leases, before)) return;
  throw Violation(before.expires_at ? "lease shortened" : "permanent allocation got an expiry",
                  title_of(before));
}

void AddressOracle::start_host(const Step& step, const Lineage& lineage,
                               const ipam::Allocation& allocation) {
  const std::string host = lineage.root(allocation.id);
  const auto& undone = step.intent.undoes;
  std::optional<Claim> claim;
  if (undone && has_host(*undone->before, lineage, host))
    claim = claim_of_undo(step, lineage, allocation);
  else if (const Claim* const declared = step.intent.claim_of(allocation))
    claim = *declared;
  if (!claim || claim->address.value_or(allocation.first) != allocation.first)
    throw Violation("address that nobody requested", title_of(allocation));
  if (!step.intent.moves.empty()) follow_moved_host(step, allocation, *claim);
  for (const Spot& spot : step.after.spots_of(allocation)) {
    if (step.after.network_of(spot) == nullptr)
      throw Violation("host in the wrong network", title_of(allocation));
    check_withheld(step, *claim, spot);
    check_waits(step, *claim, host, spot);
    quarantines_.erase(spot);
  }
}

void AddressOracle::check_waits(const Step& step, const Claim& claim, const std::string& host,
                                const Spot& spot) {
  const auto running = [&](const Waits& waits) {
    const Wait* const wait = lookup(waits, spot);
    return wait != nullptr && wait->until > step.now ? wait : nullptr;
  };
  const auto detail = [&](const Wait& wait) {
    return fmt::format("{} must wait until {}", describe(spot), ipam::to_rfc3339(wait.until));
  };
  const auto is_sticky_in = [&](const Plan& plan) {
    const ipam::Network* const home = plan.network_of(spot);
    return home != nullptr && claim.strategy.value_or(home->extras.value_or_default().strategy) ==
                                  ipam::Strategy::sticky;
  };
  if (const Wait* const wait = running(quarantines_); wait && !claim.overrides.quarantine) {
    // If a write replaced one host with another, its undo may return the address to the first host
    // despite the quarantine.
    const bool is_swapped_back = step.intent.undoes && is_held(step.before, spot, {});
    const bool returns = step.intent.is_import &&
                         has_identity(*step.after.protection_of(spot).holder, wait->identity);
    const bool is_own = wait->host == host || is_swapped_back || returns ||
                        (!claim.owner.empty() && claim.owner == wait->owner &&
                         (is_sticky_in(step.before) || is_sticky_in(step.after)));
    if (!is_own)
      throw Violation("quarantined address allocated", detail(*wait) + " after " + wait->host);
  }
  if (const Wait* const wait = running(observations_); wait && !claim.overrides.observation)
    throw Violation("observed address allocated", detail(*wait));
}

void AddressOracle::check_position(const Step& step, const std::string& host,
                                   const ipam::Allocation& allocation) {
  for (const Spot& spot : step.after.spots_of(allocation)) {
    if (is_held(step.after, spot, allocation.id))
      throw Violation("address has two hosts", describe(spot));
    const ipam::Network* const home = step.after.network_of(spot);
    if (home == nullptr || home->id != allocation.network_id)
      throw Violation("host in the wrong network", title_of(allocation));
  }
  if (is_in_usable_range(step.after, allocation)) return;
  // An existing host may stay outside the usable range when its network changes. This happens when
  // a subnet is created around the host, when its subnet is deleted, or when its network stops
  // being a pool.
  const ipam::Allocation* const earlier = lookup(step.before.allocations, allocation.id);
  const Claim* const claim = step.intent.claim_of(allocation);
  const bool has_new_network = earlier != nullptr ? earlier->network_id != allocation.network_id
                                                  : step.intent.is_transaction &&
                                                        step.before.networks != step.after.networks;
  const ipam::Network* const old = lookup(step.before.networks, allocation.network_id);
  const bool ends_pool = old != nullptr && old->is_pool();
  if (has_new_network || ends_pool ||
      (earlier == nullptr && claim != nullptr && claim->overrides.usable_range))
    outside_usable_range_.insert(host);
  if (!outside_usable_range_.contains(host))
    throw Violation("host outside the usable range", title_of(allocation));
}

void AddressOracle::take_observations(const Step& step) {
  for (const auto& [spot, time] : step.intent.sightings) {
    const ipam::Network* const home = step.after.network_of(spot);
    if (home == nullptr || !is_usable_in(*home, spot.address)) continue;
    Wait& wait = observations_[spot];
    wait.until = std::max(wait.until, time + observation_ms);
  }
  if (const auto& forgotten = step.intent.forgets; forgotten && !step.intent.forgets_vacated)
    std::erase_if(observations_, [&](const auto& entry) {
      return entry.first.vrf == forgotten->first && forgotten->second.contains(entry.first.address);
    });
}

}  // namespace hosts
