// The sums that UsageIndex keeps beside each network. This code does no I/O.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "ipam/model/addresses/observation.hpp"

namespace ipam {

// The net number of addresses that came into use on each day. Days without a net change are left
// out, so the contents do not depend on the order of the calls. An unsigned `Count` wraps around.
template <class Count>
class DailyChanges {
 public:
  struct Entry {
    Day day = 0;
    Count change = 0;
  };

  void add(Day day, Count change) {
    total_ += change;
    auto entry = std::ranges::lower_bound(entries_, day, {}, &Entry::day);
    if (entry == entries_.end() || entry->day != day) entry = entries_.insert(entry, {day, 0});
    entry->change += change;
    if (entry->change == 0) entries_.erase(entry);
  }
  void forget_before(Day day) {
    entries_.erase(entries_.begin(), std::ranges::lower_bound(entries_, day, {}, &Entry::day));
  }

  const std::vector<Entry>& entries() const { return entries_; }  // The oldest day comes first.
  Count total() const { return total_; }

 private:
  std::vector<Entry> entries_;
  Count total_ = 0;
};

using HostChanges = DailyChanges<std::int64_t>;
using SubnetChanges = DailyChanges<U128>;

// What the pools' addresses show besides the latest report of their use.
struct PoolArrivals {
  Day since = 0;  // the day of that report
  // The allocations that no report has seen, and the clients that the pools have taken back.
  U128 arrived = 0;
  U128 observed = 0;  // the unallocated addresses with an observation
};

// Counts of usable addresses, including the gateway.
struct ReservedSums {
  U128 all = 0;
  U128 in_pools = 0;
  U128 held_in_pools = 0;  // These are allocated or quarantined.
  std::vector<std::pair<U128, U128>> pools;  // the first and last usable address of each pool
  std::optional<PoolArrivals> arrivals;
};

// Frequent writes update these sums. The others discard them, and the next read counts again.
struct NetworkUsage {
  std::unique_ptr<HostChanges> hosts;  // the active allocations that begin outside reservations
  std::unique_ptr<SubnetChanges> subnets;
  std::unique_ptr<ReservedSums> reserved;
};

}  // namespace ipam
