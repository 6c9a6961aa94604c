// Decides the commands that record and delete observations.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "ipam/index/usage/shortage.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/model/records/audit_actions.hpp"
#include "ipam/rules/addresses/former_clients.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {
namespace {

constexpr std::size_t audited_addresses_max = 10;

// The changes that an Observe command will make. They are computed before anything is stored,
// because the command may still be refused.
struct ObservedChanges {
  std::map<Address, Observation> records;
  std::map<NetworkId, const NetworkState*> networks;  // These networks are pruned.
  std::vector<Change> former_clients;
  std::size_t new_records = 0;
  std::uint64_t recorded = 0;
};

ObservedChanges merge_sightings(const Decision& decision, VrfId vrf, const Observe& command,
                                Day today) {
  const AddressPlan& plan = decision.plan;
  ObservedChanges found;
  for (Sighting sighting : command.sightings) {
    const NetworkState* const state = plan.network_of(vrf, sighting.address);
    if (state == nullptr) continue;
    if (!sighting.is_partial || decision.rules.observations_age)
      found.networks.emplace(state->network.id, state);
    sighting.day = std::min(sighting.day, today);
    std::optional<Observation> known;
    if (const auto it = found.records.find(sighting.address); it != found.records.end())
      known = it->second;
    else if (const PackedObservation stored = plan.observations().find(vrf, sighting.address))
      known = stored.unpacked(vrf);
    SightingContext context = plan.sighting_context(*state, sighting.address, command.began_at);
    context.follows_devices = decision.rules.discovery_follows_devices;
    if (decision.rules.clients_are_remembered) context.reported_at = decision.counters.now;
    auto record = merged(known ? &*known : nullptr, vrf, sighting, context);
    if (!record) continue;
    if (known)
      end_replaced_stay(plan, *known, *record, decision.counters.now, found.former_clients);
    else
      ++found.new_records;
    ++found.recorded;
    found.records.insert_or_assign(sighting.address, *std::move(record));
  }
  return found;
}

// Returns the addresses in the reported networks whose observations can be deleted. Such an address
// is not allocated, was not seen recently, and is not changed by this command.
std::vector<Address> find_outdated(const AddressPlan& plan, VrfId vrf, const ObservedChanges& found,
                                   Day today) {
  std::vector<Address> outdated;
  for (const auto& entry : found.networks) {
    const NetworkState& state = *entry.second;
    const Prefix& prefix = state.network.prefix;
    plan.observations().visit(vrf, prefix.base, prefix.last().value, [&](PackedObservation one) {
      if (is_recent(one.last_seen(), today)) return true;
      if (outdated.size() == observations_pruned_max) return false;
      const Address address{prefix.base.family, one.value()};
      if (!state.first_allocation_in(address.value, address.value) &&
          plan.network_of(vrf, address) == &state && !found.records.contains(address))
        outdated.push_back(address);
      return true;
    });
  }
  return outdated;
}

// The addresses of one network that one audit entry reports.
struct AuditedAddresses {
  std::size_t count = 0;
  std::string first_ones;

