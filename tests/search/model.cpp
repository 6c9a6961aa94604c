#include "tests/search/model.hpp"

#include <fmt/format.h>

#include "base/assert.hpp"
#include "trace.hpp"

namespace search {

ClusterState Model::initial() {
  ClusterState state;
  for (std::uint8_t node = 0; node < node_count; ++node)
    state.nodes[node] = transitions_.initial(raft::NodeId(node + 1));
  if (!bounds_.bootstraps) {
    state.left[Action::timeout] = 1;
    take(state, {Action::timeout, 0, 0});
    while (!pending(state).empty()) take(state, pending(state).front());
    ASSERT(transitions_.node(state.nodes[0]).leads);
    state.past.disturbed = 0;
  }
  state.left = bounds_.budgets;
  return state;
}

// Returns the deliveries and disk writes that can happen next.
std::vector<Step> Model::pending(const ClusterState& state) const {
  constexpr std::size_t usual_steps_max = 32;
  std::vector<Step> found;
  found.reserve(usual_steps_max);
  for (std::uint8_t node = 0; node < node_count; ++node)
    for (std::uint8_t peer = 0; peer < node_count; ++peer) {
      if (state.is_stalled[node][peer]) continue;
      if (state.messages[node][peer] != 0) found.push_back({Action::deliver, node, peer});
      if (peer == node && transitions_.node(state.nodes[node]).is_writing)
        found.push_back({Action::persist, node, node});
    }
  return found;
}

std::vector<Step> Model::steps(const ClusterState& state) const {
  std::vector<Step> found = pending(state);
  const auto offer = [&](Action action, std::uint8_t node, std::uint8_t peer) {
    if (state.left[action] > 0) found.push_back({action, node, peer});
  };
  if (bounds_.limits_delays() && !found.empty()) {
    const Step next = found.front();
    found.resize(1);
    offer(Action::delay, next.node, next.peer);
    if (next.action == Action::deliver) offer(Action::lose, next.node, next.peer);
    return found;
  }
  for (std::uint8_t node = 0; node < node_count; ++node) {
    for (const Action action : {Action::timeout, Action::disconnect, Action::heartbeat,
                                Action::write, Action::read, Action::restart, Action::wipe})
      offer(action, node, node);
    for (std::uint8_t peer = 0; peer < node_count; ++peer) {
      if (peer != node) offer(Action::forward, node, peer);
      offer(Action::transfer, node, peer);
      offer(Action::remove, node, peer);
      if (state.is_stalled[node][peer])
        offer(Action::delay, node, peer);
      else if (state.messages[node][peer] != 0)
        offer(Action::lose, node, peer);
    }
  }
  return found;
}

Number Model::argument_of(const ClusterState& state, Step step) const {
  switch (step.action) {
    case Action::lose:
    case Action::deliver: return queues_[state.messages[step.node][step.peer]].front();
    case Action::write: return state.left[Action::write];
    case Action::read: return properties_.committed_count(state.past);
    default: return step.peer + 1;
  }
}

bool Model::take(ClusterState& state, Step step) {
  const auto [action, node, peer] = step;
  const Number argument = argument_of(state, step);
  if (action < Action::deliver) --state.left[action];

  const auto incoming_before = state.messages[node];
  if (action == Action::delay) state.is_stalled[node][peer] = !state.is_stalled[node][peer];
  if (action == Action::deliver || action == Action::lose)
    state.messages[node][peer] = queues_.without_first(state.messages[node][peer]);
  if (action == Action::restart || action == Action::wipe) state.messages[node] = {};
  if (action == Action::delay || action == Action::lose) return true;

  const Transition& transition = transitions_.from(state.nodes[node], action, argument);
  if (transition.next == state.nodes[node] && transition.messages.empty() &&
      state.messages[node] == incoming_before)
    return false;
  state.nodes[node] = transition.next;
  for (const Number message : transition.messages) {
    Number& queue = state.messages[transitions_.message(message).to.value() - 1][node];
    queue = queues_.with_last(queue, message);
  }

  Nodes nodes{};
  for (std::uint8_t at = 0; at < node_count; ++at) nodes[at] = &transitions_.node(state.nodes[at]);
  return properties_.check(nodes, step, state.past);
}

std::string Model::describe_node(const ClusterState& state, std::uint8_t node) const {
  constexpr std::array roles = {"follower", "pre-candidate", "candidate", "leader"};
  const NodeState& now = transitions_.node(state.nodes[node]);
  return fmt::format("{} term={} log={} durable={} commit={}",
                     roles[static_cast<std::size_t>(now.machine->core.role())], now.term,
                     now.log.size(), now.durable_log.size(), now.commit);
}

std::string Model::describe_message(const ClusterState& state, Step step) const {
  if (step.action != Action::deliver && step.action != Action::lose) return {};
  std::string line;
  simulation::Trace trace(1);
  trace.tell_to(&line);
  trace.message(0, simulation::TraceKind::sent, transitions_.message(argument_of(state, step)));
  line.pop_back();
  return line;
}

}  // namespace search
