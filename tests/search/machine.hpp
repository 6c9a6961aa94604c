// One node of a search: the real RaftCore, the simulator's disk, and the smallest host that
// connects them. It is a value, so the search copies it to try another input.
#pragma once

#include <optional>
#include <vector>

#include "disk.hpp"
#include "raft/core/node.hpp"
#include "tests/search/steps.hpp"

namespace search {

struct PendingWrite {
  simulation::Batch batch;
  std::optional<raft::PersistToken> token;
  std::vector<raft::Message> messages;  // These leave once the batch is durable.
};

// The functions throw simulation::Violation for the properties that concern only one node.
struct Machine {
  static Machine with_empty_disk(raft::NodeId id, std::uint64_t incarnation, bool skips_terms);
  Machine restarted() const;
  Machine wiped() const;

  // `argument` is the id of the peer, the content of a write, or the index that a read must reach.
  void perform(Action action, std::uint64_t argument);
  // Does what the core asks for after an input, and returns the messages that leave the node.
  std::vector<raft::Message> finish_turn(bool has_slow_disk);

  raft::RaftCore core;
  simulation::Disk disk;
  bool skips_terms = false;  // A process that has heard no leader raises its term by 2.
  std::vector<PendingWrite> pending = {};
  std::vector<raft::Message> leaving = {};
  bool has_stopped = false;  // It has learned of its removal.

 private:
  void persist_oldest();
  void send(const raft::Message& message);
};

}  // namespace search
