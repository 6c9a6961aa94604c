#include "tests/search/properties.hpp"

#include <algorithm>
#include <bit>

#include "base/assert.hpp"
#include "violation.hpp"

namespace search {
namespace {

// Whatever happens to one follower, the leader and the other follower are a quorum.
void check_leader_stays(const Nodes& nodes, Step step, Past& past) {
  switch (step.action) {
    case Action::timeout:
    case Action::disconnect:
    case Action::restart:
    case Action::wipe:
    case Action::transfer:
    case Action::remove: past.disturbed |= 1 << step.node; break;
    default: break;
  }
  const bool is_leader_disturbed = (past.disturbed & 1) != 0;
  if (is_leader_disturbed || std::popcount(past.disturbed) > 1)
    past.disturbed = Past::all_nodes;
  else if (!nodes[0]->leads)
    throw simulation::Violation("leader_stays", "one follower has deposed the leader");
}

}  // namespace

bool Properties::check(const Nodes& nodes, Step step, Past& past) {
  const NodeState& node = *nodes[step.node];
  ASSERT_MSG(node.term < Past::terms_max, "the bounds allow too many elections");
  const Number committed_before = past.committed;
  check_commit(nodes, node, past);
  // A leader can commit with acknowledgements from disks that have been wiped since.
  const bool may_lack_copy = step.action == Action::wipe || past.committed != committed_before;
  if (may_lack_copy && !has_surviving_copy(nodes, past)) return false;
  check_leaders(nodes, past);
  check_leader_stays(nodes, step, past);
  return true;
}

// Whether `log` begins with the first `count` committed entries.
bool Properties::holds(const std::vector<Number>& log, std::size_t count, const Past& past) const {
  return log.size() >= count &&
         std::equal(log.begin(), log.begin() + count, logs_[past.committed].begin());
}

void Properties::check_commit(const Nodes& nodes, const NodeState& node, Past& past) {
  const std::size_t known = committed_count(past);
  if (node.commit > node.log.size() || !holds(node.log, std::min(known, node.commit), past))
    throw simulation::Violation("state_machine_safety", "a committed entry is missing or differs");
  if (node.commit <= known) return;
  for (std::size_t at = known; at < node.commit; ++at)
    past.committed = logs_.with_last(past.committed, node.log[at]);
  past.commit_of_term[node.term] = node.commit;

  const auto has_stored = [&](raft::NodeId id) {
    const NodeState& voter = *nodes[id.value() - 1];
    return voter.was_wiped || holds(voter.durable_log, node.commit, past);
  };
  // The leader may have appended another configuration before or after this commit.
  for (std::size_t index = node.commit; index <= node.log.size(); ++index)
    if (has_quorum(node.machine->core.configuration_at(raft::Index(index)), has_stored)) return;
  throw simulation::Violation("committed_is_durable_on_quorum",
                              "an entry is committed before a quorum has it on disk");
}

void Properties::check_leaders(const Nodes& nodes, Past& past) const {
  for (std::uint8_t id = 1; id <= node_count; ++id) {
    const NodeState& node = *nodes[id - 1];
    if (!node.leads) continue;
    const std::uint8_t earlier = std::exchange(past.leader_of_term[node.term], id);
    if (earlier != 0 && earlier != id)
      throw simulation::Violation("election_safety", "a term has two leaders");
    const auto first = past.commit_of_term.begin();
    if (!holds(node.log, *std::max_element(first, first + node.term + 1), past))
      throw simulation::Violation("leader_completeness", "a leader lacks a committed entry");
  }
}

// Before the first commit, the cluster survives as long as one of its original disks does.
bool Properties::has_surviving_copy(const Nodes& nodes, const Past& past) const {
  const std::size_t count = committed_count(past);
  return std::ranges::any_of(nodes, [&](const NodeState* node) {
    return count == 0 ? !node->was_wiped : holds(node->durable_log, count, past);
  });
}

}  // namespace search
