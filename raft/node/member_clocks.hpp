// Tracks the clock readings that members report (MemberClock), and computes the time on which a
// majority of the voters agrees. One wrong or silent clock therefore has no effect. The majority is
// counted among all voters. With an average, or with a majority of only the reachable nodes, a
// single wrong clock could determine the time.
//
// All times are in milliseconds. A "base" is a member's time minus this node's monotonic clock, so
// a base stays valid as time passes. Driver owns this object. This code does no I/O.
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
  // A member counts as silent if it has sent no clock report for this long. Several reports are
  // normally sent in this time.
  static constexpr std::int64_t silent_after_ms = 5000;

  // Records a clock report that arrived at `monotonic_ms`. This node's own reports have no delay.
  void hear(NodeId from, const MemberClock& clock, std::int64_t monotonic_ms);

  // Returns a member's wall clock as a base (see above), or nullopt if the member is silent.
  std::optional<std::int64_t> wall_base(NodeId id, std::int64_t monotonic_ms) const;
  // Returns a member's replicated time as a base, or nullopt if the member is silent. If `known` is
  // true, the result is also nullopt if the member has only an estimate of the replicated time.
  std::optional<std::int64_t> time_base(NodeId id, std::int64_t monotonic_ms, bool known) const;
  // Returns how far a member's replicated time is ahead of its wall clock, or nullopt if the member
  // is silent or does not know the time. No delay of a message can make this value too high.
  std::optional<std::int64_t> ahead_ms(NodeId id, std::int64_t monotonic_ms) const;

 private:
  struct Heard {
    // The greatest wall clock base reported in the current interval, the same for the previous
    // interval, and the end of the current interval. The greatest base is the best estimate,
    // because a network delay can only make the sender's clock look slow.
    std::int64_t wall_base = 0, wall_base_before = 0, span_end_ms = 0;
    std::int64_t time_base = 0, ahead_ms = 0;
    bool is_known = false;
    std::int64_t at_ms = 0;
  };

  std::map<NodeId, Heard> heard_;
};

using ClockBase = std::function<std::optional<std::int64_t>(NodeId)>;
// agreed_at_least() returns the latest time that a majority of the voters has reached.
// agreed_at_most() returns the earliest time that a majority has not passed. A joint configuration
// needs a majority of the old voters and of the new voters. Both functions return nullopt if too
// many voters are silent.
std::optional<std::int64_t> agreed_at_least(const Configuration& members, const ClockBase& says);
std::optional<std::int64_t> agreed_at_most(const Configuration& members, const ClockBase& says);

}  // namespace raft
