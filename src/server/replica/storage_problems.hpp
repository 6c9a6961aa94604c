// The storage information that Replica supplies for the node's health report.
#pragma once

#include <cstdint>
#include <string>

namespace server {

// Each string describes a problem and what the operator should do. A string is empty if the node
// does not have that problem.
struct StorageProblems {
  std::string state_damage = {};
  std::string log_damage = {};
  std::string missing_log = {};
  // Set if this node cannot store a snapshot that it receives.
  std::string receive_failure = {};
  // Set if this node cannot create a snapshot that another node needs.
  std::string send_failure = {};
};

// The snapshot that this node is receiving from the leader, or installing.
struct IncomingSnapshot {
  std::uint64_t total_bytes = 0;
  // The number of bytes received so far, or 0 if no snapshot is being received.
  std::uint64_t received_bytes = 0;

  bool is_complete() const { return received_bytes > 0 && received_bytes >= total_bytes; }
};

}  // namespace server
