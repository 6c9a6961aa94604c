// Decides when the leader proposes ExpireLeases, and which grace period follows an outage. Replica
// owns this object. This code does no I/O.
//
// An outage is a silence in the log. An idle leader would be silent too, so it writes an entry
// whenever half of the time until the next deadline has passed. If that entry is late, nobody could
// write, and leases get a grace period as long as the silence. The idle part of the silence is at
// most what any lease had left, so a lease is extended by at most about twice the outage. Measuring
// the time without a leader was rejected, because that misses stopped and paused processes.
// Hung storage leaves a silence too, because a leader that cannot commit stops appending.
#pragma once

#include <optional>

#include "ipam/state_machine.hpp"

namespace server {

class LeaseExpiry {
 public:
  // The leader writes at most one entry in this time only to show that it runs.
  static constexpr ipam::TimeMs silence_min_ms = 1000;
  // That entry may be this late without an outage.
  static constexpr ipam::TimeMs delay_max_ms = 1000;
  // A silence of at most this length is no outage. An ordinary election takes less time.
  static constexpr ipam::TimeMs election_max_ms = 4000;

  // A restore or a recovery has just chosen the grace period for the time since the last entry.
  void skip_downtime(const ipam::StateMachine& plan) { restored_at_ = plan.counters().now; }
  // Every node calls this before it applies a command, so that each later leader knows the outage.
  void before_apply(const ipam::StateMachine& plan, ipam::TimeMs timestamp,
                    const ipam::VersionedCommand& logged);
  // Returns what the leader should propose now. It is called several times per second.
  std::optional<ipam::ExpireLeases> next(const ipam::StateMachine& plan,
                                         const ipam::ExpiryClock& clock);

 private:
  bool is_outage(const ipam::StateMachine& plan, ipam::TimeMs from, ipam::TimeMs to) const;
  void owe(ipam::TimeMs grace_ms, ipam::AllocationId created_before);
  void follow_boot_guard(const ipam::StateMachine& plan, const ipam::ExpiryClock& clock);

  // Durations count from the last applied command, so corrections of the clock do not affect them.
  ipam::TimeMs owed_ms_ = 0;  // the grace period that the log has not granted yet
  ipam::AllocationId created_before_;
  std::optional<ipam::TimeMs> restored_at_;
  std::optional<ipam::BootGuard> first_guard_;  // as it was when this process began to serve
  ipam::TimeMs guarded_ms_ = 0;                 // how long this process has served since then
};

}  // namespace server
