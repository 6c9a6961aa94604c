// The cluster that a script controls. A script reads from top to bottom, because the functions that
// wait run the simulator's events until their condition holds. Nodes are named by their numbers.
#pragma once

#include <functional>
#include <string>

#include "scripts.hpp"
#include "tests/simulation/node/node_simulation.hpp"
#include "tests/simulation/violation.hpp"

namespace simulation {

inline constexpr std::int64_t hour_ms = 3'600'000;

template <class Body>
bool carries(const raft::Message& message) {
  return std::holds_alternative<Body>(message.body);
}

class ScriptedRun : private NodeSimulation {
 public:
  using Condition = std::function<bool()>;

  ScriptedRun(const NodeScript& script, const SimulationOptions& options,
              const NodeSettings& settings)
      : NodeSimulation(options, settings, script.founders), script_(script) {}
  Outcome play();

  // Variants are numbered from 0.
  std::uint64_t variant() const { return (options_.seed - 1) % script_.variants; }
  NodeWorld& world() { return world_; }
  NodeCluster& cluster() { return cluster_; }
  SimulatedNode& node(std::uint64_t number) { return cluster_.node(raft::NodeId(number)); }

  // ---- waiting ----
  void wait(Time duration);
  // Tests the condition after every event, and returns false if the time runs out.
  bool reaches(Time limit, const Condition& condition);
  // Violates `invariant` unless the condition holds within a minute.
  void expect(const char* invariant, const char* wanted, const Condition& condition);
  void until(const char* wanted, const Condition& condition) {
    expect(script_is_stuck, wanted, condition);
  }
  // Reconnects all nodes, starts those that are down, and expects them to converge.
  void recover();

  // ---- the network ----
  // The network loses the messages that match. This replaces the previous filter.
  void drop(std::function<bool(const raft::Message&)> filter) { drops_ = std::move(filter); }
  void isolate(std::uint64_t number);
  // Drops the vote requests of all other nodes until this one leads.
  void elect(std::uint64_t number);

  // ---- nodes and clients ----
  // Bootstraps the cluster with node 1 as its leader, and commits a write on all nodes.
  void bootstrap();
  // Stops a node, whose peers see its connections close.
  void stop(std::uint64_t number, Stop how);
  void restart(std::uint64_t number, Stop how);
  // Returns a command that succeeds and adds an audit entry.
  ipam::Command new_write();
  // Sends a write to a node without waiting for the result.
  void send_write(std::uint64_t number);
  // Sends a write to a node, and returns whether it is acknowledged before it times out.
  bool accepts_write(std::uint64_t number);
  // Sends the command to each leader until it is committed, or violates `majority_commits`.
  void commit(const ipam::Command& command);
  // Compacts the leader's log, so that a node that is away needs a snapshot.
  void compact_log();

  // ---- parts of a random run ----
  void run_opening_drill();
  void run_closing_drills();
  void run_snapshot_faults();

 private:
  const NodeScript script_;
  std::uint64_t writes_ = 0;
  std::uint64_t events_ = 0;
};

}  // namespace simulation
