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
  // Who was not heard for so long is silent: some of the intervals in which clocks are told.
  static constexpr std::int64_t silent_after_ms = 5000;

  // It arrived by `monotonic_ms`; what this node says itself is heard at once.
  void hear(NodeId from, const MemberClock& clock, std::int64_t monotonic_ms);

  // The wall clock of a member; nullopt: it is silent.
  std::optional<std::int64_t> wall_base(NodeId id, std::int64_t monotonic_ms) const;
  // The same for what it takes replicated time to be; `known`: only where it is certain.
  std::optional<std::int64_t> time_base(NodeId id, std::int64_t monotonic_ms, bool known) const;

 private:
  struct Heard {
    // A message is late by what it took, never early: the greatest of this span and the one before.
    std::int64_t wall_base = 0, wall_base_before = 0, span_end_ms = 0;
    std::int64_t time_base = 0;
    bool is_known = false;
    std::int64_t at_ms = 0;
  };

  std::map<NodeId, Heard> heard_;
};

using ClockBase = std::function<std::optional<std::int64_t>(NodeId)>;
// The latest that a majority of the voters says at least, or the earliest that it says at most; in
// a joint configuration, a majority of each half. nullopt: too many are silent.
std::optional<std::int64_t> agreed_at_least(const Configuration& members, const ClockBase& says);
std::optional<std::int64_t> agreed_at_most(const Configuration& members, const ClockBase& says);

}  // namespace raft
