// One simulated run of whole nodes under the faults of a seed, like simulation.hpp for the core:
// every invariant after every step, and once the faults are over, the check that the cluster
// lives.
#pragma once

#include <set>

#include "drills.hpp"
#include "node_faults.hpp"
#include "node_workload.hpp"
#include "set_back.hpp"
#include "wrong_boot.hpp"
#include "simulation.hpp"

namespace simulation {

class NodeSimulation {
 public:
  explicit NodeSimulation(const SimulationOptions& options);
  Outcome run();

 protected:
  // ScriptedRun chooses the cluster and dispatches the events itself.
  NodeSimulation(const SimulationOptions& options, const NodeSettings& settings, std::size_t size);

  enum class Stage : std::uint8_t {
    faults, electing, converging, snapshot_scripts, catching_up, serving, settling, set_back,
    coming_back, wrong_boot, drills, done
  };

  void dispatch(const Event& event);
  void dispatch(SimulatedNode& node, const Event& event);
  void deliver(const Event& event);
  void deliver_bytes(const Event& event);
  void begin_quiet();
  void begin_closing_drills();
  void check_liveness();
  void enter(Stage stage, Time allowed);
  void allow_time_for_snapshots();

  const SimulationOptions options_;
  NodeWorld world_;
  NodeCluster cluster_;
  NodeWorkload workload_;
  NodeFaultInjector faults_;
  SetBack set_back_;
  WrongBoot wrong_boot_;
  Drills drills_{world_, cluster_, faults_};
  Stage stage_ = Stage::faults;
  Time stage_deadline_ = 0;
  Time converging_since_ = 0;
  std::set<raft::NodeId> snapshot_receivers_;  // Those that have needed one since then.
  std::function<bool(const raft::Message&)> drops_;  // A script loses the messages that match.
};

// Returns the timeouts and limits of a server with default settings.
NodeSettings production_settings();

// The last tenth of the duration is without faults. SimulationOptions::mutant is not used.
Outcome simulate_nodes(const SimulationOptions& options);
std::vector<std::size_t> minimise_node_faults(const SimulationOptions& options,
                                              const std::string& invariant, std::size_t runs_max);
std::string describe_node_faults(std::uint64_t seed, Time duration,
                                 const std::vector<std::size_t>& numbers);

}  // namespace simulation
