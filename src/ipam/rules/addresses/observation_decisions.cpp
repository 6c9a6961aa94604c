// Decides the commands that record and delete observations. This file also defines merged(), which
// model/addresses/observation.hpp declares.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "ipam/model/records/audit_actions.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {
namespace {

constexpr std::size_t audited_addresses_max = 10;

// Adds a sighting of `mac` to the record, which keeps the two most recently seen MAC addresses. If
// the days are equal, a stored MAC address wins over the new one.
void merge_mac(Observation& record, MacNumber mac, Day day) {
  if (mac == record.mac) {
    record.mac_seen = std::max(record.mac_seen, day);
  } else if (record.mac == 0 || day > record.mac_seen) {
    // The hostname is cleared, because it belonged to the device that had the address before.
    if (record.mac != 0) record.hostname.clear();
    record.other_mac = std::exchange(record.mac, mac);
    record.other_mac_seen = std::exchange(record.mac_seen, day);
  } else if (record.other_mac == 0 || day > record.other_mac_seen) {
    record.other_mac = mac;
    record.other_mac_seen = day;
  }
}

// The changes that an Observe command will make. They are computed before anything is stored,
// because the command may still be refused.
struct ObservedChanges {
  std::map<Address, Observation> records;
  std::map<NetworkId, const NetworkState*> networks;  // the networks with complete sightings
  std::size_t new_records = 0;
  std::uint64_t recorded = 0;
};

ObservedChanges merge_sightings(const AddressPlan& plan, VrfId vrf, const Observe& command,
                                Day today) {
  ObservedChanges found;
  for (Sighting sighting : command.sightings) {
    const NetworkState* const state = plan.network_of(vrf, sighting.address);
    if (state == nullptr) continue;
    if (!sighting.is_partial) found.networks.emplace(state->network.id, state);
    sighting.day = std::min(sighting.day, today);
    std::optional<Observation> known;
    if (const auto it = found.records.find(sighting.address); it != found.records.end())
      known = it->second;
    else if (const PackedObservation stored = plan.observations().find(vrf, sighting.address))
      known = stored.unpacked(vrf);
    auto record = merged(known ? &*known : nullptr, vrf, sighting);
    if (!record) continue;
    if (!known) ++found.new_records;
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

// Writes audit entries for new unknown hosts and new MAC address conflicts. A host is new if its
// address has no recent observation.
// REQUIRES: the observations in `found` have not been stored yet.
void audit_findings(Decision& decision, VrfId vrf, const ObservedChanges& found) {
  std::map<NetworkId, AuditedAddresses> unknown, conflicts;
  for (const auto& [address, record] : found.records) {
    const NetworkState& state = *decision.plan.network_of(vrf, address);
    const PackedObservation stored = decision.plan.observations().find(vrf, address);
    if (is_conflict(record) && !(stored && is_conflict(stored.unpacked(vrf))))
      conflicts[state.network.id].add(address);
    const bool is_planned = state.first_allocation_in(address.value, address.value) ||
                            state.first_reservation_in(address.value, address.value) != nullptr ||
                            state.network.gateway() == address;
    const bool is_new = !stored || !is_recent(stored.last_seen(), record.last_seen);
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

}  // namespace

std::optional<Observation> merged(const Observation* known, VrfId vrf, const Sighting& sighting) {
  const Day day = sighting.day;
  Observation record = known != nullptr ? *known : Observation{vrf, sighting.address, day, day};
  if (sighting.mac != 0) merge_mac(record, sighting.mac, day);
  const bool is_latest_host = sighting.mac == 0 || sighting.mac == record.mac;
  const bool may_name = record.hostname.empty() ? day >= record.last_seen : day > record.last_seen;
  if (is_latest_host && may_name && !sighting.hostname.empty()) record.hostname = sighting.hostname;
  record.last_seen = std::max(record.last_seen, day);
  const Day scanned = known != nullptr ? known->last_scanned() : 0;
  record.partial_days = record.last_seen - (sighting.is_partial ? scanned : std::max(scanned, day));
  if (known != nullptr && record == *known) return std::nullopt;
  record.first_seen = std::min(record.first_seen, day);
  return record;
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
  ObservedChanges found = merge_sightings(plan, vrf, command, today);
  const std::vector<Address> outdated = find_outdated(plan, vrf, found, today);
  if (plan.observations().size() - outdated.size() + found.new_records > observations_max)
    return Error{ErrorCode::too_many_observations,
                 fmt::format("{} new addresses were not recorded, because the limit is {} "
                             "observations; forget the observations that you no longer need",
                             found.new_records, observations_max)};
  if (rules.findings_are_audited) audit_findings(*this, vrf, found);
  for (const Address& address : outdated) delete_observations(vrf, address, address);
  for (auto& [address, record] : found.records) {
    plan.put_observation(record);
    changes.push_back(ObservationPut{std::move(record)});
  }
  return ObservationReport{found.recorded, outdated.size()};
}

Outcome Decision::decide(const ForgetObservations& command) {
  const VrfState* const state = plan.vrf(command.vrf);
  if (state == nullptr) return vrf_not_found(command.vrf);
  const Vrf& vrf = state->vrf;
  const auto dismissed = dismissed_finding(*this, vrf.id, command.within);
  const std::size_t count = delete_observations(vrf.id, command.within.base, command.within.last());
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
