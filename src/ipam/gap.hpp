// The gap that a restore or a forced recovery leaves in the ids and revisions. Clients still hold
// ids, fencing tokens and revisions from the writes that were lost, so none of these may be used
// again. Pure.
//
// The gap is written into state.db while no node runs on it, and other nodes receive it in a
// snapshot. Rejected: a command in the log, which cannot move the revision because the revision is
// the log index.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// This covers a day of 100 writes per second, and ids stay below 2^31 for 200 restores.
inline constexpr std::uint64_t gap_default = 10'000'000;
// Ids stay below 2^53, which JavaScript represents exactly, for 9,000 restores with this gap.
inline constexpr std::uint64_t gap_max = 1'000'000'000'000;

// The actions of the two audit entries that enclose a gap. A revision is in a gap exactly if the
// last audit entry at or before it begins one. The ids of audit entries are not skipped, because
// format 8 of state.db requires them to be consecutive.
inline constexpr std::string_view gap_begin_action = "gap_begin";
inline constexpr std::string_view gap_end_action = "gap_end";

struct Gap {
  Counters counters;            // after the gap
  Revision revision;            // the first one after the gap
  std::vector<Change> changes;  // the two audit entries
};

// Skips `size` ids of every kind, and the `size` revisions after `last`. `cause` completes "because
// …" in the audit log. The replicated clock does not move. REQUIRES: 1 <= size <= gap_max.
Gap make_gap(const Counters& counters, Revision last, std::uint64_t size, std::string_view cause);

}  // namespace ipam
