// After a restore or a forced recovery, ipam skips a range of ids and revisions. This range is
// called the gap. Clients may still hold ids, fencing tokens and revisions from writes that were
// lost, so those numbers must not be used again. The lost writes may also have renewed leases. The
// gap is therefore followed by a grace period, in which no lease or quarantine ends. This code does
// no I/O.
//
// The gap and the grace period are written directly into state.db while no node is using it. Other
// nodes receive them in a snapshot. They cannot be a command in the Raft log, for two reasons. A
// command cannot skip revisions, because the revision is the log index. Also, the command versions
// of older backups have no such command.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// The default number of ids and revisions to skip. It covers a day of 100 writes per second.
inline constexpr std::uint64_t gap_default = 10'000'000;
// The default grows by one for each such span of the data's age, because an earlier restore of the
// same data has skipped to the same ids. That covers ten writes per second since that restore.
inline constexpr TimeMs gap_growth_interval_ms = 100;
// The maximum number of ids and revisions to skip. Even with this gap, ids stay below 2^53 for
// 9,000 restores, so JavaScript can represent them exactly.
inline constexpr std::uint64_t gap_max = 1'000'000'000'000;

// The action names of the audit entries that mark the start and the end of a gap. A revision is in
// a gap exactly if the last audit entry at or before that revision is gap_begin. A gap does not
// skip the ids of audit entries, because format 8 of state.db requires those ids to be consecutive.
inline constexpr std::string_view gap_begin_action = "gap_begin";
inline constexpr std::string_view gap_end_action = "gap_end";

// With the default grace period of one day, a client that renews its lease at least daily keeps its
// address.
inline constexpr std::uint32_t grace_seconds_default = 86'400;
// The maximum grace period is one year. A longer period was probably given in the wrong unit.
inline constexpr std::uint32_t grace_seconds_max = 31'536'000;
inline constexpr std::string_view grace_action = "grace_period";

// The changes that are written directly to state.db, without a log entry.
struct Gap {
  Counters counters;  // the counters after the changes
  Revision revision;  // the revision of the last change
  std::vector<Change> changes;
};

struct GracePeriod {
  TimeMs begins_at = 0;
  TimeMs ends_at = 0;
};

// Returns the changes that skip `size` ids of every kind and the `size` revisions after `last`.
// `cause` is the text that follows the word "because" in the audit entry. The replicated clock does
// not move.
// REQUIRES: 1 <= size <= gap_max.
Gap make_gap(const Counters& counters, Revision last, std::uint64_t size, std::string_view cause);

// Returns the changes that revoke these sessions and personal tokens at the revision `last + 1`,
// with one audit entry. The lost writes may have revoked them.
Gap revoke_after_restore(const Counters& counters, Revision last, const std::vector<Token>& tokens);

// Returns a grace period of `seconds` that begins at `wall_now` or at the replicated time,
// whichever is later. The replicated time alone would be too early, because it is still the time of
// the backup and jumps forward when the node starts.
GracePeriod grace_period(const Counters& counters, TimeMs wall_now, std::uint32_t seconds);

// Extends the given active allocations and quarantines to the end of the grace period if they would
// otherwise expire earlier. Overdue leases are extended too, because a client can renew a lease
// until its expiry has been applied. Permanent allocations are not changed. A large address plan
// can be processed in several calls.
//
// The result has the revision `last + 1` and one audit entry. It moves the replicated clock to the
// start of the period, so that a point-in-time read for an earlier time shows the old expiry times.
// If nothing needs to be extended, the result has no changes and contains `counters` and `last`
// unchanged.
Gap grant_grace(const Counters& counters, Revision last, const GracePeriod& period,
                std::vector<Allocation> allocations, std::vector<Quarantine> quarantines);

}  // namespace ipam
