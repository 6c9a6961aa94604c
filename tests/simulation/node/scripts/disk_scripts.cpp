// Scripts in which a disk fails, lies or is slow at the worst moment.
#include "scripted_run.hpp"

namespace simulation {
namespace {

// The sync of a vote is lost, but no entry is. Only the side file still knows of the vote.
void lost_vote(ScriptedRun& run) {
  run.bootstrap();
  SimulatedNode& voter = run.node(3);
  voter.suspect = true;
  voter.disk().lie_about({"raft.db", "raft.db-wal"});
  run.drop([&](const raft::Message& message) {
    return message.to == voter.id() && !carries<raft::RequestVote>(message);
  });
  run.node(1).transfer_leader(raft::NodeId(2));
  run.until("the vote", [&] { return voter.model().hard_state().vote == raft::NodeId(2); });
  run.stop(3, Stop::power_cut);
  voter.disk().lie_about({});
  run.recover();
}

// Further variants repeat the calls, because chance decides which unsynced writes survive a cut.
constexpr std::uint64_t calls_of_a_write = 32;

void cut_power_at_call_of_variant(ScriptedRun& run, SimulatedNode& node) {
  node.disk().lose_power_at(1 + run.variant() % calls_of_a_write);
  run.reaches(2 * second, [&] { return !node.running(); });
  node.disk().cancel_power_cut();
  run.recover();
}

void power_cut_in_write(ScriptedRun& run) {
  run.bootstrap();
  run.send_write(1);
  cut_power_at_call_of_variant(run, run.node(1));
}

// A leader stores two entries in one row, and its successor replaces the second. The rest of the
// row is rewritten with the new commit index, so it is valid only together with the new entries.
void power_cut_in_truncation(ScriptedRun& run) {
  run.bootstrap();
  SimulatedNode& deposed = run.node(1);
  const raft::Index replaced = deposed.core().log().last_index() + 2;
  const raft::Term term = deposed.core().term();
  run.drop([&](const raft::Message& message) {
    const auto* const append = std::get_if<raft::AppendEntries>(&message.body);
    return append != nullptr && append->previous.index + append->entries.size() >= replaced;
  });
  run.send_write(1);
  run.send_write(1);
  run.wait(100 * millisecond);
  run.isolate(1);
  run.elect(2);
  run.commit(run.new_write());
  run.world().network.heal();
  run.until("the truncation", [&] { return deposed.core().log().term_at(replaced) != term; });
  cut_power_at_call_of_variant(run, deposed);
}

// A process ends while it truncates its log, and its write-ahead log is then damaged. The side file
// must still reveal that the entries before the cut are gone.
void damage_after_failed_truncation(ScriptedRun& run) {
  run.bootstrap();
  SimulatedNode& deposed = run.node(1);
  run.isolate(1);
  run.send_write(1);
  run.elect(2);
  run.drop(carries<raft::AppendEntries>);
  run.world().network.heal();
  run.wait(2 * second);
  deposed.disk().fail_call(1, "raft.db-wal");
  run.drop(nullptr);
  run.until("the truncation to fail", [&] { return !deposed.running(); });
  // In some variants, the process has made a checkpoint on its way out, and nothing is lost.
  if (SimulatedDisk::Handle wal; deposed.disk().open("raft.db-wal", false, false, wal) == 0)
    wal->cached = wal->durable = "";
  deposed.suspect = true;
  run.recover();
}

void send_entries_singly(NodeSettings& settings) { settings.driver.core.message_bytes_max = 1; }

// The entries of two leaders conflict while both wait behind one slow write.
void conflict_during_write(ScriptedRun& run) {
  run.bootstrap();
  run.isolate(1);
  run.node(1).write_delay_min = 10 * second;
  run.send_write(1);
  run.wait(100 * millisecond);
  run.node(1).write_delay_min = 0;
  run.send_write(1);
  run.elect(2);
  run.recover();
}

// The log grows past its limit while state.db saves nothing, so it must not be compacted yet.
void log_outgrows_stalled_state(ScriptedRun& run) {
  run.bootstrap();
  run.node(3).state_stalled_until = run.world().now + 3 * second;
  for (int writes = 0; writes < 50; ++writes) run.commit(run.new_write());
  run.stop(3, Stop::power_cut);
  run.recover();
}

void keep_few_entries(NodeSettings& settings) { settings.driver.log_entries_kept = 10; }

// After a failed sync, the next process can read an entry that is not on the disk.
void failed_sync(ScriptedRun& run) {
  run.bootstrap();
  run.node(3).disk().fail_sync(1);
  run.commit(run.new_write());
  run.wait(100 * millisecond);
  if (!run.node(3).running()) run.node(3).start();
  run.stop(3, Stop::power_cut);
  run.recover();
}

// One bit changes inside a command, where only the checksum of the row can reveal it.
void flipped_bit(ScriptedRun& run) {
  const std::string marker = "this text is damaged on one disk";
  run.bootstrap();
  run.commit({"client", ipam::CreateVrf{"marked", marker}});
  run.recover();
  run.stop(3, Stop::gracefully);
  SimulatedNode& node = run.node(3);
  SimulatedDisk::Handle file;
  if (node.disk().open("raft.db", false, false, file) != 0 || !file->durable.contains(marker))
    throw Violation(script_is_stuck, "raft.db does not contain the command");
  file->durable[file->durable.find(marker)] ^= 1;
  file->cached = file->durable;
  node.suspect = true;
  node.start();
  if (!node.damaged()) throw Violation("loss_is_noticed", "node 3 starts with a damaged entry");
}

}  // namespace

std::vector<NodeScript> disk_scripts() {
  return {{"lost_vote", lost_vote, 6},
          {"power_cut_in_write", power_cut_in_write, 8 * calls_of_a_write, 1},
          {"power_cut_in_truncation", power_cut_in_truncation, 16, 3, send_entries_singly},
          {"damage_after_failed_truncation", damage_after_failed_truncation, 6},
          {"conflict_during_write", conflict_during_write},
          {"log_outgrows_stalled_state", log_outgrows_stalled_state, 1, 3, keep_few_entries},
          {"failed_sync", failed_sync, 12},
          {"flipped_bit", flipped_bit}};
}

}  // namespace simulation
