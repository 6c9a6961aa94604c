// After many runs have recovered, some machines are rolled back to disk copies from one moment. If
// they reach an up-to-date node at once, nothing is lost and every invariant holds. If they first
// continue on their own, there are two histories, each with its own invariants. These invariants
// apply once the two sides have met:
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

  // Call this once a second while faults are injected. It makes the disk copies at the planned
  // time.
  void operate();
  // Rolls machines back. Returns false if this run has no rollback.
  bool begin();
  enum class Outcome : std::uint8_t { under_way, all_come_back, nobody_answers };
  // Call this often after begin(). With all_come_back, the cluster must converge.
  Outcome advance();

 private:
  enum class Stage : std::uint8_t { apart, meeting, met, apart_again, together };

  void grow();
  std::vector<raft::NodeId> draw_nodes();
  bool may_go_on(const std::vector<raft::NodeId>& nodes);
  bool has_gone_on() const;
  void meet();
  void restart();
  void part();
  void enter(Stage stage, Time lasts);
  void check_answers();

  NodeWorld& world_;
  NodeCluster& cluster_;
  NodeWorkload& workload_;
  base::Random random_;
  Time copy_at_ = 0;  // when to make the copies; 0 if they are already made or not planned
  std::map<raft::NodeId, DiskCopy> copies_;
  OtherHistory* other_ = nullptr;    // the history at the time of the copies
  std::vector<raft::NodeId> nodes_;  // the nodes that were rolled back
  bool grows_ = false;               // members are added after the copies were made
  raft::NodeId newcomer_;
  bool others_go_on_ = false;
  // The other nodes restart, and so forget which records they have seen.
  bool others_forget_ = false;
  bool has_clients_ = false;    // clients write while the two sides are apart
  bool is_undecided_ = false;
  Stage stage_ = Stage::apart;
  Time stage_began_ = 0, stage_ends_ = 0;
};

}  // namespace simulation
