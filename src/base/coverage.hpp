// Named counters for rare situations that the simulators must reach. The simulation tests fail if a
// counter stays at zero, because the invariants were then never checked in that situation.
//
// To add a counter, add a row to the table and put COVER(name) or COVER_IF(name, condition) where
// the situation occurs. The macros count only if COVERAGE_COUNTERS is defined. Otherwise they
// generate no code and do not evaluate the condition. Simulator code calls count() directly.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

// The second column names the simulators that must reach the situation: `node` or `both`.
#define COVERAGE_LIST(X)                                                                          \
  /* Clocks */                                                                                    \
  X(time_agreed_by_all, node)                                                                     \
  X(time_agreed_by_majority, node)                                                                \
  X(time_taken_from_follower, node)                                                               \
  X(cluster_time_set_back, node)                                                                  \
  X(leases_extended_after_outage, node)                                                           \
  X(time_advanced, node)                                                                          \
  X(time_stepped_forward, node)                                                                   \
  X(time_stepped_back, node)                                                                      \
  X(lease_kept_after_boot, node)                                                                  \
  X(late_time_of_earlier_leader, node)     /* whose wall clock is wrong */                        \
  X(starts_with_forward_step, node)        /* a lone node has to correct its time */              \
  X(starts_with_backward_step, node)                                                              \
  X(forward_step_replayed, node)           /* only raft.db had it at the start */                 \
  X(backward_step_replayed, node)                                                                 \
  /* Replication */                                                                               \
  X(commit_announced_early, both)          /* before the member has acknowledged the entry */     \
  /* Slow storage */                                                                              \
  X(stalled_state_moves_leader, node)                                                             \
  X(stalled_leader_stays, node)            /* no other voter is better off */                     \
  X(election_on_slow_disks, node)                                                                 \
  /* Upgrades and retries */                                                                      \
  X(member_change_lost_in_upgrade, node)                                                          \
  X(retry_with_other_credentials, node)                                                           \
  /* Grants */                                                                                    \
  X(grant_change_in_failover, node)        /* the leader fails before the client has a result */  \
  /* Diverged histories */                                                                        \
  X(fork_decided_by_lost_record, node)                                                            \
  X(fork_decided_by_client_writes, node)                                                          \
  X(fork_undecided, node)                                                                         \
  X(data_set_aside, node)                                                                         \
  /* Snapshots */                                                                                 \
  X(snapshot_installed, node)                                                                     \
  X(entries_during_install, node)          /* they are appended behind the snapshot */            \
  X(second_snapshot_during_install, node)  /* a chunk of a newer snapshot arrives */              \
  X(snapshot_older_than_applied, both)                                                            \
  X(log_beyond_snapshot, both)             /* the replaced log was longer than the snapshot */    \
  X(late_install_acknowledgement, node)    /* it arrives during the next transfer */              \
  X(old_acknowledgement_in_transfer, both) /* it does not end the wait for a snapshot */          \
  X(proposal_overtaken_by_snapshot, node)                                                         \
  X(chunk_of_committed_snapshot, node)     /* the leader does not know what the member has */     \
  X(snapshot_chunk_resent, node)                                                                  \
  /* End of the table */

namespace base::coverage {

enum class Level : std::uint8_t { node, both };

enum class Situation : std::uint8_t {
#define X(name, level) name,
  COVERAGE_LIST(X)
#undef X
};

struct Row {
  std::string_view name;
  Level level;
};

inline constexpr std::array table = {
#define X(name, level) Row{#name, Level::level},
    COVERAGE_LIST(X)
#undef X
};

// One count for each row of the table.
using Counts = std::array<std::uint64_t, table.size()>;

// The counters are global. This is safe because a simulator runs one cluster at a time, on one
// thread.
inline Counts counts{};

inline void count(Situation situation, bool occurred = true) {
  if (occurred) ++counts[static_cast<std::size_t>(situation)];
}

}  // namespace base::coverage

#ifdef COVERAGE_COUNTERS
#define COVER_IF(name, condition) \
  ::base::coverage::count(::base::coverage::Situation::name, (condition))
#else
// In this build the macro does nothing, but the compiler still checks the name and the condition.
#define COVER_IF(name, condition) \
  static_cast<void>(sizeof(::base::coverage::Situation::name) + sizeof(!(condition)))
#endif
#define COVER(name) COVER_IF(name, true)
