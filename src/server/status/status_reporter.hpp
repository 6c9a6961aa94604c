// Reports the health, status, membership and metrics of this node, for /health, /cluster/status,
// /metrics and the log. It is owned by Instance and runs on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "api/core/action.hpp"
#include "api/watch/watch_hub.hpp"
#include "http/counts.hpp"
#include "raft/node/node.hpp"
#include "server/replica/node_files.hpp"
#include "server/replica/replica.hpp"
#include "server/status/cluster_judge.hpp"
#include "server/status/diagnosis.hpp"
#include "server/status/finding_gauges.hpp"
#include "server/status/fullest_networks.hpp"
#include "server/status/node_metrics.hpp"
#include "server/status/problem_watch.hpp"
#include "server/status/readiness.hpp"

namespace server {

class StatusReporter {
 public:
  StatusReporter(asio::io_context& io, NodeSpec spec, std::chrono::milliseconds tick,
                 Replica& replica, raft::Node& node, api::WatchHub& hub, NodeMetrics& metrics,
                 api::ServiceTable& services)
      : spec_(std::move(spec)),
        tick_(tick),
        replica_(replica),
        node_(node),
        hub_(hub),
        metrics_(metrics),
        services_(services),
        judge_(silence_limit(tick)),
        readiness_(io, node) {}

  // Starts the readiness checks. Call this once the Raft node is running. A cluster node is
  // reported as not ready until then.
  void start();
  void stop() { readiness_.stop(); }

  api::NodeStatus read() const { return status_with(problems()); }
  http::Response metrics_response();
  http::Response perform(const api::UseServices& use);
  Surroundings surroundings() const;
  // Returns a message that explains why this node refuses writes after the Raft logs have diverged.
  // Returns an empty string if the logs have not diverged, or if this node is among the nodes that
  // keep running.
  std::string two_histories() const;
  // Returns true if this node has bootstrapped a cluster alone, although it is a voter of another.
  bool is_second_cluster() const;
  // Returns why this cluster node is not ready, if that has lasted for longer than an election
  // takes. Otherwise, it returns an empty string.
  std::string lasting_outage() const;
  // Checks the node's problems and returns the lines to log. Call this once a second, and after any
  // change that should be logged immediately.
  std::vector<ProblemWatch::Line> look_at_problems();
  // Returns true if raft.db or state.db is waiting for a slow or hung disk.
  bool waits_for_disk() const;
  // Continues counting unknown hosts and conflicts for the metrics, if a scrape has started a
  // count. Call this once a second.
  void resume_counting() { findings_.resume(replica_.state_machine()); }

  // Sends this node's report to the other members. Call this several times a second.
  void send_report();
  void receive_report(raft::NodeId from, base::BytesView bytes);

  // Sets the source of the HTTP server's counters for the metrics.
  void count_connections(std::function<http::Counts()> connections) {
    connections_ = std::move(connections);
  }
  // Stores two inputs for the health warnings. `ignored` describes the configured settings that
  // have no effect. `shared` encodes the settings that must match on all nodes.
  void use_settings(std::vector<std::string> ignored, std::string shared) {
    ignored_settings_ = std::move(ignored);
    shared_settings_ = std::move(shared);
  }
  // Returns the certificate state, which the process updates whenever it loads certificates.
  Certificates& certificates() { return certificates_; }

 private:
  static ClusterJudge::Time silence_limit(std::chrono::milliseconds tick);
  ClusterJudge::Time running_time() const;
  NodeReport own_report(const std::vector<Problem>& problems) const;
  Symptoms symptoms() const;
  Responsiveness responsiveness() const;
  std::vector<Problem> problems() const { return watch_.confirmed(diagnose(symptoms())); }
  api::NodeStatus status_with(const std::vector<Problem>& problems) const;
  void fill_members(api::NodeStatus& status) const;

  const NodeSpec spec_;
  const std::chrono::milliseconds tick_;
  Replica& replica_;
  raft::Node& node_;
  api::WatchHub& hub_;
  NodeMetrics& metrics_;
  api::ServiceTable& services_;
  FullestNetworks fullest_;
  FindingGauges findings_;
  ProblemWatch watch_;
  ClusterJudge judge_;
  Readiness readiness_;  // Only cluster nodes use this readiness check.
  std::vector<std::string> ignored_settings_;
  std::string shared_settings_;
  Certificates certificates_;
  std::function<http::Counts()> connections_ = [] { return http::Counts{}; };
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

}  // namespace server
