#include "raft/node/replicated_clock.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace raft {
namespace {

constexpr std::int64_t million = 1'000'000;

}  // namespace

void ReplicatedClock::start(const ClockReading& now) {
  if (saved_offset_ms_) begin(now);
  if (is_of_wall_clock_ && now.monotonic_ms < clock_is_set_after_ms) read_wall_clock(now);
}

void ReplicatedClock::begin(const ClockReading& now) {
  if (begun_) return;
  begun_ = true;
  heard_of_ = saved_offset_ms_.has_value();
  settled_ = heard_of_ && floor_ms_ > 0;
  is_of_wall_clock_ = true;
  read_wall_clock(now);
}

void ReplicatedClock::read_wall_clock(const ClockReading& now) {
  base_ms_ = now.wall_ms + saved_offset_ms_.value_or(set_back_ms_) - now.monotonic_ms;
}

void ReplicatedClock::on_set_back(std::int64_t total_ms) {
  if (std::exchange(set_back_ms_, total_ms) != total_ms) draw_to(std::nullopt, std::nullopt);
}

void ReplicatedClock::set_floor(std::int64_t state_ms) {
  floor_ms_ = state_ms;
  settled_ = begun_ && floor_ms_ > 0;
}

void ReplicatedClock::on_stamp(std::int64_t stamp_ms, const ClockReading& now) {
  begin(now);
  const std::int64_t base = stamp_ms - now.monotonic_ms;
  const bool is_later = !settled_ || !heard_of_ || base > base_ms_;
  heard_of_ = true;
  if (!is_later) return;
  base_ms_ = base;
  is_of_wall_clock_ = false;
}

void ReplicatedClock::on_leader_time(std::uint64_t term, std::int64_t leader_ms,
                                     const ClockReading& now) {
  begin(now);
  heard_of_ = is_known_ = true;
  is_of_wall_clock_ = false;
  const bool follows_gap =
      now.monotonic_ms - std::exchange(heard_at_ms_, now.monotonic_ms) > gap_ms_max;
  const std::int64_t base = leader_ms - now.monotonic_ms;
  if (term != term_ || follows_gap) {
    term_ = term;
    heard_.reset();
    window_end_ms_ = now.monotonic_ms;
  }
  if (now.monotonic_ms >= window_end_ms_) {
    heard_before_ = heard_;
    heard_.reset();
    window_end_ms_ = now.monotonic_ms + window_ms;
  }
  // A message is late by what it took, never early: the greatest is the best.
  heard_ = std::max(heard_.value_or(base), base);
  base_ms_ = std::max(*heard_, heard_before_.value_or(*heard_));
}

void ReplicatedClock::begin_leading(const ClockReading& now) {
  begin(now);
  draw_to(std::nullopt, std::nullopt);
  slewed_until_ms_ = now.monotonic_ms;
}

void ReplicatedClock::agree(std::optional<std::int64_t> base_ms, const ClockReading& now) {
  begin(now);
  const std::int64_t stored_base_ms = floor_ms_ - now.monotonic_ms;
  if (base_ms || floor_ms_ > 0)
    base_ms_ = std::max(base_ms.value_or(stored_base_ms), stored_base_ms);
  heard_of_ = is_known_ = true;
  is_of_wall_clock_ = false;
  slewed_until_ms_ = now.monotonic_ms;
}

void ReplicatedClock::step(std::int64_t by_ms) {
  base_ms_ += by_ms;
  floor_ms_ += std::min<std::int64_t>(by_ms, 0);
  draw_to(std::nullopt, std::nullopt);
}

void ReplicatedClock::draw_to(std::optional<std::int64_t> at_least_base_ms,
                              std::optional<std::int64_t> at_most_base_ms) {
  at_least_base_ms_ = at_least_base_ms;
  at_most_base_ms_ = at_most_base_ms;
  if (at_least_base_ms_) *at_least_base_ms_ += set_back_ms_;
  if (at_most_base_ms_) *at_most_base_ms_ += set_back_ms_;
}

std::int64_t ReplicatedClock::lead(const ClockReading& now) {
  ASSERT(is_known_);
  continue_from_floor(now);
  slew(now);
  return now_ms(now);
}

void ReplicatedClock::continue_from_floor(const ClockReading& now) {
  base_ms_ = std::max(base_ms_, floor_ms_ - now.monotonic_ms);
}

void ReplicatedClock::slew(const ClockReading& now) {
  std::int64_t off_ms = 0;  // what has to be added
  if (at_least_base_ms_ && *at_least_base_ms_ > base_ms_) off_ms = *at_least_base_ms_ - base_ms_;
  if (at_most_base_ms_ && *at_most_base_ms_ < base_ms_) off_ms = *at_most_base_ms_ - base_ms_;
  const std::int64_t elapsed_ms = now.monotonic_ms - slewed_until_ms_;
  slewed_until_ms_ = now.monotonic_ms;
  slew_credit_ += elapsed_ms * slew_parts_per_million;
  const std::int64_t most_ms = slew_credit_ / million;
  slew_credit_ %= million;
  base_ms_ += std::clamp(off_ms, -most_ms, most_ms);
}

std::optional<std::int64_t> ReplicatedClock::time_to_advance_to(const ClockReading& now) const {
  if (!is_known_ || !at_least_base_ms_ || *at_least_base_ms_ - base_ms_ <= off_ms_max)
    return std::nullopt;
  return now.monotonic_ms + *at_least_base_ms_ - set_back_ms_;
}

std::int64_t ReplicatedClock::now_ms(const ClockReading& now) {
  begin(now);
  return std::max(floor_ms_, now.monotonic_ms + base_ms_);
}

std::optional<std::int64_t> ReplicatedClock::take_offset_to_save(const ClockReading& now) {
  if (!heard_of_) return std::nullopt;
  const std::int64_t offset = now_ms(now) - now.wall_ms;
  constexpr std::int64_t slack = saved_offset_slack_ms;
  if (saved_offset_ms_ && *saved_offset_ms_ <= offset && offset - *saved_offset_ms_ <= slack)
    return std::nullopt;
  return saved_offset_ms_ = offset - slack / 2;
}

}  // namespace raft
