#include "scripted_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "tests/simulation/run.hpp"

namespace simulation {

using raft::NodeId;

Outcome ScriptedRun::play() {
  Outcome outcome = outcome_of(world_, [this] {
    for (std::uint64_t number = 1; number <= cluster_.size(); ++number) node(number).start();
    script_.play(*this);
  });
  outcome.events = events_;
  return outcome;
}

// ---- waiting ----

bool ScriptedRun::reaches(Time limit, const Condition& condition) {
  const Time deadline = world_.now + limit;
  while (!condition()) {
    if (world_.events.empty() || world_.events.next_at() > deadline) {
      world_.now = deadline;
      return false;
    }
    ++events_;
    if (const auto event = next_event(world_, [this](NodeId id) { return &cluster_.node(id); }))
      dispatch(*event);
  }
  return true;
}

void ScriptedRun::wait(Time duration) {
  reaches(duration, [] { return false; });
}

void ScriptedRun::expect(const char* invariant, const char* wanted, const Condition& condition) {
  if (!reaches(60 * second, condition))
    throw Violation(invariant, fmt::format("waited in vain for {}{}", wanted, cluster_.describe()));
}

void ScriptedRun::recover() {
  drop(nullptr);
  world_.network.heal();
  for (std::uint64_t number = 1; number <= cluster_.size(); ++number)
    if (!node(number).running()) node(number).start();
  commit(new_write());
  expect("liveness", "all nodes to converge", [this] { return cluster_.converged(); });
}

// ---- the network ----

void ScriptedRun::isolate(std::uint64_t number) {
  for (std::uint64_t other = 1; other <= cluster_.size(); ++other)
    world_.network.cut_both(NodeId(number), NodeId(other));
}

void ScriptedRun::elect(std::uint64_t number) {
  drop([number](const raft::Message& message) {
    return carries<raft::RequestVote>(message) && message.from != NodeId(number);
  });
  until("the chosen node to lead", [&] { return node(number).core().is_leader(); });
  drop(nullptr);
}

// ---- nodes and clients ----

void ScriptedRun::bootstrap() {
  elect(1);
  wait(second);
  recover();
  wait(2 * second);
}

void ScriptedRun::stop(std::uint64_t number, Stop how) {
  node(number).stop(how);
  for (const NodeId other : cluster_.running())
    cluster_.node(other).on_disconnected(NodeId(number));
}

void ScriptedRun::restart(std::uint64_t number, Stop how) {
  stop(number, how);
  node(number).start();
}

ipam::Command ScriptedRun::new_write() {
  return {"client", ipam::CreateVrf{fmt::format("vrf{}", ++writes_), ""}};
}

void ScriptedRun::send_write(std::uint64_t number) {
  node(number).write(new_write(), [](const server::WriteResult&) {});
}

bool ScriptedRun::accepts_write(std::uint64_t number) {
  const auto is_decided = std::make_shared<std::optional<bool>>();
  node(number).write(new_write(), [is_decided](const server::WriteResult& result) {
    *is_decided = std::holds_alternative<server::Decided>(result);
  });
  until("the result of a write", [&] { return is_decided->has_value(); });
  return **is_decided;
}

// On slow disks and links, a client may time out before its write commits, so the oracle is asked.
void ScriptedRun::commit(const ipam::Command& command) {
  std::vector<raft::ProposalId> attempts;
  const auto sent_in = std::make_shared<raft::Term>();
  const auto retry_if_refused = [sent_in](const server::WriteResult& result) {
    const auto* const failure = std::get_if<server::WriteFailure>(&result);
    if (failure != nullptr && *failure != server::WriteFailure::unknown) *sent_in = raft::Term();
  };
  expect("majority_commits", "a write to commit", [&] {
    for (const raft::ProposalId& id : attempts)
      if (world_.oracle.is_committed(id)) return true;
    SimulatedNode* const leader = cluster_.leader();
    if (leader == nullptr || leader->core().term() == *sent_in) return false;
    *sent_in = leader->core().term();
    if (const auto id = leader->write(command, retry_if_refused)) attempts.push_back(*id);
    return false;
  });
}

void ScriptedRun::compact_log() {
  const raft::Index committed = world_.oracle.last();
  Time next_attempt = 0;
  until("the leader to compact its log", [&] {
    SimulatedNode* const leader = cluster_.leader();
    if (leader == nullptr || world_.now < next_attempt) return false;
    next_attempt = world_.now + 500 * millisecond;
    leader->cut_log();
    return leader->core().log().compacted().index >= committed;
  });
}

// ---- parts of a random run ----
// These parts have their own time limits.

void ScriptedRun::run_opening_drill() {
  drills_.begin_opening([this] { stage_ = Stage::done; });
  while (stage_ != Stage::done) wait(second);
}

void ScriptedRun::run_closing_drills() {
  begin_closing_drills();
  while (stage_ != Stage::done) wait(second);
}

void ScriptedRun::run_snapshot_faults() {
  faults_.snapshot_faults().begin_series();
  while (faults_.snapshot_faults().active()) wait(second);
}

}  // namespace simulation
