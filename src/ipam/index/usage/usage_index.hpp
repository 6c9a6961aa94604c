// Measures the supplies of each network and their daily growth, without reading state.db. The sums
// follow from the stored rows, so they are equal on all nodes and after a restart. They are not
// replicated, and no decision may depend on them. A cache of queries was rejected, because filters
// and metrics need the growth of all networks at once. The address plan owns this index, which does
// no I/O.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "ipam/index/usage/network_usage.hpp"
#include "ipam/model/addresses/pool_use.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

class AddressPlan;
struct NetworkState;

inline constexpr Day usage_days_max = 365;

struct UsageHistory {
  struct Change {
    Day age = 0;  // This is 0 for today, and less than `days`.
    double count = 0;
  };
  Day days = 1;                      // All changes of this many days are known, including today.
  std::vector<Change> changes = {};  // They are not sorted, and a day can occur several times.
  bool began_empty = false;          // Nothing was in use before these days.
};

struct SupplyUse {
  U128 size = 0;
  U128 used = 0;
  UsageHistory history = {};
  U128 vacated = 0;  // These count as used, but will be free again without anybody's help.

  U128 lasting() const { return used - vacated; }
};

// The gateway belongs to none of the supplies.
struct MeasuredUse {
  Day today = 0;
  SupplyUse hosts;    // the usable addresses outside reservations and subnets
  SupplyUse pools;    // Only allocations and quarantines count as used, and there is no history.
  SupplyUse ranges;   // the reservations other than pools, also without a history
  SupplyUse subnets;  // This is empty unless the network is a container or has subnets.
  PoolUse peaks;
};

class UsageIndex {
 public:
  explicit UsageIndex(const AddressPlan& plan) : plan_(plan) {}
  UsageIndex(const UsageIndex&) = delete;
  UsageIndex& operator=(const UsageIndex&) = delete;

  // Takes O(days with changes + pools), unless a write has discarded a sum.
  // REQUIRES: the network exists.
  MeasuredUse measure(NetworkId id) const;

  // The replicated time advances only with writes, so the node passes its own clock before a read.
  void set_clock(TimeMs now) { clock_ = now; }
  // Ended allocations are deleted after this time, or never if it is 0. Older days are ignored,
  // because a node that has restarted does not know their changes.
  void set_retention(TimeMs retention) { retention_ = retention; }
  // Allocations that ended until this time may have been deleted before the state was loaded.
  void set_history_begin(TimeMs time) { history_begin_ = time; }

  // Call these two before an object is added (`sign` is 1) or removed (-1).
  static void note_allocation(const NetworkState& state, const Allocation& allocation, int sign);
  static void note_subnet(const NetworkState& parent, const NetworkState& child, int sign);
  // Call this when a reservation is added or removed.
  static void note_reservation(const NetworkState& state, const Reservation& reservation);
  // Call this when an observation in the network changes.
  static void note_observation(const NetworkState& state);
  // Without ended allocations, short leases would look like rapid growth. This call cannot be
  // rolled back. REQUIRES: the command is complete, or the reservations are loaded.
  void note_ended(const Allocation& allocation);
  // Frees the sums of ended allocations that are older than usage_days_max.
  void forget_old_days();
  // Counts all discarded sums again, so that the first read after loading is not slow.
  void count_all() const;

 private:
  // An ended allocation is counted apart if it lay in a reservation that has not changed since.
  struct Place {
    NetworkId network;
    ReservationId reservation = {};
    Revision reserved_at = {};

    friend auto operator<=>(const Place&, const Place&) = default;
  };

  void complete(const NetworkState& state) const;
  void measure_addresses(const NetworkState& state, MeasuredUse& use) const;
  UsageHistory history_of_hosts(const NetworkState& state, Day today) const;

  const AddressPlan& plan_;
  // These sums outlive their network, because an undo can restore it.
  std::map<Place, HostChanges> ended_;
  TimeMs clock_ = 0;
  TimeMs retention_ = 0;
  TimeMs history_begin_ = 0;
};

}  // namespace ipam
