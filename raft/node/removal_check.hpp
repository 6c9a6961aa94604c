// Checks that the remaining voters respond before the leader removes a voter. A node may have
// failed since its last message, so the leader sends a new request and counts only later responses.
// Driver owns this object. This code does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <vector>

#include "raft/core/node.hpp"

namespace raft {

class RemovalCheck {
 public:
  explicit RemovalCheck(std::uint64_t patience_ticks) : patience_ticks_(patience_ticks) {}

  void tick() { ++now_ticks_; }
  // Succeeds if the node can be removed. The error is not_ready while the responses are pending.
  std::expected<void, Refusal> check(RaftCore& core, NodeId leaver);
  // Returns the voters that did not respond, if the last check refused the removal.
  const std::vector<NodeId>& silent() const { return silent_; }

 private:
  struct Question {
    Term term;
    std::uint64_t round = 0;
    std::uint64_t asked_tick = 0;
    // The tick of the latest check() for this removal. If more than `patience_ticks_` have passed
    // since then, the next check() treats the removal as a new request.
    std::uint64_t checked_tick = 0;
  };

  const std::uint64_t patience_ticks_;
  std::uint64_t now_ticks_ = 0;
  std::map<NodeId, Question> questions_;  // The key is the node that is to be removed.
  std::vector<NodeId> silent_;
};

}  // namespace raft
