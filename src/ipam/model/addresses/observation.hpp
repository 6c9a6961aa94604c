// Observations record which hosts were seen on the network, independently of the address plan. They
// are keyed by VRF and address, and have a resolution of one day. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/fields.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

using Day = std::uint32_t;  // UTC days since 1970
inline constexpr TimeMs day_ms = 86'400'000;
// REQUIRES: 0 <= time <= time_ms_max.
constexpr Day day_of(TimeMs time) { return static_cast<Day>(time / day_ms); }
constexpr TimeMs start_of(Day day) { return day * day_ms; }
// Formats the day like "2024-01-15".
inline std::string date_text(Day day) {
  const std::string time = to_rfc3339(start_of(day));
  return time.substr(0, time.find('T'));
}

// Automatic allocation skips an address for this many days after the day on which it was seen.
inline constexpr Day observation_days_max = 30;
inline constexpr std::size_t observations_max = 1'000'000;
// The maximum number of sightings in one command.
inline constexpr std::size_t observe_sightings_max = 10'000;
// The maximum number of old observations that one command deletes. It is large enough to make room
// for all the observations that the command adds.
inline constexpr std::size_t observations_pruned_max = 20'000;

constexpr bool is_recent(Day seen, Day today) { return seen + observation_days_max >= today; }

// How a source knows of a host, from the weakest to the strongest evidence. Only a reply proves
// that the host is there now. Values are written to disk: never reuse one.
enum class Evidence : std::uint8_t { unstated = 0, cache = 1, lease = 2, reply = 3 };
constexpr bool is_valid(Evidence evidence) { return evidence <= Evidence::reply; }

// A combination of these bits. A reply without a MAC address has its own bit, because many hosts
// answer ARP and ignore ping.
using EvidenceSet = std::uint8_t;
inline constexpr EvidenceSet seen_in_cache = 1, seen_as_lease = 2;
inline constexpr EvidenceSet seen_by_reply = 4, seen_by_ping = 8;

// The client that had the latest lease on an address. Only leases change it, because a router's
// stale entry would name the wrong person.
struct LeaseClient {
  TimeMs since = 0;  // The time of the first import that showed the client.
  Day last_day = 0;
  MacNumber mac = 0;
  std::string duid = {};
  std::string hostname = {};

  bool exists() const { return mac != 0 || !duid.empty(); }

  static void fields(auto& it, auto visit) {
    visit(it.since, it.last_day, it.mac, it.duid, it.hostname);
  }
  friend bool operator==(const LeaseClient&, const LeaseClient&) = default;
};

// Compares two clients or sightings. A DUID outlasts a network card, so it decides if both have
// one.
bool is_same_client(const auto& one, const auto& other) {
  if (!one.duid.empty() && !other.duid.empty()) return one.duid == other.duid;
  return one.mac != 0 && one.mac == other.mac;
}

struct Observation {
  VrfId vrf = vrf_default;
  Address address = {};
  Day first_seen = 0;
  Day last_seen = 0;
  std::string hostname = {};
  // The two most recently seen MAC addresses, and the days on which they were seen. The day is 0 if
  // there is no MAC address. If both were seen on the same day, `mac` is the one that was reported
  // first.
  MacNumber mac = 0;
  Day mac_seen = 0;
  MacNumber other_mac = 0;
  Day other_mac_seen = 0;
  // The number of days by which partial sightings have moved `last_seen` past last_scanned().
  Day partial_days = 0;
  // The evidence of `last_seen`. For a former holder, it is all that no later scan has lacked.
  EvidenceSet evidence = 0;
  // If this is not 0, the observation is only a trace of a host whose allocation ended on that day.
  Day released_on = 0;
  LeaseClient client = {};

  // Returns the last day on which a complete scan saw the address, or 0 if none did.
  constexpr Day last_scanned() const { return last_seen - partial_days; }

  static void fields(auto& it, auto visit) {
    visit(it.vrf, it.address, it.first_seen, it.last_seen, it.hostname, it.mac, it.mac_seen,
          it.other_mac, it.other_mac_seen, base::since(6, it.partial_days),
          base::since(7, it.evidence), base::since(7, it.released_on), base::since(14, it.client));
  }
  friend bool operator==(const Observation&, const Observation&) = default;
};

// Returns true if two different MAC addresses were last seen at this IP address on the same day.
constexpr bool is_conflict(const Observation& seen) {
  return seen.other_mac != 0 && seen.other_mac_seen == seen.mac_seen;
}

// Returns true if a device other than the holder was recently seen. `holder` is 0 if its MAC
// address is unknown. Of two devices, at least one is then not the holder.
constexpr bool shows_other_device(const Observation& seen, MacNumber holder, Day today) {
  if (seen.other_mac != 0 && is_recent(seen.other_mac_seen, today)) return true;
  return holder != 0 && seen.mac != 0 && seen.mac != holder && is_recent(seen.last_seen, today);
}

// One report that a host used an address.
struct Sighting {
  Address address = {};
  Day day = 0;
  MacNumber mac = 0;
  std::string hostname = {};
  // The source may have missed other hosts of the network, so their absence means nothing.
  bool is_partial = false;
  Evidence evidence = Evidence::unstated;
  MacNumber rival = 0;    // This other host replied to the same scan for an address in a pool.
  std::string duid = {};  // It is normalized, and counts only for a lease.

  static void fields(auto& it, auto visit) {
    visit(it.address, it.day, it.mac, it.hostname, base::since(6, it.is_partial),
          base::since(7, it.evidence), base::since(7, it.rival), base::since(14, it.duid));
  }
  friend bool operator==(const Sighting&, const Sighting&) = default;
};

constexpr EvidenceSet evidence_of(const Sighting& sighting) {
  if (sighting.evidence == Evidence::reply) return sighting.mac != 0 ? seen_by_reply : seen_by_ping;
  if (sighting.evidence == Evidence::cache) return seen_in_cache;
  return sighting.evidence == Evidence::lease ? seen_as_lease : 0;
}

// One report that a complete scan with these kinds of evidence lacked an address.
struct Absence {
  Address address = {};
  Day day = 0;
  EvidenceSet evidence = 0;

  static void fields(auto& it, auto visit) { visit(it.address, it.day, it.evidence); }
  friend bool operator==(const Absence&, const Absence&) = default;
};

}  // namespace ipam
