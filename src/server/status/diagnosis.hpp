// Decides which conditions (conditions.hpp) apply to a node, based on the symptoms that
// StatusReporter collects. This code does no I/O.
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
  // The reason why peers reject the certificate, other than its validity period.
  std::string defect = {};
  // The reason why the last reload refused a new certificate.
  std::string reload_failure = {};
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
  // Explains how this node's Raft log has diverged from the logs of other nodes, or is empty.
  std::string divergence;
  // Describes a node id that two running nodes both use, or is empty.
  std::string duplicates;
  std::vector<std::string> dropped_callers;  // See raft::Transport.

  Surroundings surroundings;
  bool knows_members = true;
  bool awaits_vote = false;  // The node is new or was emptied, and has not been promoted yet.
  std::uint64_t leader_id = 0;  // 0 if no leader is known.
  bool is_leader = false;
  bool is_commit_stalled = false;
  Responsiveness responsiveness = Responsiveness::prompt;
  std::uint64_t applied_index = 0;
  std::uint64_t awaited_index = 0;

  StorageProblems storage;
  IncomingSnapshot snapshot;
  bool is_disk_low = false;
  Duration log_stall{};  // How long the write to raft.db that is in flight has taken.
  // The duration of the last finished write to raft.db, or 0 if that write was not recent.
  Duration last_log_write{};
  // How long the state.db thread has had pending jobs without finishing one.
  Duration state_stall{};
  // True if writes are refused because too many changes are queued for state.db.
  bool has_backlog = false;
  bool is_migrating = false;  // state.db is being converted to a new format.
  std::size_t queued_changes = 0;

  std::vector<std::string> ignored_settings;
  // The settings that must match on all nodes, encoded as in config/shared_settings.hpp.
  std::string shared_settings;
  std::int64_t clock_offset_ms = 0;  // How far the wall clock is ahead of the cluster's time.
  Certificates certificates;
  std::string sign_in_failure;  // Why the directory or the identity provider cannot be used.
  std::string directory_doubt;  // Why the last round left the access of some people unchanged.
  std::time_t now = 0;  // The wall clock, in Unix time.
};

// Returns the node's current problems. If the node cannot serve requests, the first problem is the
// cause. All other problems are warnings.
std::vector<Problem> diagnose(const Symptoms& symptoms);

}  // namespace server
