// A cluster as a graph: its states, the steps that are possible in each, and where they lead.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "tests/search/properties.hpp"

namespace search {

struct ClusterState {
  template <class Value>
  using ByLink = std::array<std::array<Value, node_count>, node_count>;  // [receiver][sender]

  std::array<Number, node_count> nodes{};
  ByLink<Number> messages{};  // Lists, oldest first.
  Past past;
  ByLink<bool> is_stalled{};
  Budgets left;
  std::array<std::uint8_t, 3> padding{};  // Every byte of a state is hashed.
};

class Model {
 public:
  explicit Model(const Bounds& bounds) : bounds_(bounds), transitions_(bounds) {}

  // This and take() throw simulation::Violation.
  ClusterState initial();
  std::vector<Step> steps(const ClusterState& state) const;
  // Returns false if the search need not continue from here, because the step has no effect or
  // breaks an assumption. REQUIRES: `step` is one of steps(state).
  bool take(ClusterState& state, Step step);

  std::string describe_node(const ClusterState& state, std::uint8_t node) const;
  // Describes the message that the step is about to deliver or lose, if there is one.
  std::string describe_message(const ClusterState& state, Step step) const;

 private:
  std::vector<Step> pending(const ClusterState& state) const;
  Number argument_of(const ClusterState& state, Step step) const;

  Bounds bounds_;
  Transitions transitions_;
  Properties properties_;
  Lists queues_;
};

}  // namespace search
