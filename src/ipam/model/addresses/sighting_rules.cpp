#include "ipam/model/addresses/sighting_rules.hpp"

#include <algorithm>
#include <utility>

namespace ipam {
namespace {

// Routers keep an entry for hours, so it can last into the next day.
constexpr Day cache_days_max = 1;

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

// Equal days mean a conflict, so this dates the other host back by one day.
void end_conflict(Observation& record) {
  if (is_conflict(record) && record.other_mac_seen > 0) --record.other_mac_seen;
}

// In a pool, the latest client replaces the earlier one, unless both replied to one scan.
void merge_pool_client(Observation& record, const Sighting& sighting) {
  if (sighting.day < record.mac_seen) return;
  if (record.mac != 0 && record.mac != sighting.mac) {
    record.hostname.clear();
    record.evidence = 0;
    record.other_mac = record.mac;
    record.other_mac_seen = record.mac_seen;
  }
  record.mac = sighting.mac;
  record.mac_seen = sighting.day;
  end_conflict(record);
  if (sighting.rival == 0) return;
  record.other_mac = sighting.rival;
  record.other_mac_seen = sighting.day;
}

// Returns true if better evidence about a pool's address contradicts the sighting. A lease or a
// cache always shows one host, so it does not end a conflict that the next scan may confirm.
bool is_outweighed(const Observation& known, const Sighting& sighting) {
  if (sighting.day > known.mac_seen + cache_days_max) return false;
  if (is_conflict(known) && (known.evidence & seen_by_reply) != 0)
    return sighting.day <= known.mac_seen || sighting.evidence != Evidence::reply;
  if (sighting.mac != known.other_mac || sighting.evidence == Evidence::reply) return false;
  if (sighting.evidence == Evidence::lease)
    return sighting.day <= known.mac_seen && (known.evidence & seen_by_reply) != 0;
  return (known.evidence & (seen_as_lease | seen_by_reply)) != 0;
}

bool is_trace_of(const Departure& host, const Sighting& sighting, const SightingContext& context) {
  if (sighting.evidence == Evidence::unstated || context.is_leasable) return false;
  if (context.is_allocated && (sighting.mac == 0 || sighting.mac == context.planned_mac))
    return false;
  if (host.mac != 0 && sighting.mac != 0 && host.mac != sighting.mac) return false;
  if (sighting.evidence == Evidence::reply)
    return sighting.day < host.day ||
           (context.began_at != Revision() && context.began_at < host.revision);
  return sighting.day <= host.day + cache_days_max ||
         (sighting.evidence == Evidence::lease && host.mac != 0 && host.mac == sighting.mac);
}

Observation with_sighting(const Observation* known, VrfId vrf, const Sighting& sighting,
                          bool is_pool_client) {
  const Day day = sighting.day;
  Observation record = known != nullptr ? *known : Observation{vrf, sighting.address, day, day};
  if (is_pool_client)
    merge_pool_client(record, sighting);
  else if (sighting.mac != 0)
    merge_mac(record, sighting.mac, day);
  const bool is_latest_host = sighting.mac == 0 || sighting.mac == record.mac;
  // A lease is dated by its start, but it holds for the present client on later days too.
  const bool is_present = day >= record.last_seen || sighting.evidence == Evidence::lease;
  const bool may_name = record.hostname.empty() ? is_present : day > record.last_seen;
  if (is_latest_host && may_name && !sighting.hostname.empty()) record.hostname = sighting.hostname;
  const bool keeps_lease =
      known != nullptr && known->mac == record.mac && sighting.evidence != Evidence::unstated;
  if (day > record.last_seen) record.evidence &= keeps_lease ? seen_as_lease : 0;
  if (day >= record.last_seen || (is_present && is_latest_host))
    record.evidence |= evidence_of(sighting);
  record.last_seen = std::max(record.last_seen, day);
  const Day scanned = known != nullptr ? known->last_scanned() : 0;
  record.partial_days = record.last_seen - (sighting.is_partial ? scanned : std::max(scanned, day));
  return record;
}

}  // namespace

std::optional<Departure> former_holder(const Sighting& sighting, const SightingContext& context) {
  std::optional<Departure> found;
  // The departure without a MAC address comes first, so an exact match replaces it.
  for (const Departure& departure : context.departures)
    if (is_trace_of(departure, sighting, context)) found = departure;
  return found;
}

std::optional<Observation> merged(const Observation* known, VrfId vrf, const Sighting& sighting,
                                  const SightingContext& context) {
  const bool is_pool_client =
      context.is_leasable && sighting.mac != 0 && sighting.evidence != Evidence::unstated;
  if (is_pool_client && known != nullptr && is_outweighed(*known, sighting)) return std::nullopt;

  const bool has_trace = known != nullptr && known->released_on != 0;
  const bool has_host = known != nullptr && !has_trace && is_recent(known->last_seen, sighting.day);
  const MacNumber mac = sighting.mac != 0 ? sighting.mac : context.planned_mac;
  const bool is_other = known != nullptr && known->mac != 0 && mac != 0 && known->mac != mac;
  std::optional<Departure> former = former_holder(sighting, context);
  // A host without a known MAC address accounts for only one. A trace outlasts its departure.
  if (has_trace && is_other && former && former->mac == 0) former.reset();
  if (has_trace && !former && sighting.evidence == Evidence::lease) {
    const Departure traced{vrf, known->address, known->mac, known->released_on};
    if (is_trace_of(traced, sighting, context)) former = traced;
  }
  // A trace is no rival of the address's next host, whichever of them is reported first.
  const bool has_successor = context.planned_mac != 0 || (has_host && is_other);
  if (former && has_successor && (former->mac != 0 || !has_host)) return std::nullopt;
  const bool replaces_trace = has_trace && is_other && sighting.day >= known->last_seen;

  Observation record =
      with_sighting(replaces_trace ? nullptr : known, vrf, sighting, is_pool_client);
  // On an allocated address, a ping does not tell whether the MAC address is the new holder's.
  if (former && (!has_host || (context.is_allocated && known->mac == 0)))
    record.released_on = std::max(record.released_on, former->day);
  else if (!context.is_allocated || sighting.mac != 0)
    record.released_on = 0;
  if (has_trace && former) record.evidence = known->evidence | evidence_of(sighting);
  if (known != nullptr && record == *known) return std::nullopt;
  record.first_seen = std::min(record.first_seen, sighting.day);
  return record;
}

std::optional<Observation> after_absence(Observation known, const Absence& absence,
                                         bool is_allocated) {
  const auto lacked = static_cast<EvidenceSet>(known.evidence & absence.evidence);
  if (lacked == 0 || absence.day <= std::max(known.last_seen, known.released_on)) return known;
  if (lacked != seen_by_ping) end_conflict(known);
  if (known.released_on == 0 || is_allocated) return known;
  known.evidence ^= lacked;
  if (known.evidence == 0) return std::nullopt;
  return known;
}

}  // namespace ipam
