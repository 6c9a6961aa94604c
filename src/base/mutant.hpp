// Known bugs of nodes around their core, put back for the simulator: of the log and the state on
// disk, the driver, snapshots and the replica. NODE_MUTANT(name) stands where the bug is; it is
// `false` but in the build that tools/simulate and tools/mutants link (RAFT_MUTANTS). The numbers
// are those of scenarios. Those of the core are in raft/core/mutant.hpp.
#pragma once

#define NODE_MUTANT_LIST(X)                                                          \
  X(answers_before_write)            /* 18: the loop does not wait for the disk */   \
  X(messages_before_write)           /* 16 */                                        \
  X(commit_without_sync)             /* 18 */                                        \
  X(failed_write_is_retried)         /* 19 */                                        \
  X(open_believes_page_cache)        /* 19, across a restart */                      \
  X(cut_without_state)               /* 21 */                                        \
  X(durable_before_commit)           /* 21 */                                        \
  X(entry_checksum_unchecked)        /* 22 */                                        \
  X(side_file_not_written)           /* 22 */                                        \
  X(side_file_before_commit)         /* 22 */                                        \
  X(lost_vote_not_restored)          /* 2 */                                         \
  X(truncation_in_own_transaction)   /* 17 */                                        \
  X(position_in_own_transaction)     /* state.db ahead of its position */            \
  X(hard_state_not_written)          /* 1 */                                         \
  X(gathered_not_truncated)          /* 15 */                                        \
  X(audit_not_written)               /* history differs from memory */               \
  X(snapshot_meta_is_latest)         /* 25, for the position */                      \
  X(chunk_offset_unchecked)          /* a repeated chunk counts twice */             \
  X(failed_snapshot_blocks_sender)   /* no snapshot is ever sent again */            \
  X(incomplete_is_installed)         /* its bytes went with an earlier process */    \
  X(log_emptied_before_state)        /* a crash between leaves neither */            \
  X(reads_while_installing)          /* of the state before */                       \
  X(install_drops_later_entries)     /* they arrived during the installation */      \
  X(second_snapshot_is_taken)        /* without its bytes, during an installation */ \
  X(old_snapshot_is_installed)       /* the node has applied more already */         \
  X(snapshot_keeps_later_rows)       /* of the log that it replaces */               \
  X(late_ack_counts_for_snapshot)    /* for the one that is being sent now */        \
  X(old_snapshot_is_only_rejected)   /* the leader never learns what is there */     \
  X(overtaken_is_called_refused)     /* the snapshot may contain the proposal */     \
  X(members_not_of_snapshot)         /* the replica's own record of them */          \
  X(reconcile_forgets_vote)          /* 2 */                                         \
  X(forwards_twice)                  /* 31 */                                        \
  X(unknown_is_called_refused)       /* 31 */                                        \
  X(key_is_dropped)                  /* 31: a retry is another request */            \
  X(keys_not_loaded)                 /* 31, after a restart */                       \
  X(reads_ahead_of_apply)            /* 32 */                                        \
  X(read_without_asking)             /* 30 */                                        \
  X(founders_are_forgotten)          /* a node that joins applies otherwise */       \
  X(codec_drops_commit)              /* an AppendEntries without its commit index */ \
  X(wall_clock_leads)                /* leases of a leader whose clock is minutes off */ \
  X(single_clock_moves_time)         /* one wall clock is ahead, and leases end */  \
  X(first_leader_believes_itself)    /* after a start of all */                     \
  X(leases_stay_behind)              /* the time is moved on, and not their ends */ \
  X(histories_not_compared)          /* to Raft, equal (index, term): equal entry */ \
  X(foreign_data_is_let_in)          /* the cluster's first record names nobody */   \
  X(set_back_goes_on)                /* beside those that were not */                \
  X(set_back_is_forgotten)           /* by the next process */                       \
  X(only_dates_tell)                 /* which of two histories began with old disks */ \
  X(undecided_goes_on)               /* both sides of a split brain take writes */   \
  X(sets_aside_without_quorum)       /* of the other history */                      \
  X(boot_guard_is_missing)           /* a wrong clock at boot ends old leases */     \
  X(step_moves_old_deadlines)        /* a clock correction shortens old leases */    \
  X(less_does_not_wait)              /* a start of all, some of them set back */     \
  X(set_aside_founds)                /* a cluster of its own, once its data is gone */ \
  X(clone_is_let_in)                 /* two processes are one node to the others */  \
  X(removes_without_asking)          /* who remains was there a moment ago */        \
  X(state_stall_is_ignored)          /* a leader with a hung state.db stays */       \
  X(slow_successor_is_chosen)        /* its disk is no faster */                     \
  X(needed_leader_hands_over)        /* although every quorum needs its disk */      \
  X(arriving_bytes_are_ignored)      /* only complete messages are contact */        \
  X(election_ignores_slow_disks)     /* candidates time out before a vote */         \
  X(earlier_leader_sets_time)        /* with a message that arrives late */          \
  X(appended_version_is_used)        /* before its configuration commits */          \
  X(forward_step_is_downtime)        /* at the start, so leases end early */         \
  X(first_step_is_never_back)        /* a start ahead of the clock stays */          \
  X(stamps_before_replay)            /* of a correction that is in the log */        \
  X(retry_misses_anonymous_key)      /* once the client has a token */               \
  X(writes_own_version)              /* entries that not all members know */         \
  X(decides_by_own_version)          /* entries as the program decides, not they */

// Beside them, what the simulators' second program decides otherwise than the first one, as a later
// version of the product will: TRIAL_DECISION(version) is true where the entry is of version 2.

#ifdef RAFT_MUTANTS

#include <array>
#include <string_view>

namespace base {

enum class NodeMutant {
  none,
#define X(name) name,
  NODE_MUTANT_LIST(X)
#undef X
};

inline constexpr std::array node_mutant_names = {
#define X(name) std::string_view(#name),
    NODE_MUTANT_LIST(X)
#undef X
};

// The one that is in the code now: of the whole process, which simulates one mutant at a time.
inline NodeMutant active_node_mutant = NodeMutant::none;

}  // namespace base

#define NODE_MUTANT(name) (::base::active_node_mutant == ::base::NodeMutant::name)
#define TRIAL_DECISION(version) ((version) >= 2)
#else
#define NODE_MUTANT(name) false
#define TRIAL_DECISION(version) false
#endif
