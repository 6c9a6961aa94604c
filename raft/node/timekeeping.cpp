#include "raft/node/timekeeping.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/coverage.hpp"
#include "raft/node/envelope.hpp"

namespace raft {
namespace {

// The number of reporting intervals that a new leader waits for missing clock reports from voters.
// It waits only if it does not know the replicated time.
constexpr std::uint64_t patience_intervals = 2;
// The number of intervals that the leader waits if fewer than a majority of the voters have
// reported.
constexpr std::uint64_t majority_patience_intervals = 6;

}  // namespace

void Timekeeping::receive_stamp(std::int64_t stamp_ms) {
  received_stamp_ms_ = std::max(received_stamp_ms_.value_or(stamp_ms), stamp_ms);
}

// Takes the current time from the timestamp of the last command in the message. Entries before the
// leader's commit index are ignored: their timestamps may be wrong by now, because a later entry
// may have stepped the time back.
void Timekeeping::hear(const AppendEntries& append) {
  leader_commit_ = std::max(leader_commit_, append.commit);
  for (auto entry = append.entries.rbegin(); entry != append.entries.rend(); ++entry) {
    if (entry->kind != EntryKind::command) continue;
    const auto envelope = open_envelope(*entry->data);
    if (envelope && entry->index >= leader_commit_) receive_stamp(envelope->timestamp_ms);
    return;
  }
}

void Timekeeping::hear(Term term, const LeaderTime& time) {
  // Ignore messages from the leaders of earlier terms. A term above the core's term is accepted,
  // because this may be the first message from a new leader.
  if (term < std::max(core_.term(), received_term_)) return;
  if (std::exchange(received_term_, term) != term) received_leader_ms_.reset();
  received_leader_ms_ = std::max(received_leader_ms_.value_or(time.time_ms), time.time_ms);
}

void Timekeeping::hear(NodeId from, const MemberClock& clock) {
  received_clocks_.emplace_back(from, clock);
}

void Timekeeping::on_applied(Index index, std::int64_t stamp_ms) {
  if (index > step_index_) clock_.rise_to(stamp_ms);
}

void Timekeeping::on_state_time(std::int64_t timestamp_ms) {
  if (core_.applied() < step_index_) return;
  if (timestamp_ms > 0 && timestamp_ms != clock_.floor_ms()) clock_.set_floor(timestamp_ms);
  // Treat an increase of the state's time like a timestamp from the leader. Such an increase comes
  // from a snapshot or from an entry that advanced the time. The first value is not used, because
  // it is loaded from disk at startup and may be arbitrarily old.
  const bool has_risen = state_time_ms_ && timestamp_ms > *state_time_ms_;
  if (has_risen && !leads_ && received_term_ && core_.applied() >= leader_commit_)
    receive_stamp(timestamp_ms);
  state_time_ms_ = timestamp_ms;
}

void Timekeeping::on_set_back(std::int64_t total_ms) {
  host_sets_back_ = true;
  clock_.on_set_back(total_ms);
}

void Timekeeping::advance(const ClockReading& now, std::vector<Message>& messages) {
  clock_.start(now);
  if (received_stamp_ms_) clock_.on_stamp(*std::exchange(received_stamp_ms_, std::nullopt), now);
  if (received_leader_ms_)
    clock_.on_leader_time(received_term_.value(), *std::exchange(received_leader_ms_, std::nullopt),
                          now);
  for (const auto& [from, clock] : received_clocks_) members_.hear(from, clock, now.monotonic_ms);
  received_clocks_.clear();
  if (core_.is_leader() && !std::exchange(leads_, true)) {
    clock_.begin_leading(now);
    leads_since_tick_ = now_ticks_;
  }
  leads_ = core_.is_leader();
  is_caught_up_ = leads_ && has_applied_earlier_commands();
  if (is_caught_up_ && !clock_.is_known()) agree(now);
  if (can_stamp()) clock_.continue_from_floor(now);
  // Send a clock report immediately if the leader has changed, or if is_known() or can_stamp() has
  // changed. A new leader may be waiting for the report.
  const bool is_news = core_.leader() != sent_leader_ || clock_.is_known() != sent_known_ ||
                       can_stamp() != sent_time_;
  if (now_ticks_ < broadcast_tick_ && !is_news) return;
  broadcast_tick_ = now_ticks_ + interval_ticks_;
  broadcast(now, messages);
  if (can_stamp()) slew(now);
}

bool Timekeeping::has_applied_earlier_commands() const {
  const Log& log = core_.log();
  for (Index index = core_.applied() + 1; index <= log.last_index(); ++index) {
    const Entry& entry = log.at(index);
    if (entry.term == core_.term()) break;
    if (entry.kind == EntryKind::command) return false;
  }
  return true;
}

// Establishes the replicated time on a new leader that does not know it. The leader adopts the time
// from any member that knows it. A member knows the time if it has heard from a leader since the
// member started. If no member knows the time, the whole cluster was down, and the leader derives
// the time from the voters' estimates.
void Timekeeping::agree(const ClockReading& now) {
  const Configuration& members = core_.configuration();
  const auto says = [&](bool known) {
    return [&, known](NodeId id) { return members_.time_base(id, now.monotonic_ms, known); };
  };
  members_.hear(core_.id(), {now.wall_ms, clock_.now_ms(now)}, now.monotonic_ms);
  for (const auto& [id, member] : members.members)
    if (const auto known = says(true)(id)) {
      COVER(time_taken_from_follower);
      return clock_.agree(known, now);
    }
  const bool all_spoke = std::ranges::all_of(members.members, [&](const auto& member) {
    return member.second.learner() || says(false)(member.first);
  });
  const auto agreed = agreed_at_least(members, says(false));
  const std::uint64_t intervals = agreed ? patience_intervals : majority_patience_intervals;
  if (!all_spoke && now_ticks_ < leads_since_tick_ + intervals * interval_ticks_) return;
  COVER_IF(time_agreed_by_all, all_spoke && !is_only_member());
  COVER_IF(time_agreed_by_majority, !all_spoke && agreed);
  clock_.agree(agreed, now);
}

void Timekeeping::slew(const ClockReading& now) {
  const std::int64_t own_base_ms = now.wall_ms - now.monotonic_ms;
  if (is_only_member()) return clock_.draw_to(own_base_ms, own_base_ms);
  const auto says = [&](NodeId id) { return members_.wall_base(id, now.monotonic_ms); };
  clock_.draw_to(agreed_at_least(core_.configuration(), says),
                 agreed_at_most(core_.configuration(), says));
}

void Timekeeping::broadcast(const ClockReading& now, std::vector<Message>& messages) {
  sent_leader_ = core_.leader();
  sent_known_ = clock_.is_known();
  sent_time_ = can_stamp();
  const MemberClock own{now.wall_ms, clock_.now_ms(now), clock_.is_known()};
  members_.hear(core_.id(), own, now.monotonic_ms);
  for (const auto& [id, member] : core_.configuration().members) {
    if (id == core_.id()) continue;
    messages.push_back({core_.id(), id, core_.term(), own});
    if (can_stamp())
      messages.push_back({core_.id(), id, core_.term(), LeaderTime{clock_.lead(now)}});
  }
}

std::optional<std::int64_t> Timekeeping::time_to_advance_to(const ClockReading& now) const {
  return core_.is_leader() && can_stamp() ? clock_.time_to_advance_to(now) : std::nullopt;
}

std::optional<TimeStep> Timekeeping::wanted_step(const ClockReading& now) {
  if (!can_stamp()) return std::nullopt;
  const bool is_at_start = !std::exchange(has_compared_wall_clock_, true);
  if (step_back_.term == core_.term() && step_back_.index > core_.applied()) return std::nullopt;
  if (!is_only_member()) return wanted_step_back(now);
  const std::int64_t by_ms = now.wall_ms + clock_.set_back_ms() - clock_.lead(now);
  if (std::abs(by_ms) <= ReplicatedClock::off_ms_max) {
    lag_ms_ = by_ms;
    return std::nullopt;
  }
  // Step to a time that is at least `lag_ms_` behind the wall clock. The remaining difference is
  // corrected gradually. The step does not move every deadline, so stepping all the way would make
  // the unmoved deadlines expire `lag_ms_` too early.
  return TimeStep{by_ms - std::max(lag_ms_, ReplicatedClock::saved_offset_slack_ms), is_at_start};
}

// A delayed report makes its sender's clock look slow. A majority must therefore also find by
// itself that the time is ahead.
std::optional<TimeStep> Timekeeping::wanted_step_back(const ClockReading& now) const {
  if (!host_sets_back_ || clock_.ahead_ms() <= ReplicatedClock::off_ms_max) return std::nullopt;
  const auto confirmed_ms = agreed_at_least(
      core_.configuration(), [&](NodeId id) { return members_.ahead_ms(id, now.monotonic_ms); });
  const std::int64_t ahead_ms =
      std::min(clock_.ahead_ms(), confirmed_ms.value_or(0) - clock_.set_back_ms());
  if (ahead_ms <= ReplicatedClock::off_ms_max) return std::nullopt;
  return TimeStep{.by_ms = -ahead_ms, .keeps_stamps = true};
}

void Timekeeping::step(std::int64_t by_ms, Index index) {
  if (!is_only_member()) {
    step_back_ = {index, core_.term()};
    return;
  }
  COVER_IF(time_stepped_forward, by_ms > 0);
  COVER_IF(time_stepped_back, by_ms < 0);
  clock_.step(by_ms);
  step_index_ = index;
}

std::optional<std::int64_t> Timekeeping::clock_offset_ms(NodeId id,
                                                         const ClockReading& now) const {
  const auto wall = members_.wall_base(id, now.monotonic_ms);
  const auto line = clock_.known_base_ms();
  if (!wall || !line) return std::nullopt;
  return *wall + clock_.set_back_ms() - *line;
}

}  // namespace raft
