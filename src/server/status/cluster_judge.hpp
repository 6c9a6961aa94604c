// Decides the state of each member, and how many more nodes can fail. A follower repeats the
// leader's view while that is fresh, and otherwise applies the same rules to what it sees itself.
// StatusReporter owns the judge and uses it on the io thread. This code does no I/O.
//
// The leader pushes its view. Requesting it was rejected, because the status would then be slow
// exactly when the leader hangs.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "api/core/cluster_view.hpp"
#include "api/core/node_status.hpp"
#include "raft/core/configuration.hpp"
#include "server/status/conditions.hpp"
#include "server/status/node_report.hpp"

namespace server {

// Returns a report that contains the state and the problems of a node.
NodeReport report_of_problems(const std::vector<Problem>& problems);

// What a node knows without the reports of the others.
struct OwnEvidence {
  api::NodeStatus status = {};
  NodeReport report = {};
  raft::Configuration configuration = {};
  bool is_commit_stalled = false;
};

class ClusterJudge {
 public:
  using Time = std::chrono::milliseconds;  // The time since the node started.

  // After `silent_after` without a message, a member is silent and its report is outdated.
  explicit ClusterJudge(Time silent_after) : silent_after_(silent_after) {}

  void receive(std::uint64_t from, NodeReport report, Time now);
  // Forgets the reports of nodes that have been removed.
  void keep_only(const raft::Configuration& configuration);
  // Forgets the report of a node's earlier process. `run` identifies the process.
  void note_process(std::uint64_t id, std::uint64_t run);
  // Returns the nodes whose reports have stopped.
  std::vector<std::uint64_t> silent_peers(Time now) const;
  api::ClusterView view(const OwnEvidence& own, Time now) const;

 private:
  struct Received {
    NodeReport report;
    Time at{};
    std::optional<std::uint64_t> run;
  };

  // Returns the node's last report, or null if it is missing or outdated.
  const NodeReport* fresh_report(std::uint64_t id, const OwnEvidence& own, Time now) const;
  api::ClusterView own_view(const OwnEvidence& own, Time now) const;
  api::MemberView measure(const api::MemberStatus& member, const OwnEvidence& own, Time now) const;
  api::MemberView judge(const api::MemberStatus& member, const OwnEvidence& own, Time now) const;

  Time silent_after_;
  std::map<std::uint64_t, Received> received_;
};

}  // namespace server
