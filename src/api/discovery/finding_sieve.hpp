// Finds the addresses whose findings may match a filter, in bounded steps. It reads the current
// state through ipam::FindingIndex, and the filter still decides. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "api/filter/clue.hpp"
#include "api/filter/filter.hpp"
#include "api/filter/finding.hpp"
#include "ipam/index/observations/finding_index.hpp"

namespace api {

// Returns the rows for which the clue may hold if their addresses are not allocated. `network` is
// the network of the rows that matter, or nullptr if it is unknown.
ipam::Rows observed_rows(const Clue& clue, const ipam::ObservedTexts& texts,
                         const ipam::Network* network);

class FindingSieve {
 public:
  enum class Items : std::uint8_t {
    allocations,
    findings,
    findings_without_hosts,  // The caller finds the allocations of single addresses itself.
  };

  // Returns true if the filter has a condition by which a sieve can skip allocations.
  static bool narrows(const Filter& filter);

  // REQUIRES: the filter is resolved, and it and `scans` outlive the sieve.
  FindingSieve(NetworkScans& scans, const Filter& filter, Items items, FindingStatuses statuses);

  // Returns the next range from `from` on in which items may begin, or nullopt if the VRF has no
  // more. Once `work` reaches list_visits_max, the range is the address at which the search paused.
  std::optional<ipam::AddressRange> next(ipam::VrfId vrf, const ipam::Address& from,
                                         std::size_t& work);

 private:
  void search(std::size_t& work);
  void search_stretch(const ipam::Stretch& stretch, std::size_t& work);
  // Returns the statuses that the filter admits. `newest` is 0 if the network was never scanned.
  FindingStatuses admitted_in(const ipam::Network& network, ipam::Day newest) const;
  bool admits_day(const ipam::FindingRun& run) const;
  bool may_match(const ipam::FindingRun& run, ipam::Day newest, FindingStatuses admitted) const;
  std::optional<ipam::U128> first_with_clue(const ipam::Network& network, ipam::U128 first,
                                            ipam::U128 last, std::size_t& work) const;

  NetworkScans& scans_;
  Items items_;
  FindingStatuses listed_;
  FindingStatuses admitted_;
  FindingStatuses admitted_if_silent_;
  bool admits_unscanned_ = false;
  std::vector<const Condition*> day_conditions_;
  Clue clue_;
  // The last search is remembered, so a list advances even if writes keep discarding its stretch.
  ipam::VrfId vrf_;
  ipam::Address from_;
  std::optional<ipam::AddressRange> found_;
};

}  // namespace api
