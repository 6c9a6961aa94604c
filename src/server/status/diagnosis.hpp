// Decides which conditions apply to a node, from what StatusReporter observes. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <string>
#include <vector>

#include "net/lifetime.hpp"
#include "server/replica/storage_problems.hpp"
#include "server/status/conditions.hpp"
#include "server/status/peer_problems.hpp"

namespace server {

// A write that takes this long shows that the disk is slow, because a healthy disk needs only
// milliseconds.
inline constexpr std::chrono::seconds disk_slow_after{1};

// The state of the TLS certificates of the HTTP port or the Raft port. All fields are empty if the
// port does not use TLS.
struct PortCertificates {
  std::vector<net::Lifetime> lifetimes = {};  // The node's own certificate comes first.
  std::string defect = {};          // Why peers refuse the certificate, whatever the date is.
  std::string reload_failure = {};  // Why the last SIGHUP kept the old certificate.
};
struct Certificates {
  PortCertificates http = {};
  PortCertificates raft = {};
};

// The result of the reads with which a node checks that it can serve requests.
enum class Responsiveness : std::uint8_t { prompt, late, none };

struct Symptoms {
  using Duration = std::chrono::milliseconds;

  std::string failure;  // Why the storage has failed.
  bool is_stopping = false;
  std::string divergence;  // StatusReporter::two_histories
  std::string duplicates;  // raft::Node::twins

  Surroundings surroundings;
  bool knows_members = true;
  std::uint64_t leader_id = 0;  // 0 if no leader is known.
  bool is_leader = false;
  bool is_commit_stalled = false;
  Responsiveness responsiveness = Responsiveness::prompt;
  std::uint64_t applied_index = 0;
  std::uint64_t awaited_index = 0;

  StorageProblems storage;
  IncomingSnapshot snapshot;
  bool is_disk_low = false;
  Duration log_stall{};       // How long the write to raft.db that is in flight has taken.
  Duration last_log_write{};  // How long the last one took, or 0 if that was long ago.
  Duration state_stall{};     // How long state.db has had work without finishing any.
  bool has_backlog = false;   // So many changes wait for state.db that writes are refused.
  std::size_t queued_changes = 0;

  std::vector<std::string> ignored_settings;
  std::string shared_settings;  // See config/shared_settings.hpp.
  Certificates certificates;
  std::time_t now = 0;  // The wall clock, in Unix time.
};

// If the node cannot serve requests, the first problem is the cause. All others are warnings.
std::vector<Problem> diagnose(const Symptoms& symptoms);

}  // namespace server
