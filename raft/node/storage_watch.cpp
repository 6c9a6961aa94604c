#include "raft/node/storage_watch.hpp"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// Another member's storage counts as faster only if its delay is shorter by this factor. Identical
// disks can differ by a factor of four, because a write that waits for a checkpoint takes up to
// four syncs and a normal write takes one.
constexpr std::uint64_t better_off_factor = 5;
// A storage delay is reported to other members once it reaches disk_stall_ticks /
// noticeable_divisor. Such a delay is called noticeable.
constexpr std::uint64_t noticeable_divisor = 4;
// These constants scale disk_stall_ticks to give the measurement window, the reporting rate and the
// lifetime of a report. A delay is remembered for one to two windows, because the members write at
// different moments.
constexpr std::uint64_t delay_window_stalls = 3;
constexpr std::uint64_t reports_per_stall = 5;
constexpr std::uint64_t report_life_stalls = 2;
// Longer reported delays are capped at one day, so that no report can cause an overflow.
constexpr std::uint64_t storage_delay_ms_max = 86'400'000;

}  // namespace

void StorageWatch::tick(const HostState& state, std::vector<Message>& messages) {
  ++now_ticks_;
  measure(state);
  report(messages);
  std::erase_if(reports_, [this](const auto& item) {
    return now_ticks_ - item.second.heard_tick > report_life_stalls * limits_.disk_stall_ticks;
  });
}

void StorageWatch::measure(const HostState& state) {
  if (std::max(state.durable, progress_) >= timed_) {
    timed_ = state.applied;
    timed_since_tick_ = now_ticks_;
    timed_during_snapshot_ = state.has_snapshot_to_send;
  }
  current_ = {now_ticks_ - write_began_tick_.value_or(now_ticks_), 0};
  if (limits_.state_stall_ticks > 0)
    current_.state_ticks =
        std::max(now_ticks_ - timed_since_tick_, state.is_behind ? limits_.state_stall_ticks : 0);
  if (now_ticks_ % std::max<std::uint64_t>(1, delay_window_stalls * limits_.disk_stall_ticks) == 0)
    longest_before_ = std::exchange(longest_, {});
  longest_ = {std::max(longest_.write_ticks, current_.write_ticks),
              std::max(longest_.state_ticks, current_.state_ticks)};
}

void StorageWatch::report(std::vector<Message>& messages) {
  const Delay own = recent(core_.id());
  if (now_ticks_ < next_report_tick_ || severity(own) == 0) return;
  next_report_tick_ = now_ticks_ + limits_.disk_stall_ticks / reports_per_stall;
  const StorageDelay delay{own.write_ticks * limits_.tick_ms, own.state_ticks * limits_.tick_ms};
  for (const auto& [id, member] : core_.configuration().members)
    if (id != core_.id()) messages.push_back({core_.id(), id, Term(), delay});
}

void StorageWatch::hear(NodeId from, const StorageDelay& delay) {
  if (!core_.configuration().contains(from)) return;
  const auto ticks = [this](std::uint64_t ms) {
    return std::min(ms, storage_delay_ms_max) / std::max<std::uint64_t>(1, limits_.tick_ms);
  };
  reports_[from] = {{ticks(delay.write_ms), ticks(delay.state_ms)}, now_ticks_};
}

StorageWatch::Delay StorageWatch::recent(NodeId member) const {
  if (member != core_.id()) {
    const auto found = reports_.find(member);
    return found == reports_.end() ? Delay() : found->second.delay;
  }
  const Delay own{std::max(longest_.write_ticks, longest_before_.write_ticks),
                  std::max(longest_.state_ticks, longest_before_.state_ticks)};
  return severity(own) * noticeable_divisor >= limits_.disk_stall_ticks ? own : Delay();
}

std::uint64_t StorageWatch::severity(const Delay& delay) const {
  if (limits_.state_stall_ticks == 0) return delay.write_ticks;
  return std::max(delay.write_ticks,
                  delay.state_ticks * limits_.disk_stall_ticks / limits_.state_stall_ticks);
}

std::optional<HandOverCause> StorageWatch::stall() const {
  if (severity(current_) < limits_.disk_stall_ticks) return std::nullopt;
  return current_.write_ticks >= limits_.disk_stall_ticks ? HandOverCause::disk_stalled
                                                          : HandOverCause::state_stalled;
}

bool StorageWatch::is_stalled(NodeId member) const {
  return severity(recent(member)) >= limits_.disk_stall_ticks;
}

bool StorageWatch::is_better_off(NodeId member) const {
  return better_off_factor * severity(recent(member)) <= severity(current_);
}

}  // namespace raft
