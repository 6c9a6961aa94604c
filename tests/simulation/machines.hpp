// Queries over all machines of a cluster, for both simulators. A machine's index is its id - 1.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "raft/core/node.hpp"

namespace simulation {

template <class Machine>
using Machines = std::vector<std::unique_ptr<Machine>>;

template <class Machine>
Machine* leader_among(const Machines<Machine>& machines, auto counts) {
  Machine* best = nullptr;
  for (const auto& one : machines)
    if (one->running() && counts(*one) && one->core().is_leader() &&
        (best == nullptr || one->core().term() > best->core().term()))
      best = one.get();
  return best;
}

template <class Machine>
std::vector<raft::NodeId> running_among(const Machines<Machine>& machines) {
  std::vector<raft::NodeId> ids;
  for (const auto& one : machines)
    if (one->running()) ids.push_back(one->id());
  return ids;
}

// Returns whether the leader has committed its entire log and all members have applied it.
// has_applied(machine, position) must return true if `position` is the machine's last applied
// entry.
template <class Machine>
bool have_converged(const Machines<Machine>& machines, Machine* leader, auto has_applied) {
  if (leader == nullptr) return false;
  const raft::RaftCore& core = leader->core();
  if (core.configuration().joint || core.commit() < core.log().last_index()) return false;
  for (const auto& [id, member] : core.configuration().members) {
    Machine& other = *machines[id.value() - 1];
    if (member.promote || !other.running()) return false;
    if (other.core().term() != core.term() || other.core().leader() != core.id()) return false;
    if (!has_applied(other, core.log().last())) return false;
  }
  return true;
}

template <class Machine>
bool have_removed_stopped(const Machines<Machine>& machines, Machine* leader) {
  if (leader == nullptr) return false;
  const raft::Configuration& members = leader->core().configuration();
  return std::none_of(machines.begin(), machines.end(), [&](const auto& one) {
    if (!one->running() || members.contains(one->id())) return false;
    // Skip a node whose latest configuration is not committed. The node may still be added to the
    // cluster, or that log entry may be truncated.
    if (one->core().configuration_index() > one->core().commit()) return false;
    // If the node knows none of the current members, it cannot learn of its removal.
    const raft::Configuration& known = one->core().configuration();
    return known.contains(one->id()) && std::ranges::any_of(known.members, [&](const auto& member) {
             return !member.second.learner() && members.contains(member.first);
           });
  });
}

// Returns a readable description of the Raft core's state. The function is defined in cluster.cpp.
std::string describe_core(const raft::RaftCore& core, raft::Index applied);

}  // namespace simulation
