// Creates the boot guard (ipam/model/boot_guard.hpp) of a standalone server. The system clock may
// be wrong during the first ten minutes after a boot, so the guard keeps stored data from expiring
// in that time. Replica owns this object. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/state_machine.hpp"
#include "raft/node/replicated_clock.hpp"

namespace server {

class BootWatch {
 public:
  // `stored` is the revision of the last log entry at process start. `plan` is the state that was
  // loaded from disk.
  BootWatch(ipam::Revision stored, const ipam::StateMachine& plan)
      : guard_{stored, plan.counters().now, {}, 0} {}

  // Returns true while the server is still applying the log entries that it found on disk at
  // startup.
  bool is_replaying() const { return !guard_.first_allocation; }

  ipam::Revision last_stored() const { return guard_.revision; }

  // Ends the replay. Call this after the stored commands have been applied, and before the first
  // new command is applied.
  void finish_replay(const ipam::StateMachine& plan, const raft::ClockReading& now) {
    if (!is_replaying()) return;
    guard_.stored_at = plan.counters().now;
    // Find the first allocation that was created after the boot. Another ipam process may have
    // created it, for example a CLI command that opened the data directory directly.
    const ipam::TimeMs booted_at = now.wall_ms - now.monotonic_ms;
    const bool ran_since_boot = guard_.stored_at >= booted_at && guard_.stored_at <= now.wall_ms;
    guard_.first_allocation = ran_since_boot && is_young(now)
                                  ? plan.first_lease_since(booted_at)
                                  : ipam::AllocationId(plan.counters().next_allocation);
  }

  // Returns the guard, or nullopt once the machine has been up long enough for its clock to be
  // trusted. While is_replaying() is true, the guard is valid only for tokens and idempotency keys.
  std::optional<ipam::BootGuard> guard(const raft::ClockReading& now) const {
    if (!is_young(now)) return std::nullopt;
    ipam::BootGuard current = guard_;
    current.uptime_ms = now.monotonic_ms;
    return current;
  }

  // Returns a guard that protects everything that was stored when the process started, regardless
  // of the machine's uptime.
  ipam::BootGuard guard_of_everything(const ipam::StateMachine& plan) const {
    return {guard_.revision, guard_.stored_at, ipam::AllocationId(plan.counters().next_allocation),
            -ipam::time_ms_max};
  }

 private:
  static bool is_young(const raft::ClockReading& now) {
    return now.monotonic_ms < raft::ReplicatedClock::clock_is_set_after_ms;
  }

  ipam::BootGuard guard_;
};

}  // namespace server
