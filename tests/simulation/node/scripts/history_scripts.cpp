// Scripts in which nodes return with an old or an empty disk.
#include <fmt/format.h>

#include "scripted_run.hpp"

namespace simulation {
namespace {

// Holds copies of all disks, and the history that continues from them.
struct RestorePoint {
  explicit RestorePoint(ScriptedRun& run)
      : history(run.world().others.emplace_back(
            OtherHistory{run.world().invariants, run.world().oracle})) {
    for (const raft::NodeId id : run.cluster().running()) {
      const DiskCopy& copy =
          copies.emplace(id.value(), run.cluster().node(id).copy_disk().value()).first->second;
      history.invariants.stopped(id);
      history.invariants.watch(id, &copy.model);
    }
  }

  void roll_back(ScriptedRun& run, std::uint64_t number) const {
    run.stop(number, Stop::killed);
    run.node(number).set_back(copies.at(number), history);
    run.node(number).start();
  }

  OtherHistory& history;
  std::map<std::uint64_t, DiskCopy> copies;
};

void write_until_accepted(ScriptedRun& run, std::uint64_t number) {
  for (int attempts = 0; attempts < 5; ++attempts)
    if (run.accepts_write(number)) return;
  throw Violation(script_is_stuck, fmt::format("node {} accepts no write", number));
}

void expect_no_write_is_accepted(ScriptedRun& run) {
  run.wait(5 * second);
  for (const raft::NodeId id : run.cluster().running())
    if (run.accepts_write(id.value()))
      throw Violation("one_history_answers", fmt::format("node {} accepts a write", id.value()));
}

// Two rolled-back nodes hear from the intact one, and then campaign before it does.
void rolled_back_nodes_campaign_first(ScriptedRun& run) {
  run.bootstrap();
  const RestorePoint point(run);
  run.recover();
  for (const std::uint64_t number : {1, 2, 3}) run.stop(number, Stop::gracefully);
  for (const std::uint64_t number : {2, 3}) run.node(number).set_back(point.copies.at(number));
  for (const std::uint64_t number : {1, 2, 3}) run.node(number).start();
  run.drop(carries<raft::RequestVote>);
  run.wait(2 * second);
  run.drop([](const raft::Message& message) {
    return carries<raft::RequestVote>(message) && message.from == raft::NodeId(1);
  });
  run.wait(10 * second);
  run.recover();
}

// Two rolled-back nodes accept a write before they meet the intact one. They must stop serving,
// even after a restart without it. In the second variant, the intact node has deleted all audit
// entries with which their history could be compared.
void rolled_back_majority(ScriptedRun& run) {
  run.bootstrap();
  const RestorePoint point(run);
  for (int writes = 0; writes < 10; ++writes) run.commit(run.new_write());
  run.wait(3 * second);
  if (run.variant() == 1) {
    run.commit(run.world().oracle.cut_of_audit_log());
    run.wait(second);
    run.restart(1, Stop::gracefully);
  }
  run.isolate(1);
  for (const std::uint64_t number : {2, 3}) point.roll_back(run, number);
  write_until_accepted(run, 2);
  // Raft's messages arrive before the histories have been compared.
  run.drop(carries<raft::HistoryNews>);
  run.world().network.heal();
  run.wait(2 * second);
  run.drop(nullptr);
  expect_no_write_is_accepted(run);
  run.isolate(1);
  for (const std::uint64_t number : {2, 3}) run.restart(number, Stop::killed);
  expect_no_write_is_accepted(run);
}

// Kills the three nodes, and starts bare cores from their disks, of which node 1 campaigns. The
// invariants of whole nodes follow each history separately, so they allow no vote across them.
std::vector<raft::RaftCore> meet_after_crash(ScriptedRun& run) {
  std::vector<raft::RaftCore> cores;
  for (const std::uint64_t number : {1, 2, 3}) {
    raft::CoreOptions options;
    options.id = raft::NodeId(number);
    options.process = run.node(number).core().process();
    options.cold_term_step_max = run.cluster().settings().driver.core.cold_term_step_max;
    const raft::Configuration members = run.node(number).core().configuration();
    run.stop(number, Stop::killed);
    raft::DurableState durable = run.node(number).model().load();
    durable.applied.configuration = members;
    cores.emplace_back(options, std::move(durable));
  }
  for (int round = 0; round < 200; ++round) {
    cores.front().tick();
    for (raft::RaftCore& core : cores) {
      const raft::Ready ready = core.take_ready();
      if (ready.token) core.on_persisted(*ready.token);
      for (const auto* const messages : {&ready.messages, &ready.messages_after_persist})
        for (const raft::Message& message : *messages)
          cores.at(message.to.value() - 1).step(message);
    }
  }
  return cores;
}

// The whole cluster starts cold once, and so does the pair after its rollback. The pair crashes
// just after its election, so only the terms of its entries can show that the histories differ.
void rolled_back_pair_crashes_after_election(ScriptedRun& run) {
  run.bootstrap();
  const RestorePoint point(run);
  for (const std::uint64_t number : {1, 2, 3}) run.stop(number, Stop::killed);
  run.recover();
  for (int writes = 0; writes < 10; ++writes) run.commit(run.new_write());
  run.wait(3 * second);
  run.isolate(1);
  for (const std::uint64_t number : {2, 3}) point.roll_back(run, number);
  write_until_accepted(run, 2);
  const raft::Log& own = run.node(2).core().log();
  const raft::Entry other = own.at(own.last_index());
  const raft::LogPosition lost_end = run.node(1).core().log().last();
  const std::vector<raft::RaftCore> cores = meet_after_crash(run);
  const raft::Log& log = cores.at(1).log();
  if (log.last_index() >= lost_end.index && log.at(lost_end.index).term == lost_end.term &&
      *log.at(other.index).data == *other.data)
    throw Violation("histories_never_mix", "node 2 has entries of both histories");
}

// Grows a cluster to three nodes, and rolls its only initial member back to when it was alone. Both
// sides of the partition then accept a write.
void fork_sole_founder(ScriptedRun& run, const RestorePoint& point) {
  for (int added = 0; added < 2; ++added) {
    SimulatedNode& fresh = *run.cluster().add_node();
    run.cluster().change_members(true, fresh.id());
    fresh.start();
    run.until("a new voter", [&] {
      return run.world().oracle.configuration().is_voter(fresh.id()) && run.cluster().converged();
    });
  }
  run.wait(3 * second);
  run.isolate(1);
  point.roll_back(run, 1);
  write_until_accepted(run, 1);
  write_until_accepted(run, 2);
}

// The node moves its diverged data aside and restarts in isolation. Its settings still name it as
// the only initial member, but it must not bootstrap a cluster.
void sole_founder_sets_data_aside(ScriptedRun& run) {
  run.bootstrap();
  const RestorePoint point(run);
  fork_sole_founder(run, point);
  run.world().others_are_quorum = true;
  run.world().network.heal();
  run.until("node 1 to move its data aside", [&] { return run.node(1).is_of_cluster(); });
  run.isolate(1);
  run.wait(10 * second);
  run.recover();
}

// After their restart, the other nodes cannot show which side was rolled back.
void undecided_fork(ScriptedRun& run) {
  run.bootstrap();
  const RestorePoint point(run);
  fork_sole_founder(run, point);
  for (const std::uint64_t number : {2, 3}) run.restart(number, Stop::gracefully);
  run.world().network.heal();
  expect_no_write_is_accepted(run);
}

// Node 3 stops with at most the first entry in its log. Node 2 helps to commit a write and then
// loses its disk. These two must not elect a leader.
void emptied_founder(ScriptedRun& run) {
  run.elect(1);
  run.until("the first entry",
            [&] { return run.node(3).model().last_index().value() >= run.variant(); });
  run.stop(3, Stop::gracefully);
  run.commit(run.new_write());
  run.isolate(1);
  run.stop(2, Stop::killed);
  run.node(2).wipe();
  for (const std::uint64_t number : {2, 3}) run.node(number).start();
  run.wait(10 * second);
  run.recover();
}

}  // namespace

std::vector<NodeScript> history_scripts() {
  return {{"rolled_back_nodes_campaign_first", rolled_back_nodes_campaign_first},
          {"rolled_back_majority", rolled_back_majority, 2},
          {"rolled_back_pair_crashes_after_election", rolled_back_pair_crashes_after_election, 8},
          {"sole_founder_sets_data_aside", sole_founder_sets_data_aside, 1, 1},
          {"undecided_fork", undecided_fork, 1, 1},
          {"emptied_founder", emptied_founder, 2}};
}

}  // namespace simulation
