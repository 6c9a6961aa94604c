// Scripts that disturb the transfer or installation of a snapshot.
#include "scripted_run.hpp"

namespace simulation {
namespace {

SimulatedNode& make_node_need_snapshot(ScriptedRun& run) {
  run.bootstrap();
  run.isolate(3);
  run.commit(run.new_write());
  run.compact_log();
  run.world().network.heal();
  return run.node(3);
}

// The leader applies entries between copying its state and learning that the copy is sound.
void writes_during_snapshot_check(ScriptedRun& run) {
  make_node_need_snapshot(run);
  run.node(1).callback_delay = 300 * millisecond;
  for (int writes = 0; writes < 30; ++writes) {
    run.commit(run.new_write());
    run.wait(100 * millisecond);
  }
  run.node(1).callback_delay = 0;
  run.recover();
}

void duplicated_chunks(ScriptedRun& run) {
  make_node_need_snapshot(run);
  run.world().network.quality = {.duplicate_permille = 1000, .delay_max = 40 * millisecond};
  run.recover();
}

// The request to install a snapshot reaches a process that has not received the chunks.
void restart_before_install(ScriptedRun& run) {
  make_node_need_snapshot(run);
  bool is_complete = false;
  run.drop([&](const raft::Message& message) {
    return is_complete = carries<raft::InstallSnapshot>(message);
  });
  run.until("the last chunk", [&] { return is_complete; });
  run.node(3).stop(Stop::killed);
  run.recover();
}

// The power fails before state.db is replaced, or between that and the write of raft.db.
void power_cut_in_install(ScriptedRun& run) {
  SimulatedNode& receiver = make_node_need_snapshot(run);
  receiver.next_install_takes = second;
  run.until("the installation", [&] { return receiver.is_installing(); });
  run.wait(500 * millisecond);
  if (run.variant() == 1)
    run.until("the new state.db", [&] { return run.world().statistics.snapshots > 0; });
  run.stop(3, Stop::power_cut);
  run.recover();
}

// A deposed leader installs a snapshot that ends before its own log does, and then restarts.
void snapshot_replaces_longer_log(ScriptedRun& run) {
  run.bootstrap();
  run.isolate(1);
  for (int writes = 0; writes < 30; ++writes) run.send_write(1);
  run.elect(2);
  run.commit(run.new_write());
  run.compact_log();
  run.recover();
  run.wait(second);
  run.restart(1, Stop::gracefully);
}

void snapshot_faults(ScriptedRun& run) {
  run.bootstrap();
  run.run_snapshot_faults();
  run.expect("liveness", "the leader to know that all nodes have its log",
             [&] { return run.cluster().converged() && run.cluster().leader_knows_all_logs(); });
}

void give_up_snapshots_soon(NodeSettings& settings) {
  settings.driver.snapshot_give_up_ticks = 100;
}

}  // namespace

std::vector<NodeScript> snapshot_scripts() {
  return {{"writes_during_snapshot_check", writes_during_snapshot_check},
          {"duplicated_chunks", duplicated_chunks, 3},
          {"restart_before_install", restart_before_install},
          {"power_cut_in_install", power_cut_in_install, 2},
          {"snapshot_replaces_longer_log", snapshot_replaces_longer_log},
          {"snapshot_faults", snapshot_faults, 3, 3, give_up_snapshots_soon}};
}

}  // namespace simulation
