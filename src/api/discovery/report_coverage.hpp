// Works out what a report says about whole networks: which observed hosts it lacks, and how full
// the DHCP pools are. This code does no I/O and runs on the io thread.
#pragma once

#include <map>
#include <vector>

#include "api/core/steps/steps.hpp"

namespace api {

class ReportCoverage {
 public:
  // Notes the accepted sightings of one address. REQUIRES: addresses arrive in ascending order.
  void add(ipam::NetworkId network, const ipam::Address& address,
           const std::vector<ipam::Sighting>& sightings, bool is_leasable);

  // Call this after add() if the source has lost records. A missing host then means nothing.
  void disregard_absences();

  // Adds the absences and pool counts that change something to `changes`. If the report is one part
  // of a larger one, it covers only the range of its own addresses.
  Task<> conclude(Steps& steps, ipam::Day today, bool is_split, ipam::Observe& changes) const;

 private:
  struct Covered {
    // For each kind of evidence, this is the latest day with a complete sighting.
    std::map<ipam::EvidenceSet, ipam::Day> days = {};
    ipam::Day lease_day = 0;  // This is the latest day with a lease.
    std::uint64_t leased = 0;
    std::map<ipam::Day, std::uint64_t> scanned = {};  // This counts other pool addresses by day.
  };

  Task<> find_absences(Steps& steps, ipam::NetworkId id, bool is_split,
                       std::vector<ipam::Absence>& absences) const;

  std::map<ipam::NetworkId, Covered> networks_;
  std::vector<ipam::Address> present_;
};

}  // namespace api
