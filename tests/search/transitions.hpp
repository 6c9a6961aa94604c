// Numbers the states of single nodes and caches their transitions. A node's state occurs in many
// states of the cluster, but the real code runs only once for each input to it.
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "tests/search/machine.hpp"
#include "tests/search/numbering.hpp"

namespace search {

// A machine, with the facts that are needed after every step in a form that is quick to read.
struct NodeState {
  std::unique_ptr<const Machine> machine;
  std::vector<Number> log;  // Equal entries have equal numbers.
  std::vector<Number> durable_log;
  std::size_t term = 0;
  std::size_t commit = 0;
  bool leads = false;
  bool is_writing = false;
  bool was_wiped = false;
};

struct Transition {
  Number next = 0;
  std::vector<Number> messages;
};

class Transitions {
 public:
  explicit Transitions(const Bounds& bounds)
      : has_slow_disks_(bounds.has_slow_disks), skips_terms_(bounds.skips_terms) {}

  Number initial(raft::NodeId id);
  // `argument` is the number of the message to deliver, or the argument of Machine::perform().
  // Throws simulation::Violation.
  const Transition& from(Number state, Action action, Number argument);

  const NodeState& node(Number number) const { return nodes_[number]; }
  const raft::Message& message(Number number) const { return messages_[number]; }

 private:
  Machine after_input(const Machine& before, Action action, Number argument) const;
  Number add(Machine machine);

  bool has_slow_disks_;
  bool skips_terms_;
  Numbering<NodeState> nodes_;
  Numbering<raft::Message> messages_;
  Numbering<raft::Entry> entries_;
  std::unordered_map<std::uint64_t, Transition> known_;
};

}  // namespace search