  void add(const Address& address) {
    if (++count > audited_addresses_max) return;
    first_ones += fmt::format("{}{}", count == 1 ? "" : ", ", to_string(address));
  }
};

void audit_addresses(Decision& decision, std::string_view action, std::string_view noun,
                     const std::map<NetworkId, AuditedAddresses>& by_network) {
  for (const auto& [id, found] : by_network) {
    std::string details =
        fmt::format("Found {} {}{} in {}: {}", found.count, noun, found.count == 1 ? "" : "s",
                    name_in_alert(decision, decision.plan.network(id)->network), found.first_ones);
    if (found.count > audited_addresses_max)
      details += fmt::format(" and {} more", found.count - audited_addresses_max);
    decision.audit(std::string(action), to_string(id), std::move(details));
  }
}

// Returns true if `record` shows a host that was not announced when `earlier` was stored.
bool is_new_host(const Decision& decision, const Observation& earlier, const Observation& record) {
  if (!is_recent(earlier.last_seen, record.last_seen) || earlier.released_on != 0) return true;
  return decision.rules.has_evidence && record.evidence != 0 && earlier.mac != 0 &&
         record.mac != earlier.mac && record.mac != earlier.other_mac;
}

// Writes audit entries for new unknown hosts and new MAC address conflicts.
// REQUIRES: the observations in `found` have not been stored yet.
void audit_findings(Decision& decision, VrfId vrf, const ObservedChanges& found) {
  std::map<NetworkId, AuditedAddresses> unknown, conflicts;
  for (const auto& [address, record] : found.records) {
    if (record.released_on != 0 ||
        (decision.rules.observations_age && !is_recent(record.last_seen, decision.plan.today())))
      continue;
    const NetworkState& state = *decision.plan.network_of(vrf, address);
    const PackedObservation stored = decision.plan.observations().find(vrf, address);
    if (is_conflict(record) && !(stored && is_conflict(stored.unpacked(vrf))))
      conflicts[state.network.id].add(address);
    const bool is_planned = state.first_allocation_in(address.value, address.value) ||
                            state.first_reservation_in(address.value, address.value) != nullptr ||
                            state.network.gateway() == address;
    const bool is_new = !stored || is_new_host(decision, stored.unpacked(vrf), record);
    if (is_new && !is_planned && !is_conflict(record)) unknown[state.network.id].add(address);
  }
  audit_addresses(decision, unknown_hosts_action, "unknown host", unknown);
  audit_addresses(decision, conflict_action, "address conflict", conflicts);
}

// If `within` is one allocated address at which another device was seen, returns its observation
// without the devices. Dismissing that finding must not make the live holder look silent.
std::optional<Observation> dismissed_finding(const Decision& decision, VrfId vrf,
                                             const Prefix& within) {
  const Address& address = within.base;
  if (!decision.rules.dismissals_keep_days || within.last() != address) return std::nullopt;
  const PackedObservation stored = decision.plan.observations().find(vrf, address);
  const NetworkState* const state = decision.plan.network_of(vrf, address);
  if (!stored || state == nullptr) return std::nullopt;
  const PackedAllocation holder = state->first_allocation_in(address.value, address.value);
  const Observation seen = stored.unpacked(vrf);
  if (!holder || !shows_other_device(seen, planned_mac_of(holder.unpacked()), seen.mac_seen))
    return std::nullopt;
  Observation days{vrf, address, seen.first_seen, seen.last_seen};
  days.partial_days = seen.partial_days;
  return days;
}

void record_absence(Decision& decision, VrfId vrf, Absence absence) {
  AddressPlan& plan = decision.plan;
  const Address& address = absence.address;
  const NetworkState* const state = plan.network_of(vrf, address);
  const PackedObservation stored = plan.observations().find(vrf, address);
  if (state == nullptr || !stored) return;
  absence.day = std::min(absence.day, plan.today());
  const Observation known = stored.unpacked(vrf);
  const bool is_allocated{state->first_allocation_in(address.value, address.value)};
  const std::optional<Observation> rest = after_absence(known, absence, is_allocated);
  if (!rest) {
    decision.end_observations(vrf, address, address);
  } else if (*rest != known) {
    plan.put_observation(*rest);
    decision.changes.emplace_back(ObservationPut{*rest});
  }
}

void record_pool_count(Decision& decision, VrfId vrf, PoolCount count) {
  AddressPlan& plan = decision.plan;
  const NetworkState* const state = plan.network(count.network_id);
  if (state == nullptr || state->network.vrf != vrf) return;
  count.peak.day = std::min(count.peak.day, plan.today());
  PoolUse use = plan.pool_use(count.network_id);
  const bool is_raised = decision.rules.pools_keep_weekly_peaks
                             ? raise_weekly_peak(*state, use, count.peak, plan.today())
                             : use.raise(count.peak, plan.today());
  if (!is_raised) return;
  plan.note_pools(*state);
  plan.put_pool_use(use);
  decision.changes.emplace_back(PoolUsePut{use});
}

}  // namespace

void Decision::end_observations(VrfId vrf, const Address& first, const Address& last) {
  plan.observations().visit(vrf, first, last.value, [&](PackedObservation one) {
    end_stay(plan, one.unpacked(vrf), counters.now, changes);
    return true;
  });
  delete_observations(vrf, first, last);
}

std::size_t Decision::delete_observations(VrfId vrf, const Address& first, const Address& last) {
  const std::size_t count = plan.remove_observations(vrf, first, last.value);
  if (count > 0) changes.push_back(ObservationsDeleted{vrf, first, last});
  return count;
}

Outcome Decision::decide(const Observe& command) {
  const VrfState* const state = plan.vrf(command.vrf);
  if (state == nullptr) return vrf_not_found(command.vrf);
  const VrfId vrf = state->vrf.id;
  const Day today = day_of(counters.now);
  ObservedChanges found = merge_sightings(*this, vrf, command, today);
  const std::vector<Address> outdated = find_outdated(plan, vrf, found, today);
  if (plan.observations().size() - outdated.size() + found.new_records > observations_max)
    return Error{ErrorCode::too_many_observations,
                 fmt::format("{} new addresses were not recorded, because the limit is {} "
                             "observations; forget the observations that you no longer need",
                             found.new_records, observations_max)};
  if (rules.findings_are_audited) audit_findings(*this, vrf, found);
  for (const Address& address : outdated) end_observations(vrf, address, address);
  changes.append_range(found.former_clients | std::views::as_rvalue);
  for (auto& [address, record] : found.records) {
    plan.put_observation(record);
    changes.push_back(ObservationPut{std::move(record)});
  }
  for (const Absence& absence : command.absences) record_absence(*this, vrf, absence);
  for (const PoolCount& count : command.pools) record_pool_count(*this, vrf, count);
  return ObservationReport{found.recorded, outdated.size()};
}

Outcome Decision::decide(const ForgetObservations& command) {
  const VrfState* const state = plan.vrf(command.vrf);
  if (state == nullptr) return vrf_not_found(command.vrf);
  const Vrf& vrf = state->vrf;
  const auto dismissed = dismissed_finding(*this, vrf.id, command.within);
  const std::size_t count = delete_observations(vrf.id, command.within.base, command.within.last());
  if (rules.clients_are_remembered)
    changes.emplace_back(FormerClientsDeleted{vrf.id, command.within.base, command.within.last()});
  if (dismissed) {
    plan.put_observation(*dismissed);
    changes.emplace_back(ObservationPut{*dismissed});
  }
  audit("observations_forgotten", to_string(vrf.id),
        fmt::format("Forgot {} observation{} in {}{}", count, count == 1 ? "" : "s",
                    to_string(command.within), in_vrf(vrf)));
  return ObservationReport{0, count};
}

}  // namespace ipam
