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
        readiness_(io, node) {}

  // Call this once the Raft node runs. A cluster node is not ready before that.
  void start();
  void stop() { readiness_.stop(); }

  api::NodeStatus read() const { return status_with(problems()); }
  http::Response metrics_response();
  http::Response perform(const api::UseServices& use);
  Surroundings surroundings() const;
  // Explains why this node refuses writes after the logs have diverged. The result is empty on the
  // side of the fork that keeps running.
  std::string two_histories() const;
  // Call this once a second, and after a change that should be logged at once. It returns the lines
  // to log.
  std::vector<ProblemWatch::Line> look_at_problems();
  // Whether a database is waiting for a disk that is slow or hung.
  bool waits_for_disk() const;
  // Call this once a second. It continues a count of observations that a scrape has started.
  void resume_counting() { findings_.resume(replica_.state_machine()); }

  // Sets the source of the HTTP server's counters for the metrics.
  void count_connections(std::function<http::Counts()> connections) {
    connections_ = std::move(connections);
  }
  // Takes the settings that were given but do not apply, and those that must match on all nodes.
  void use_settings(std::vector<std::string> ignored, std::string shared) {
    ignored_settings_ = std::move(ignored);
    shared_settings_ = std::move(shared);
  }
  // Returns the certificate state, which the process updates whenever it loads certificates.
  Certificates& certificates() { return certificates_; }

 private:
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
  Readiness readiness_;  // A standalone server does not use it.
  std::vector<std::string> ignored_settings_;
  std::string shared_settings_;
  Certificates certificates_;
  std::function<http::Counts()> connections_ = [] { return http::Counts{}; };
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

}  // namespace server
