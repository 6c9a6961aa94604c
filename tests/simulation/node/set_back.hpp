// Simulates a rollback to old disk snapshots. In many runs, after the cluster has recovered, some
// machines are rolled back to disk copies that were all made at the same moment. If these machines
// reach an up-to-date node at once, nothing is lost and every invariant holds. If they first
// continue on their own, the logs diverge (a fork), and each side is checked separately. This
// invariant applies once the two sides are connected again:
//
//   one_history_answers   no node that was rolled back gives clients a current response, even after
//                         these nodes restart among themselves. If the fork is undecided, no other
//                         node does either.
//
// The fork is decided if the other nodes have seen the lost records, or if no client wrote to the
// rolled-back nodes. These nodes then rejoin the others, if the others are a quorum.
#pragma once

#include <map>
#include <vector>

#include "node_workload.hpp"

namespace simulation {

class SetBack {
 public:
  SetBack(NodeWorld& world, NodeCluster& cluster, NodeWorkload& workload, std::uint64_t seed);

  // Makes the disk copies at the planned time. Call this once a second while faults are injected.
  void operate();
  // Rolls machines back. Returns false if this run has no rollback.
  bool begin();
  enum class Outcome : std::uint8_t { under_way, all_come_back, nobody_answers };
  // Advances the scenario. Call this often after begin(). If it returns all_come_back, the cluster
  // must converge.
  Outcome advance();

 private:
  enum class Stage : std::uint8_t { apart, meeting, met, apart_again, together };

  void grow();
  std::vector<raft::NodeId> draw_nodes();
  bool may_go_on(const std::vector<raft::NodeId>& nodes);
  bool has_gone_on() const;
  bool have_all_followed();
  void meet();
  void restart();
  void part();
  void enter(Stage stage, Time lasts);
  void check_answers();

  NodeWorld& world_;
  NodeCluster& cluster_;
  NodeWorkload& workload_;
  base::Random random_;
  // The time at which to make the disk copies, or 0 if they are already made or not planned.
  Time copy_at_ = 0;
  std::map<raft::NodeId, DiskCopy> copies_;
  // The invariants and the oracle for the rolled-back nodes, as of the time of the disk copies.
  OtherHistory* other_ = nullptr;
  std::vector<raft::NodeId> nodes_;  // the nodes that were rolled back
  // True if members are added after the disk copies were made.
  bool grows_ = false;
  raft::NodeId newcomer_;
  bool others_go_on_ = false;
  // True if the other nodes restart, which makes them forget which records they have seen.
  bool others_forget_ = false;
  // True if clients write while the two sides are separated.
  bool has_clients_ = false;
  bool is_undecided_ = false;
  Stage stage_ = Stage::apart;
  Time stage_began_ = 0, stage_ends_ = 0;
};

}  // namespace simulation
