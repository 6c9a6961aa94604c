// Decides what a report means for the observation of one address. The state machine uses these
// functions, and so does the node that receives a report, which proposes only what changes
// something. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "ipam/model/addresses/departure.hpp"

namespace ipam {

// What the address plan says about a reported address.
struct SightingContext {
  bool is_allocated = false;
  MacNumber planned_mac = 0;
  bool is_leasable = false;  // It lies in a DHCP pool, and is neither allocated nor the gateway.
  std::vector<Departure> departures = {};
  Revision began_at = {};  // The scan began at this revision, which is 0 if it is unknown.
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
