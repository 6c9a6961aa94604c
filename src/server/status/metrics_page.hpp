// The page that GET /metrics answers with: what the node has counted, and what it is now. On the io
// thread; reads /proc/self and the sizes of two files, none of which waits for a disk.
#pragma once

#include <cstdint>
#include <optional>
#include <filesystem>
#include <string>
#include <vector>

#include "api/core/action.hpp"
#include "api/discovery/census.hpp"
#include "http/counts.hpp"
#include "ipam/state_machine.hpp"
#include "raft/node/snapshot_transfer.hpp"
#include "raft/transport/refusal.hpp"
#include "server/status/diagnosis.hpp"
#include "server/status/fullest_networks.hpp"
#include "server/status/node_metrics.hpp"

namespace server {

// What is so at this moment.
struct NodeReadings {
  api::NodeStatus status;
  std::vector<Problem> problems;  // Those that `status` reports.
  Certificates certificates;
  const ipam::StateMachine* plan = nullptr;
  http::Counts http;
  std::size_t watchers = 0;
  std::uint64_t log_lines_dropped = 0;
  std::size_t proposals_pending = 0;
  std::size_t state_changes_queued = 0;
  std::uint64_t keys_evicted = 0;
  std::optional<raft::SnapshotProgress> snapshot;
  const raft::RefusalCounts* refusals = nullptr;  // at the raft port; none in standalone mode
  std::filesystem::path data_dir;
  std::size_t other_histories = 0;  // raft::Node::forks()
  std::optional<api::FindingCounts> findings;  // absent until the first count is complete
  const api::ServiceTable* services = nullptr;
  ipam::TimeMs services_time = 0;  // This time decides which services are silent.
};

std::string metrics_page(const NodeMetrics& metrics, const NodeReadings& readings,
                         FullestNetworks& fullest);

}  // namespace server
