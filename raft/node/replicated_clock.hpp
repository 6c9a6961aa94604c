// The time that a leader stamps commands with, and by which leases end: one line through the whole
// log, whoever leads. Each node keeps it by its own monotonic clock: a leader goes on from where it
// stands, a follower follows what it hears of its leader. So no change of leaders and no wall clock
// that is set ends a lease early or holds it up. (Rejected: stamps of the leader's wall clock. From
// a clock minutes ahead to one behind, time would stand still, and jump the other way round.)
//
// Wall clocks count in two places, and there only what a majority of them says (member_clocks.hpp):
//
// - After all nodes have restarted, none of them knows the time. Each has an estimate, because it
//   stored the difference between replicated time and its wall clock. The first leader adopts the
//   time that a majority confirms before it stamps anything, so downtime counts as elapsed time.
// - After that, replicated time follows the wall clocks. A small difference is slewed. If it is far
//   behind, the host advances it with a log entry that also moves every deadline. If it is far
//   ahead, the host sets its own dates back, and the line continues (Host::time_set_back_ms).
//   (Rejected: stepping the line back. A node that had missed the step could then lead with the
//   old time and end every lease.)
//
// The only member of a cluster follows its own wall clock in both directions, again with a log
// entry (Host::time_step_command). Once a leader has stamped an entry, time jumps in no other way.
//
// Pure; part of Driver. All times in milliseconds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace raft {

// Of one node, read at the same moment.
struct ClockReading {
  std::int64_t wall_ms = 0;       // since 1970; may be wrong, may be set
  std::int64_t monotonic_ms = 0;  // since the machine began; never set, goes on while suspended
};

class ReplicatedClock {
 public:
  // As much as NTP allows itself when it slews a clock: a lease of an hour is 1.8 s off at most.
  static constexpr std::int64_t slew_parts_per_million = 500;
  // Further off than this is not slewed, and worth a warning.
  static constexpr std::int64_t off_ms_max = 1000;
  // The clock of a machine that has been up for so long was set by NTP, where there is any.
  static constexpr std::int64_t clock_is_set_after_ms = 600'000;
  // A leader's time counts for one to two such spans: long enough that one of its messages was
  // fast, short enough to follow it where its clock is slower.
  static constexpr std::int64_t window_ms = 10'000;
  // A leader sends its time twice a second. After a longer gap, its earlier messages do not count.
  static constexpr std::int64_t gap_ms_max = 750;
  // What is saved is less than the truth by up to so much, and never more: a lease may then end
  // late by it after a restart, not early. A move within it is not worth a write.
  static constexpr std::int64_t saved_offset_slack_ms = 50;

  // `saved_offset_ms` is what take_offset_to_save() gave to the process before.
  explicit ReplicatedClock(std::optional<std::int64_t> saved_offset_ms)
      : saved_offset_ms_(saved_offset_ms) {}

  // Called from the beginning of the process on. What was saved is beside the wall clock as it is
  // then: set later, before anybody was heard or led, it would take the time with it. (While the
  // machine is young it may be set to the right time, and is read again.)
  void start(const ClockReading& now);
  // The line is this far ahead of the date (Host::time_set_back_ms).
  void on_set_back(std::int64_t total_ms);
  std::int64_t set_back_ms() const { return set_back_ms_; }
  // The applied state has reached this time.
  void rise_to(std::int64_t stamp_ms) { set_floor(std::max(floor_ms_, stamp_ms)); }
  // The same, but the time can be earlier than before, because an applied entry has stepped it.
  void set_floor(std::int64_t state_ms);
  std::int64_t floor_ms() const { return floor_ms_; }
  // A leader stamped something so and sent it; it arrived by now, and need not be committed.
  void on_stamp(std::int64_t stamp_ms, const ClockReading& now);
  // The leader of this term said that it was so late; that arrived by now.
  void on_leader_time(std::uint64_t term, std::int64_t leader_ms, const ClockReading& now);

  // ---- of a leader ----
  void begin_leading(const ClockReading& now);
  // From a leader, or by agreement. A leader that does not know the time tells it to nobody.
  bool is_known() const { return is_known_; }
  // Adopts monotonic time plus `base_ms`, but no time before the stored one. nullopt means that no
  // majority gave an estimate: time continues from the stored time, or from this node's wall clock
  // if nothing is stored.
  void agree(std::optional<std::int64_t> base_ms, const ClockReading& now);
  // The log entry that was just appended moves the time by this much, in either direction.
  void step(std::int64_t by_ms);
  // The time of day, as monotonic time and this: a majority says at least and at most so much.
  // nullopt: there is none.
  void draw_to(std::optional<std::int64_t> at_least_base_ms,
               std::optional<std::int64_t> at_most_base_ms);
  // The stamp of a leader: never less than one before. REQUIRES: is_known().
  std::int64_t lead(const ClockReading& now);
  // If an applied entry has moved the time ahead, the time runs on from there. Until this is
  // called it stands still, while the followers' time runs.
  void continue_from_floor(const ClockReading& now);
  // How late it is where the line is too far behind; then an entry of the log is to say so.
  std::optional<std::int64_t> time_to_advance_to(const ClockReading& now) const;

  // How far the line is ahead of what a majority says, at least; 0 if that is unknown.
  std::int64_t ahead_ms() const { return base_ms_ - at_most_base_ms_.value_or(base_ms_); }

  // The best guess of a node that may or may not lead.
  std::int64_t now_ms(const ClockReading& now);
  // Where it is known: monotonic time and this.
  std::optional<std::int64_t> known_base_ms() const {
    return is_known_ ? std::optional(base_ms_) : std::nullopt;
  }
  // What the next process is to begin with, where it is worth a write.
  std::optional<std::int64_t> take_offset_to_save(const ClockReading& now);

 private:
  void begin(const ClockReading& now);
  void read_wall_clock(const ClockReading& now);
  void slew(const ClockReading& now);

  // Replicated time is monotonic time plus this, and never less than floor_ms_.
  std::int64_t base_ms_ = 0;
  std::int64_t floor_ms_ = 0;  // committed
  std::int64_t set_back_ms_ = 0;
  bool begun_ = false;
  bool is_known_ = false;
  bool heard_of_ = false;  // base_ms_ is more than a guess of this process
  bool is_of_wall_clock_ = false;  // base_ms_ is what that says, and what was saved
  // A stamp of this line is committed. Until then, the first leaders of a cluster may each have a
  // line of their own, and the next one to be heard of counts.
  bool settled_ = false;
  std::optional<std::int64_t> saved_offset_ms_;

  // What the leader's messages would make of base_ms_, at most: of this span and of the last.
  std::uint64_t term_ = 0;
  std::optional<std::int64_t> heard_, heard_before_;
  std::int64_t window_end_ms_ = 0;  // monotonic
  std::int64_t heard_at_ms_ = 0;    // monotonic: the last of them

  std::optional<std::int64_t> at_least_base_ms_, at_most_base_ms_;  // see draw_to()
  std::int64_t slewed_until_ms_ = 0;  // monotonic
  std::int64_t slew_credit_ = 0;      // millionths of a millisecond
};

}  // namespace raft
