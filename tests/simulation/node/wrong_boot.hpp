// The last stage of a run with a standalone server. The machine loses power and boots with a wrong
// clock, which is corrected shortly before the first ten minutes are over. Clients write all the
// time. The oracle checks that no lease ends early, and this stage checks two more invariants:
//
//   dates_follow_clock      replicated time matches the machine's clock, right or wrong
//   no_lease_is_held_late   after the ten minutes, leases end on time again
#pragma once

#include "node_workload.hpp"

namespace simulation {

class WrongBoot {
 public:
  WrongBoot(NodeWorld& world, NodeCluster& cluster, NodeWorkload& workload, std::uint64_t seed)
      : world_(world), node_(cluster.node(raft::NodeId(1))), workload_(workload),
        random_(seed ^ 0x626f6f74) {}

  void begin();
  // Called often after begin(). Returns true when the stage is over.
  bool advance();

 private:
  enum class Stage : std::uint8_t { settling, before, down, wrong, corrected, trusted };

  void enter(Stage stage, Time lasts);
  void check_date();

  NodeWorld& world_;
  SimulatedNode& node_;
  NodeWorkload& workload_;
  base::Random random_;
  Stage stage_ = Stage::settling;
  Time stage_ends_ = 0, guard_ends_ = 0;
  std::int64_t offset_ms_ = 0;  // the offset of the machine's clock
};

}  // namespace simulation
