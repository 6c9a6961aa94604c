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
#include "server/status/finding_gauges.hpp"
#include "server/status/fullest_networks.hpp"
#include "server/status/node_metrics.hpp"
#include "server/status/peer_watch.hpp"
#include "server/status/readiness.hpp"

namespace server {

class StatusReporter {
 public:
  StatusReporter(asio::io_context& io, NodeSpec spec, std::chrono::milliseconds tick,
                 Replica& replica, raft::Node& node, api::WatchHub& hub, NodeMetrics& metrics)
      : spec_(std::move(spec)),
        tick_(tick),
        replica_(replica),
        node_(node),
        hub_(hub),
        metrics_(metrics),
        readiness_(io, node) {}

  // Call this once the Raft node runs. A cluster node is not ready before that.
  void start();
  void stop() { readiness_.stop(); }

  api::NodeStatus read() const;
  http::Response metrics_response();
  Surroundings surroundings() const;
  // Explains why writes are refused after logs have diverged. Empty on the side that continues.
  std::string two_histories() const;
  // Call this once a second. It returns the lines to log about peer connections and readiness.
  std::vector<std::string> look_at_peers();
  // Call this once a second. It continues a count of observations that a scrape has started.
  void resume_counting() { findings_.resume(replica_.state_machine()); }

  // Sets the source of the HTTP server's counters for the metrics.
  void count_connections(std::function<http::Counts()> connections) {
    connections_ = std::move(connections);
  }
  // Adds a warning that is reported for as long as this process runs.
  void warn_always(std::string warning) { standing_warnings_.push_back(std::move(warning)); }

 private:
  std::string not_ready_reason() const;
  std::vector<std::string> warnings() const;
  void fill_members(api::NodeStatus& status) const;

  const NodeSpec spec_;
  const std::chrono::milliseconds tick_;
  Replica& replica_;
  raft::Node& node_;
  api::WatchHub& hub_;
  NodeMetrics& metrics_;
  FullestNetworks fullest_;
  FindingGauges findings_;
  PeerWatch peer_watch_;
  Readiness readiness_;  // A standalone server does not use it.
  std::vector<std::string> standing_warnings_;
  std::function<http::Counts()> connections_ = [] { return http::Counts{}; };
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

}  // namespace server
