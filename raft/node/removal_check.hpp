// Checks that the remaining voters respond before the leader removes a voter. A node may have
// failed since its last message, so the leader sends a new request and counts only later responses.
// Pure; owned by Driver.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "raft/core/node.hpp"

namespace raft {

class RemovalCheck {
 public:
  explicit RemovalCheck(std::uint64_t patience_ticks) : patience_ticks_(patience_ticks) {}

  void tick() { ++now_ticks_; }
  // nullopt: nothing speaks against it. not_ready: they are being asked; try again soon.
  std::optional<Refusal> check(RaftCore& core, NodeId leaver);
  // Who of them did not answer, where the last check refused for good.
  const std::vector<NodeId>& silent() const { return silent_; }

 private:
  struct Question {
    Term term;
    std::uint64_t round = 0;
    std::uint64_t asked_tick = 0;
    std::uint64_t checked_tick = 0;  // whoever wanted to know has given up where that is long ago
  };

  const std::uint64_t patience_ticks_;
  std::uint64_t now_ticks_ = 0;
  std::map<NodeId, Question> questions_;  // by who is to leave
  std::vector<NodeId> silent_;
};

}  // namespace raft
