// Maintains the replicated time on one node. It exchanges clock readings with the other members,
// and on the leader it keeps the time in agreement with them. ReplicatedClock holds the time
// itself. Pure; part of Driver, which supplies the messages and the readings of this node's clocks.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "raft/core/node.hpp"
#include "raft/node/member_clocks.hpp"
#include "raft/node/replicated_clock.hpp"

namespace raft {

// The difference between the wall clock of a cluster's only member and replicated time.
struct TimeStep {
  std::int64_t by_ms = 0;  // negative if the wall clock is behind
  // True if the difference already existed when this process started.
  bool is_at_start = false;
};

class Timekeeping {
 public:
  // The core must outlive this object. `saved_offset_ms` is DurableState::clock_offset_ms.
  Timekeeping(const RaftCore& core, std::optional<std::int64_t> saved_offset_ms,
              std::uint64_t interval_ticks)
      : core_(core), interval_ticks_(interval_ticks), clock_(saved_offset_ms) {
    if (saved_offset_ms && *saved_offset_ms >= -ReplicatedClock::off_ms_max)
      lag_ms_ = -*saved_offset_ms;
  }

  // ---- inputs; received times take effect in the next advance(), which has a clock reading ----
  void hear(const AppendEntries& append);
  void hear(Term term, const LeaderTime& time);
  void hear(NodeId from, const MemberClock& clock);
  void on_state_time(std::int64_t timestamp_ms);  // see Driver
  void on_applied(Index index, std::int64_t stamp_ms);

  void tick() { ++now_ticks_; }
  // Processes the received times, and appends clock reports for the other members to `messages` if
  // they are due. Driver calls this in each of its turns and on each tick.
  void advance(const ClockReading& now, std::vector<Message>& messages);

  // Returns true if this node may put timestamps on new entries. A new leader must first know the
  // time and apply the commands of earlier terms, because one of those commands may step the time.
  bool can_stamp() const { return is_caught_up_ && clock_.is_known(); }
  std::int64_t stamp(const ClockReading& now) { return clock_.lead(now); }

  // Returns true once a leader has sent the time or the voters have agreed on it. Until then, this
  // node only estimates it from its own clock.
  bool knows() const { return clock_.is_known(); }
  std::int64_t now_ms(const ClockReading& now) { return clock_.now_ms(now); }
  std::optional<std::int64_t> take_offset_to_save(const ClockReading& now) {
    return clock_.take_offset_to_save(now);
  }
  // Returns the time to advance to if this node is the leader and replicated time is too far behind
  // the members' wall clocks. The host must then propose an entry that advances the time and all
  // running deadlines.
  std::optional<std::int64_t> time_to_advance_to(const ClockReading& now) const;
  // If this node is the cluster's only member and replicated time is too far from its wall clock,
  // returns the step that corrects the difference.
  std::optional<TimeStep> wanted_step(const ClockReading& now);
  // Moves the time by `by_ms`, as the log entry at `index` orders. Later entries get timestamps in
  // the new time.
  void step(std::int64_t by_ms, Index index);
  // Returns how far a member's wall clock is ahead of replicated time, or nullopt if either of the
  // two is unknown.
  std::optional<std::int64_t> clock_offset_ms(NodeId id, const ClockReading& now) const;

 private:
  void agree(const ClockReading& now);
  void draw(const ClockReading& now);
  void tell(const ClockReading& now, std::vector<Message>& messages);
  void hear(std::int64_t stamp_ms);
  bool has_applied_earlier_commands() const;
  bool is_only_member() const { return core_.configuration().members.size() == 1; }

  const RaftCore& core_;
  const std::uint64_t interval_ticks_;
  ReplicatedClock clock_;
  MemberClocks members_;
  std::uint64_t now_ticks_ = 0;

  std::optional<std::int64_t> heard_stamp_ms_, heard_leader_ms_, state_time_ms_;
  Term heard_term_;  // the highest term seen, to which heard_leader_ms_ belongs
  bool leader_is_slow_ = false;
  std::vector<std::pair<NodeId, MemberClock>> heard_clocks_;

  Index leader_commit_;  // the highest commit index that a leader has sent with entries
  Index step_index_;     // entries up to here carry stamps from before the latest step
  bool has_compared_wall_clock_ = false;
  std::int64_t lag_ms_ = 0;  // how far the time was behind the wall clock when they last agreed

  bool leads_ = false;
  bool is_caught_up_ = false;  // This node leads and has applied all commands of earlier terms.
  std::uint64_t leads_since_tick_ = 0;
  std::uint64_t tell_tick_ = 0;  // the tick at which the next clock reports are due
  NodeId told_leader_;
  bool told_known_ = false, told_time_ = false;
};

}  // namespace raft
