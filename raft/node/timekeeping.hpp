// Maintains the replicated time on one node. This class exchanges clock readings with the other
// members. On the leader, it keeps the replicated time close to the members' clocks.
// ReplicatedClock holds the time itself. Driver owns this object and supplies the messages and the
// local clock readings. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "raft/core/node.hpp"
#include "raft/node/member_clocks.hpp"
#include "raft/node/replicated_clock.hpp"

namespace raft {

// A correction that moves replicated time to the wall clock.
struct TimeStep {
  std::int64_t by_ms = 0;  // negative if the wall clock is behind
  // True if the difference already existed when this process started.
  bool is_at_start = false;
  // True if the cluster has several members. The step then goes back, and it adds to
  // Host::time_set_back_ms() instead of changing the timestamps of later entries.
  bool keeps_stamps = false;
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

  // ---- inputs ----
  //
  // Received times take effect in the next advance(), because they need a local clock reading.
  void hear(const AppendEntries& append);
  void hear(Term term, const LeaderTime& time);
  void hear(NodeId from, const MemberClock& clock);
  // Reports the time of the host's state, also after it was loaded from disk or from a snapshot.
  void on_state_time(std::int64_t timestamp_ms);
  // See Host::time_set_back_ms. Until this is called, only a sole member steps its time.
  void on_set_back(std::int64_t total_ms);
  void on_applied(Index index, std::int64_t stamp_ms);

  void tick() { ++now_ticks_; }
  // Processes the received times, and appends clock reports for the other members to `messages` if
  // they are due. Driver calls this in each of its turns and on each tick.
  void advance(const ClockReading& now, std::vector<Message>& messages);

  // Returns true if this node may put timestamps on new entries. A new leader must first know the
  // time and apply the commands of earlier terms, because one of those commands may step the time.
  bool can_stamp() const { return is_caught_up_ && clock_.is_known(); }
  std::int64_t stamp(const ClockReading& now) { return clock_.lead(now); }

  // Returns true if this node knows the replicated time, because a leader has sent it or the voters
  // have agreed on it. Until then, this node estimates the time from its own clock.
  bool knows() const { return clock_.is_known(); }
  std::int64_t now_ms(const ClockReading& now) { return clock_.now_ms(now); }
  std::optional<std::int64_t> take_offset_to_save(const ClockReading& now) {
    return clock_.take_offset_to_save(now);
  }
  // Returns a new value for replicated time if that time is too far behind the members' wall
  // clocks. Only the leader gets a result. The host must then propose an entry that advances the
  // time and all running deadlines.
  std::optional<std::int64_t> time_to_advance_to(const ClockReading& now) const;
  // Returns the step that corrects replicated time if it is too far from the wall clock of a sole
  // member, or too far ahead of the clocks of a majority. Only the leader gets a result.
  std::optional<TimeStep> wanted_step(const ClockReading& now);
  // Moves replicated time by `by_ms`. `index` is the log entry that contains this step. Later
  // entries get timestamps in the new time, unless TimeStep::keeps_stamps was set.
  void step(std::int64_t by_ms, Index index);
  // Returns how far a member's wall clock is ahead of replicated time, or nullopt if either of the
  // two is unknown.
  std::optional<std::int64_t> clock_offset_ms(NodeId id, const ClockReading& now) const;

 private:
  void agree(const ClockReading& now);
  std::optional<TimeStep> wanted_step_back(const ClockReading& now) const;
  void slew(const ClockReading& now);
  void broadcast(const ClockReading& now, std::vector<Message>& messages);
  void receive_stamp(std::int64_t stamp_ms);
  bool has_applied_earlier_commands() const;
  bool is_only_member() const { return core_.configuration().members.size() == 1; }

  const RaftCore& core_;
  const std::uint64_t interval_ticks_;
  ReplicatedClock clock_;
  MemberClocks members_;
  std::uint64_t now_ticks_ = 0;

  std::optional<std::int64_t> received_stamp_ms_, received_leader_ms_, state_time_ms_;
  // The highest term of any LeaderTime message. `received_leader_ms_` comes from this term.
  Term received_term_;
  std::vector<std::pair<NodeId, MemberClock>> received_clocks_;

  Index leader_commit_;  // the highest commit index that a leader has sent with entries
  // The log index of the latest time step. Entries up to this index have timestamps in the old
  // time.
  Index step_index_;
  LogPosition step_back_;  // the latest step with TimeStep::keeps_stamps that this node appended
  bool host_sets_back_ = false;
  bool has_compared_wall_clock_ = false;
  // How far replicated time was behind the wall clock when the difference was last within the
  // limit.
  std::int64_t lag_ms_ = 0;

  bool leads_ = false;
  bool is_caught_up_ = false;  // This node leads and has applied all commands of earlier terms.
  std::uint64_t leads_since_tick_ = 0;
  std::uint64_t broadcast_tick_ = 0;  // the tick at which the next clock reports are due
  NodeId sent_leader_;
  bool sent_known_ = false, sent_time_ = false;
};

}  // namespace raft
