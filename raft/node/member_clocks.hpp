// Tracks the clock readings that members report (MemberClock) and the time on which a majority of
// the voters agrees. The current time counts as earlier or later than a given moment only if a
// majority of all voters says so, so one wrong or silent clock has no effect. An average, or a
// majority of only the reachable nodes, was rejected because one of two clocks could then decide.
//
// All times are in milliseconds. A "base" is an offset from this node's monotonic clock, which
// keeps an older reading valid as time passes. Pure; part of Driver.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "raft/core/configuration.hpp"
#include "raft/core/message.hpp"

namespace raft {

class MemberClocks {
 public:
  // A member counts as silent after this time, which spans several clock reports.
  static constexpr std::int64_t silent_after_ms = 5000;

  // Records a clock report that arrived at `monotonic_ms`. This node's own reports have no delay.
  void hear(NodeId from, const MemberClock& clock, std::int64_t monotonic_ms);

  // Returns a member's wall clock as a base (see above), or nullopt if the member is silent.
  std::optional<std::int64_t> wall_base(NodeId id, std::int64_t monotonic_ms) const;
  // Like wall_base(), but for the member's replicated time. If `known` is true, it also returns
  // nullopt if the member only has an estimate of that time.
  std::optional<std::int64_t> time_base(NodeId id, std::int64_t monotonic_ms, bool known) const;

 private:
  struct Heard {
    // A delayed report makes the sender's clock look behind, but never ahead. The best estimate is
    // therefore the greatest base that was reported in the current interval or the previous one.
    std::int64_t wall_base = 0, wall_base_before = 0, span_end_ms = 0;
    std::int64_t time_base = 0;
    bool is_known = false;
    std::int64_t at_ms = 0;
  };

  std::map<NodeId, Heard> heard_;
};

using ClockBase = std::function<std::optional<std::int64_t>(NodeId)>;
// Returns the latest time that a majority of the voters has reached, or the earliest time that a
// majority has not passed. A joint configuration needs a majority of each half. Returns nullopt if
// too many voters are silent.
std::optional<std::int64_t> agreed_at_least(const Configuration& members, const ClockBase& says);
std::optional<std::int64_t> agreed_at_most(const Configuration& members, const ClockBase& says);

}  // namespace raft
