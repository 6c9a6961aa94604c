// Remembers when this node received its recent log entries, so that the driver can spare them
// (DriverOptions::log_bytes_age_ticks). Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "raft/core/types.hpp"

namespace raft {

class EntryAges {
 public:
  // The entries that the node loaded count as received at tick 0.
  explicit EntryAges(std::uint64_t age_ticks) : age_ticks_(age_ticks) { on_appended(Index(1), 0); }

  // The log has new entries from `first` on, which may replace older ones.
  void on_appended(Index first, std::uint64_t now_ticks) {
    if (age_ticks_ == 0) return;
    while (!young_.empty() && young_.back().first >= first) young_.pop_back();
    if (young_.empty() || young_.back().tick != now_ticks) young_.push_back({first, now_ticks});
  }
  void tick(std::uint64_t now_ticks) {
    while (!young_.empty() && now_ticks - young_.front().tick >= age_ticks_) young_.pop_front();
  }
  // Returns the first entry that has not reached the age, if there is one.
  std::optional<Index> first_young() const {
    return young_.empty() ? std::nullopt : std::optional(young_.front().first);
  }

 private:
  struct Arrival {
    Index first;
    std::uint64_t tick = 0;
  };

  std::uint64_t age_ticks_;
  std::deque<Arrival> young_;  // There is at most one for each tick of the age.
};

}  // namespace raft
