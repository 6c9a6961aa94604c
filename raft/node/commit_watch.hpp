// Detects a leader that cannot commit. Such a leader still sends heartbeats and confirms reads, so
// the cluster looks healthy although every write times out. Driver owns this object. This code does
// no I/O.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "raft/core/node.hpp"

namespace raft {

class CommitWatch {
 public:
  // A leader counts as stalled once entries have waited `patience_ticks` without any commit. A
  // stalled leader notifies its followers every `interval_ticks`. The followers cannot detect the
  // stall themselves, because they may never have received the waiting entries.
  CommitWatch(std::uint64_t patience_ticks, std::uint64_t interval_ticks)
      : patience_ticks_(patience_ticks), interval_ticks_(interval_ticks) {}

  // Call this on every tick. On a stalled leader, it appends CommitStalled messages for the other
  // members to `messages`.
  void tick(const RaftCore& core, std::vector<Message>& messages) {
    const bool has_advanced = std::exchange(commit_, core.commit()) != core.commit();
    const bool is_waiting = core.is_leader() && core.log().last_index() > commit_;
    waiting_ticks_ = is_waiting && !has_advanced ? waiting_ticks_ + 1 : 0;
    if (has_advanced || !core.leader()) reported_ticks_left_ = 0;
    if (reported_ticks_left_ > 0) --reported_ticks_left_;
    if (waiting_ticks_ < patience_ticks_) return;
    if ((waiting_ticks_ - patience_ticks_) % interval_ticks_ != 0) return;
    for (const auto& [id, member] : core.configuration().members)
      if (id != core.id()) messages.push_back({core.id(), id, core.term(), CommitStalled{}});
  }

  // Called when the leader reports that it is stalled. The report stays valid for three intervals,
  // so that one lost message does not clear it.
  void on_leader_stalled() { reported_ticks_left_ = 3 * interval_ticks_; }

  bool is_stalled() const { return waiting_ticks_ >= patience_ticks_ || reported_ticks_left_ > 0; }
  // Returns true if entries have waited for one interval without any commit. Proposals then stay
  // out of the log, so that its timestamps show the host when nothing could be written.
  bool holds_proposals(const RaftCore& core) const {
    return core.commit() == commit_ && (waiting_ticks_ >= interval_ticks_ || is_stalled());
  }

 private:
  const std::uint64_t patience_ticks_, interval_ticks_;
  Index commit_;
  std::uint64_t waiting_ticks_ = 0;
  std::uint64_t reported_ticks_left_ = 0;
};

}  // namespace raft
