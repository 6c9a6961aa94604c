// The gap that a restore or a forced recovery leaves in the ids and revisions. Clients still hold
// ids, fencing tokens and revisions from the writes that were lost, so none of these may be used
// again. The lost writes may also have renewed leases, so a grace period follows the gap, in which
// no lease or quarantine ends. This code does no I/O.
//
// The gap and the grace period are written into state.db while no node runs on it, and other nodes
// receive them in a snapshot. A command in the log would not work: it cannot skip revisions,
// because the revision is the log index, and the command versions of older backups have no such
// command.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// The default number of ids and revisions to skip. It covers a day of 100 writes per second, and
// keeps ids below 2^31 for 200 restores.
inline constexpr std::uint64_t gap_default = 10'000'000;
// Even with the largest gap, ids stay below 2^53 for 9,000 restores, so JavaScript can represent
// them exactly.
inline constexpr std::uint64_t gap_max = 1'000'000'000'000;

// The actions of the two audit entries that enclose a gap. A revision is in a gap if and only if
// the last audit entry at or before that revision is gap_begin. The ids of audit entries are not
// skipped, because format 8 of state.db requires them to be consecutive.
inline constexpr std::string_view gap_begin_action = "gap_begin";
inline constexpr std::string_view gap_end_action = "gap_end";

// With the default grace period of one day, a client that renews its lease at least daily keeps its
// address.
inline constexpr std::uint32_t grace_seconds_default = 86'400;
// The maximum is one year, because a longer period is probably a mistake in the unit.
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

// Skips `size` ids of every kind, and the `size` revisions after `last`. `cause` completes "because
// …" in the audit log. The replicated clock does not move. REQUIRES: 1 <= size <= gap_max.
Gap make_gap(const Counters& counters, Revision last, std::uint64_t size, std::string_view cause);

// The period begins at the time of the restore, because the replicated clock still shows the time
// of the backup and jumps forward when the node starts. If `wall_now` is earlier than the
// replicated clock, the period begins at the replicated time.
GracePeriod grace_period(const Counters& counters, TimeMs wall_now, std::uint32_t seconds);

// Extends each of these active allocations and quarantines to the end of the period, if it would
// otherwise expire earlier. This includes those that are already overdue, because a lease can be
// renewed until its expiry is applied. Permanent allocations are left alone. A large state can be
// passed in several calls.
//
// The result is revision `last + 1` with one audit entry. It moves the replicated clock to the
// beginning of the period, so that a point-in-time read for an earlier time shows the old ends. If
// nothing ends earlier, the result has no changes, and `counters` and `last` stay as they are.
Gap grant_grace(const Counters& counters, Revision last, const GracePeriod& period,
                std::vector<Allocation> allocations, std::vector<Quarantine> quarantines);

}  // namespace ipam
