#include "api/discovery/report_coverage.hpp"

#include <algorithm>
#include <utility>

#include "ipam/index/usage/usage_index.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace api {
namespace {

// A network may have several DHCP servers. Each has a whole day to report a lease again.
constexpr ipam::Day lease_trace_days = 2;

std::uint64_t held_in_pools(const ipam::StateMachine& state, ipam::NetworkId id) {
  const ipam::U128 count = state.usage().measure(id).pools.used;
  return static_cast<std::uint64_t>(std::min<ipam::U128>(count, UINT32_MAX));
}

// ARP finds every host that ping finds. A scan that had to ping proves nothing about ARP, although
// it reports the MAC address of the scanner itself.
ipam::Absence absence_of(const ipam::Observation& seen,
                         const std::map<ipam::EvidenceSet, ipam::Day>& days) {
  ipam::Absence absence{seen.address};
  for (const auto& [kind, day] : days) {
    if (day <= std::max(seen.last_seen, seen.released_on)) continue;
    if (kind == ipam::seen_by_reply && days.contains(ipam::seen_by_ping)) continue;
    absence.day = absence.evidence == 0 ? day : std::min(absence.day, day);
    absence.evidence |= kind;
    if (kind == ipam::seen_by_reply) absence.evidence |= ipam::seen_by_ping;
  }
  return absence;
}

// A report of leases lacks static hosts, but it does show that a former holder's lease has
// ended. A leaving device may still answer scans, so its last sighting does not date its lease.
void judge_lease_of_trace(const ipam::Observation& trace, ipam::Day lease_day,
                          ipam::Absence& absence) {
  absence.evidence &= static_cast<ipam::EvidenceSet>(~ipam::seen_as_lease);
  const ipam::Day since =
      is_leaving(trace) ? trace.released_on : std::max(trace.last_seen, trace.released_on);
  if (lease_day < since + lease_trace_days) return;
  absence.day = absence.evidence == 0 ? lease_day : std::min(absence.day, lease_day);
  absence.evidence |= ipam::seen_as_lease;
}

}  // namespace

void ReportCoverage::add(ipam::NetworkId network, const ipam::Address& address,
                         const std::vector<ipam::Sighting>& sightings, bool is_leasable) {
  present_.push_back(address);
  Covered& covered = networks_[network];
  bool is_leased = false;
  ipam::Day latest = 0;
  for (const ipam::Sighting& sighting : sightings) {
    is_leased = is_leased || sighting.evidence == ipam::Evidence::lease;
    if (sighting.evidence == ipam::Evidence::lease)
      covered.lease_day = std::max(covered.lease_day, sighting.day);
    latest = std::max(latest, sighting.day);
    if (const ipam::EvidenceSet kind = evidence_of(sighting); kind != 0 && !sighting.is_partial)
      covered.days[kind] = std::max(covered.days[kind], sighting.day);
  }
  if (is_leasable && !sightings.empty()) ++(is_leased ? covered.leased : covered.scanned[latest]);
}

void ReportCoverage::disregard_absences() {
  for (auto& [id, covered] : networks_) {
    covered.days.clear();
    covered.lease_day = 0;
  }
}

Task<> ReportCoverage::conclude(Steps& steps, ipam::Day today, bool is_split,
                                ipam::Observe& changes) const {
  for (const auto& entry : networks_) {
    const ipam::NetworkId id = entry.first;
    const Covered& covered = entry.second;
    if (!covered.days.empty() || covered.lease_day != 0)
      co_await find_absences(steps, id, is_split, changes.absences);
    if (covered.leased == 0 && covered.scanned.empty()) continue;
    co_await steps.yield();
    if (steps.state().network(id) == nullptr) continue;
    // A lease is dated by its start, but it still holds its address today.
    ipam::PoolPeak peak{today, true, covered.leased};
    if (covered.leased == 0)
      peak = {covered.scanned.rbegin()->first, false, covered.scanned.rbegin()->second};
    peak.count += held_in_pools(steps.state(), id);
    if (steps.state().pool_use(id).raise(peak, today)) changes.pools.push_back({id, peak});
  }
}

Task<> ReportCoverage::find_absences(Steps& steps, ipam::NetworkId id, bool is_split,
                                     std::vector<ipam::Absence>& absences) const {
  const Covered& covered = networks_.at(id);
  std::optional<ipam::Address> next = is_split ? present_.front() : ipam::Address();
  while (next) {
    const ipam::Address from = *next;
    next.reset();
    co_await steps.yield();
    const ipam::StateMachine& state = steps.state();
    const ipam::Network* const network = state.network(id);
    if (network == nullptr) co_return;
    std::size_t visits = 0;
    const auto examine = [&](const ipam::Observation& seen) {
      const ipam::Address& address = seen.address;
      if (!network->prefix.contains(address) || (is_split && present_.back() < address))
        return false;
      if (visits++ == list_visits_max) {
        next = address;
        return false;
      }
      if (std::ranges::binary_search(present_, address) ||
          state.network_of(address, network->vrf) != network)
        return true;
      ipam::Absence absence = absence_of(seen, covered.days);
      if (seen.released_on != 0) judge_lease_of_trace(seen, covered.lease_day, absence);
      if (absence.evidence == 0) return true;
      const bool is_allocated = state.allocation_of(address, network->vrf).has_value();
      if (after_absence(seen, absence, is_allocated) != seen) absences.push_back(absence);
      return true;
    };
    state.visit_observations(network->vrf, std::max(from, network->prefix.base), examine);
  }
}

}  // namespace api
