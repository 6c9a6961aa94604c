// The properties that concern several nodes. They have the names of the simulator's invariants.
// (Rejected: calling simulation::Invariants. Its record of a run is too large to be part of each of
// millions of states.)
#pragma once

#include <array>

#include "tests/search/transitions.hpp"

namespace search {

using Nodes = std::array<const NodeState*, node_count>;

// What the properties must remember of the path that led to a state.
struct Past {
  static constexpr std::size_t terms_max = 9;  // This keeps a state small.
  static constexpr std::uint8_t all_nodes = (1 << node_count) - 1;

  Number committed = 0;  // The list of all entries that any node has committed.
  std::array<std::uint8_t, terms_max> leader_of_term{};  // An id, or 0.
  std::array<std::uint8_t, terms_max> commit_of_term{};  // The last index first committed in it.
  // A bit for each node that has had a reason to give up the first leader. All bits are set once
  // that leader may be replaced.
  std::uint16_t disturbed = all_nodes;
};

class Properties {
 public:
  // Checks the nodes after a step and updates `past`. Throws simulation::Violation. Returns false
  // if no copy of the committed log has survived the wipes, because nothing is guaranteed then.
  bool check(const Nodes& nodes, Step step, Past& past);
  std::size_t committed_count(const Past& past) const { return logs_[past.committed].size(); }

 private:
  bool holds(const std::vector<Number>& log, std::size_t count, const Past& past) const;
  void check_commit(const Nodes& nodes, const NodeState& node, Past& past);
  void check_leaders(const Nodes& nodes, Past& past) const;
  bool has_surviving_copy(const Nodes& nodes, const Past& past) const;

  Lists logs_;
};

}  // namespace search
