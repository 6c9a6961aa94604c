// The faults of whole nodes: those of the network as in level 1, and those of disks and clocks.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common_faults.hpp"
#include "node_cluster.hpp"
#include "snapshot_faults.hpp"

namespace simulation {

enum class NodeFaultKind : std::uint8_t {
  power_cut,
  power_cut_of_many,
  power_cut_at_call,  // in the middle of a write
  kill,               // the page cache stays
  restart,            // in order
  pause,
  isolate,
  split,
  one_way,
  bridge,  // two halves that only one node reaches
  stranded_leader,  // the leader and at most one more, whose disks are slow: what it appends there
                    // is overwritten later, some of it before it is written
  bad_network,
  disconnect,
  slow_disk,
  clock_rate,
  wall_clock,   // of one machine: days off, hours, minutes
  wall_clocks,  // of all machines, by the same
  add_member,
  remove_member,
  transfer,
  sync_fails,  // once
  call_fails,  // once, any call of the disk
  disk_full,
  disk_lies,  // syncs of raft.db do nothing, until a power cut
  bit_rot,    // in raft.db or its log; the process dies soon after
  left_behind,  // a node is away until the others have cut their logs; its snapshot meets trouble
  foreign_member,  // a server with data of its own is added
  clone,           // a node is there twice from now on
  snapshot_script,  // one of snapshot_faults.hpp
  stalled_state,    // the thread of state.db does nothing
  slow_disks,       // of all machines
};
inline constexpr std::size_t node_fault_kinds = 31;
const char* name_of(NodeFaultKind kind);

using NodeFault = PlannedFault<NodeFaultKind>;

std::vector<NodeFault> plan_node_faults(std::uint64_t seed, Time until);

class NodeFaultInjector {
 public:
  NodeFaultInjector(NodeWorld& world, NodeCluster& cluster, std::vector<NodeFault> plan);

  // Before the first start: one may be wrong.
  void set_clocks();
  // Those named in `skipped` do not happen, nor do those whose time has passed.
  void start(const std::vector<bool>& skipped);
  void begin(std::size_t number);
  void end(std::size_t number);
  // Everything is well from now on; all nodes that were not removed run.
  void end_all();
  // After that, once there is a leader: a new member, whose snapshot meets an error of a disk. What
  // a node does not get over then keeps the cluster from converging.
  void end_amid_snapshot();
  // Sets the clock of this node wrong, unless another one is or just was. Returns the node whose
  // clock is wrong, or 0.
  raft::NodeId ensure_wrong_clock(SimulatedNode& node);
  // All clocks are set by the same amount.
  void set_all_clocks(std::int64_t by_ms);
  void set_all_write_delays(Time delay);
  SnapshotFaults& snapshot_faults() { return snapshot_faults_; }

 private:
  void stop(SimulatedNode& node, Stop how, Time down);
  void partition(NodeFaultKind kind, base::Random& random);
  void change_members(NodeFaultKind kind, base::Random& random);
  void strand_leader(base::Random& random);
  void leave_behind(SimulatedNode& node, Time away, base::Random& random);
  void spoil(SimulatedNode& node, const NodeFault& fault, base::Random& random);
  bool may_damage(raft::NodeId id);
  void spoil_clock(SimulatedNode& node, base::Random& random);
  void set_clock_right(SimulatedNode& node, base::Random& random);

  NodeWorld& world_;
  NodeCluster& cluster_;
  SnapshotFaults snapshot_faults_{world_, cluster_};
  std::vector<NodeFault> plan_;
  LinkQuality usual_quality_;
  raft::NodeId damaged_;  // the last one whose disk lied or rotted
  std::vector<std::pair<std::size_t, raft::NodeId>> victims_;  // of faults that have not ended
  raft::NodeId wrong_clock_;  // of one machine at a time
  // Whose was wrong before, and until when the others go by what it said then.
  std::pair<raft::NodeId, Time> righted_;
  bool over_ = false;
};

}  // namespace simulation
