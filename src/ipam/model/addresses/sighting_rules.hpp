// Decides what a report means for the observation of one address. The state machine uses these
// functions, and so does the node that receives a report, which proposes only what changes
// something. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "ipam/model/addresses/departure.hpp"

namespace ipam {

// These marks share Observation::evidence with the kinds of evidence, and are written to disk.
// The pool's address was leased to `other_mac` when `mac` appeared.
inline constexpr EvidenceSet mark_displaced_lease = 16;
// That lease was reported again since the days of the conflict were last advanced.
inline constexpr EvidenceSet mark_confirmed_lease = 32;
// The trace is of a device that still has to leave, because it was moved or its pool has shrunk.
// No absence ends such a trace.
inline constexpr EvidenceSet mark_leaving = 64;

constexpr bool is_leaving(const Observation& seen) {
  return seen.released_on != 0 && (seen.evidence & mark_leaving) != 0;
}

// What the address plan says about a reported address.
struct SightingContext {
  bool is_allocated = false;
  MacNumber planned_mac = 0;
  bool is_leasable = false;  // It lies in a DHCP pool, and is neither allocated nor the gateway.
  std::vector<Departure> departures = {};
  Revision began_at = {};  // The scan began at this revision, which is 0 if it is unknown.
  std::vector<MacNumber> recorded_macs = {};
  bool follows_devices = true;  // A decision sets this to Rules::discovery_follows_devices.
  std::string planned_duid = {};
  // The time of the report. Without it, as before Rules::clients_are_remembered, a lease changes no
  // client.
  std::optional<TimeMs> reported_at = {};
};

// Returns the departure of the former holder, if the sighting is only a trace of that host.
std::optional<Departure> former_holder(const Sighting& sighting, const SightingContext& context);

// Merges a sighting into the observation `known`, which is nullptr for a new address. Returns the
// updated observation, or nullopt if the sighting changes nothing.
//
// A hostname is replaced at most once a day. Two sources that disagree about the hostname therefore
// do not cause a write with each report.
std::optional<Observation> merged(const Observation* known, VrfId vrf, const Sighting& sighting,
                                  const SightingContext& context = {});

// Returns what remains of an observation that a complete scan lacks, or nullopt if nothing does.
std::optional<Observation> after_absence(Observation known, const Absence& absence,
                                         bool is_allocated);

}  // namespace ipam
