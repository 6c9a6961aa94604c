#include "ipam/model/addresses/sighting_rules.hpp"

#include <algorithm>
#include <utility>

#include "ipam/model/addresses/host_macs.hpp"

namespace ipam {
namespace {

// Routers keep an entry for hours, so it can last into the next day.
constexpr Day cache_days_max = 1;
// A router shows one of two rivals at a time, so a whole day's scans may miss the other.
constexpr Day dispute_days_max = 2;

bool has_bit(const Observation& seen, EvidenceSet bits) { return (seen.evidence & bits) != 0; }
void clear_bits(Observation& seen, EvidenceSet bits) {
  seen.evidence &= static_cast<EvidenceSet>(~bits);
}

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

// A device that has to leave may use its address through the next day, or while its lease lasts.
bool may_linger(const Observation& known, const Sighting& sighting) {
  return sighting.day <= known.released_on + cache_days_max ||
         (has_bit(known, seen_as_lease) && is_recent(known.released_on, sighting.day));
}

// Returns true if the previous client of a leased address outlasts any entry of a cache. The extra
// day is the one by which end_conflict() may have dated it back.
bool has_stayed(const Observation& known, const Sighting& sighting) {
  return sighting.evidence == Evidence::cache && has_bit(known, seen_as_lease) &&
         !is_conflict(known) && sighting.day > known.other_mac_seen + 1 + cache_days_max;
}

std::optional<Observation> merge_sighting(const Observation* known, VrfId vrf,
                                          const Sighting& sighting,
                                          const SightingContext& context) {
  const bool is_pool_client =
      context.is_leasable && sighting.mac != 0 && sighting.evidence != Evidence::unstated;
  if (is_pool_client && known != nullptr && is_outweighed(*known, sighting) &&
      !(context.follows_devices && has_stayed(*known, sighting)))
    return std::nullopt;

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
  if (has_trace && is_leaving(*known) && !context.is_allocated && !context.is_leasable &&
      may_linger(*known, sighting)) {
    if (!is_other)
      former = Departure{vrf, known->address, known->mac, known->released_on};
    else if (sighting.evidence == Evidence::cache && sighting.mac == known->other_mac)
      return std::nullopt;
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

// A device has appeared at an address that was leased to another one. It is either the next client
// or an intruder, and the next report of the lease tells which. The conflict lasts while both are
// reported. Returns nullopt if the ordinary rules apply to the sighting.
std::optional<Observation> follow_dispute(Observation record, const Sighting& sighting) {
  if (!has_bit(record, mark_displaced_lease) || sighting.rival != 0 ||
      sighting.day < record.mac_seen || sighting.day > record.mac_seen + dispute_days_max)
    return std::nullopt;
  const bool is_lease = sighting.evidence == Evidence::lease;
  const bool is_later = sighting.day > record.mac_seen;
  if (sighting.mac == record.other_mac) {
    if (sighting.evidence == Evidence::reply && is_later) return std::nullopt;
    if (is_lease) {
      record.other_mac_seen = record.mac_seen;
      record.evidence |= mark_confirmed_lease;
    }
    return record;
  }
  if (sighting.mac != record.mac || is_lease || !is_conflict(record)) return std::nullopt;
  if (!is_later || !has_bit(record, mark_confirmed_lease)) return record;
  record = with_sighting(&record, record.vrf, sighting, false);
  record.other_mac_seen = record.mac_seen;
  record.evidence |= mark_displaced_lease;
  clear_bits(record, mark_confirmed_lease);
  return record;
}

// Returns the marks of a pool's address after a sighting that follow_dispute() did not handle.
EvidenceSet dispute_marks(const Observation& known, const Sighting& sighting) {
  if (sighting.mac == 0) return known.evidence & (mark_displaced_lease | mark_confirmed_lease);
  if (sighting.day < known.mac_seen) return known.evidence & mark_displaced_lease;
  if (sighting.evidence == Evidence::lease || sighting.evidence == Evidence::unstated ||
      sighting.rival != 0 || known.mac == 0 || sighting.day > known.mac_seen + dispute_days_max)
    return 0;
  if (sighting.mac == known.mac) return known.evidence & mark_displaced_lease;
  return has_bit(known, seen_as_lease) ? mark_displaced_lease : EvidenceSet{0};
}

// Returns true if the recorded host appears for the first time after the device that it replaces.
bool is_replacement(const Observation& known, const Sighting& sighting,
                    const SightingContext& context) {
  return sighting.mac != 0 && sighting.mac == context.planned_mac && known.mac != 0 &&
         sighting.mac != known.mac && sighting.mac != known.other_mac &&
         sighting.day >= known.mac_seen &&
         std::ranges::contains(context.departures, known.mac, &Departure::mac);
}

Observation follow_devices(Observation known, const Sighting& sighting,
                           const SightingContext& context) {
  if (context.is_leasable) {
    if (auto disputed = follow_dispute(known, sighting)) return *std::move(disputed);
  } else if (is_replacement(known, sighting, context)) {
    if (known.released_on == 0) drop_device(known, known.mac);
  } else if (sighting.evidence == Evidence::lease && is_conflict(known) &&
             has_bit(known, seen_by_reply | seen_in_cache) &&
             sighting.day == known.mac_seen + 1) {
    return known;  // A lease does not end a conflict that today's scan may confirm.
  }
  std::optional<Observation> record = merge_sighting(&known, known.vrf, sighting, context);
  if (!record) return known;
  clear_bits(*record, mark_displaced_lease | mark_confirmed_lease | mark_leaving);
  if (context.is_leasable) record->evidence |= dispute_marks(known, sighting);
  if (is_leaving(known) && record->released_on != 0) record->evidence |= mark_leaving;
  return *std::move(record);
}

std::optional<Observation> merge_host(const Observation* known, VrfId vrf, const Sighting& sighting,
                                      const SightingContext& context) {
  if (!context.follows_devices) return merge_sighting(known, vrf, sighting, context);
  Sighting of_host = sighting;
  of_host.mac = main_mac(context.recorded_macs, sighting.mac);
  if (known == nullptr) return merge_sighting(nullptr, vrf, of_host, context);
  Observation record =
      follow_devices(with_main_mac(*known, context.recorded_macs), of_host, context);
  if (record == *known) return std::nullopt;
  return record;
}

// An allocation's own device does not become a client, because the history of allocations has it.
// An adopted client has not left, so its stay continues.
LeaseClient client_after(LeaseClient client, const Sighting& lease, const SightingContext& context,
                         TimeMs now) {
  const bool is_new = !is_same_client(client, lease) || lease.day > client.last_day + 1;
  if (is_new && (std::ranges::contains(context.recorded_macs, lease.mac) ||
                 (!lease.duid.empty() && lease.duid == context.planned_duid)))
    return {};
  if (is_new)
    client = {.since = lease.day < day_of(now) ? std::max(client.since, start_of(lease.day)) : now};
  // Servers that disagree about a name or a MAC address must not cause a write with each report.
  const bool is_later = std::exchange(client.last_day, lease.day) < lease.day;
  if (lease.mac != 0 && (is_later || client.mac == 0)) client.mac = lease.mac;
  if (!lease.duid.empty()) client.duid = lease.duid;
  if (!lease.hostname.empty() && (is_later || client.hostname.empty()))
    client.hostname = lease.hostname;
  return client;
}

// Another DUID replaces the host, whose name and MAC address must not pass to its successor.
Observation without_replaced_client(Observation known, const Sighting& lease) {
  if (lease.duid.empty() || known.client.duid.empty() || lease.duid == known.client.duid)
    return known;
  known.hostname.clear();
  if (lease.mac == 0 && known.client.mac != 0) drop_device(known, known.client.mac);
  return known;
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
  const bool names_client = context.reported_at && sighting.evidence == Evidence::lease &&
                            (sighting.mac != 0 || !sighting.duid.empty()) &&
                            (known == nullptr || sighting.day >= known->client.last_day);
  if (!names_client) {
    std::optional<Observation> record = merge_host(known, vrf, sighting, context);
    if (record && known != nullptr) record->client = known->client;
    return record;
  }
  std::optional<Observation> record;
  if (known != nullptr) record = without_replaced_client(*known, sighting);
  if (auto next = merge_host(record ? &*record : nullptr, vrf, sighting, context))
    record = std::move(next);
  if (!record) return std::nullopt;
  record->client = client_after(known != nullptr ? known->client : LeaseClient(), sighting, context,
                                *context.reported_at);
  if (known != nullptr && *record == *known) return std::nullopt;
  return record;
}

std::optional<Observation> after_absence(Observation known, const Absence& absence,
                                         bool is_allocated) {
  const auto lacked = static_cast<EvidenceSet>(known.evidence & absence.evidence);
  if (is_leaving(known)) {
    if ((lacked & seen_as_lease) == 0) return known;
    // A device that has used its lease to the end leaves only now.
    known.released_on = std::max(known.released_on, known.last_seen);
    clear_bits(known, seen_as_lease);
    return known;
  }
  if (lacked == 0 || absence.day <= std::max(known.last_seen, known.released_on)) return known;
  if (lacked != seen_by_ping && is_conflict(known)) {
    end_conflict(known);
    clear_bits(known, mark_displaced_lease | mark_confirmed_lease);
  }
  if (known.released_on == 0 || is_allocated) return known;
  known.evidence ^= lacked;
  if (known.evidence == 0) return std::nullopt;
  return known;
}

}  // namespace ipam
