// How many addresses of a network's DHCP pools were in use at one time. Observations cannot tell,
// because a few clients can pass through all addresses within a day. This code does no I/O.
#pragma once

#include <algorithm>
#include <tuple>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// The highest number of pool addresses that one report of a day showed or that were allocated then.
struct PoolPeak {
  Day day = 0;  // This is 0 if there was no such report.
  bool is_from_leases = false;
  std::uint64_t count = 0;
  // The count before addresses left the pools, to which it can return. It is 0 if none are missing.
  std::uint64_t whole_count = 0;

  // Changes the count, and remembers the highest one.
  void adjust(std::uint64_t to) {
    const std::uint64_t whole = std::max(whole_count, count);
    count = std::min(to, whole);
    whole_count = count < whole ? whole : 0;
  }

  static void fields(auto& it, auto visit) {
    visit(it.day, it.is_from_leases, it.count, base::since(14, it.whole_count));
  }
  friend bool operator==(const PoolPeak&, const PoolPeak&) = default;
};

// The peaks of the latest day with a report, and of one earlier day.
struct PoolUse {
  NetworkId network_id = {};
  PoolPeak latest = {};
  PoolPeak earlier = {};

  // Returns false if nothing changes. Leases replace the count of a scan, which is an estimate.
  bool raise(const PoolPeak& peak, Day today) {
    if (latest.day > today) latest = earlier = {};  // The clock was set back.
    if (std::tie(peak.day, peak.is_from_leases, peak.count) <=
        std::tie(latest.day, latest.is_from_leases, latest.count))
      return false;
    if (peak.day > latest.day) earlier = latest;
    const bool continues = peak.day == latest.day && peak.is_from_leases == latest.is_from_leases;
    const std::uint64_t whole =
        continues && latest.whole_count > peak.count ? latest.whole_count : 0;
    latest = {peak.day, peak.is_from_leases, peak.count, whole};
    return true;
  }

  static void fields(auto& it, auto visit) { visit(it.network_id, it.latest, it.earlier); }
  friend bool operator==(const PoolUse&, const PoolUse&) = default;
};

// What one report shows of a network's pools.
struct PoolCount {
  NetworkId network_id = {};
  PoolPeak peak = {};

  static void fields(auto& it, auto visit) { visit(it.network_id, it.peak); }
  friend bool operator==(const PoolCount&, const PoolCount&) = default;
};

}  // namespace ipam
