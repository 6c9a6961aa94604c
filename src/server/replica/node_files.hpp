// Opens the files of a data directory and brings them in line with each other: raft.db (the log and
// who this node is) and state.db (how far the state has come). What is found wrong is said in one
// text for the user, and nothing is changed then.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "raft/core/node.hpp"
#include "raft/storage/log_store.hpp"
#include "sqlite/file_system.hpp"
#include "state/state_store.hpp"

namespace server {

// What the configuration says about a node.
struct NodeSpec {
  std::filesystem::path data_dir;
  bool cluster_mode = false;
  std::uint64_t node_id = 1;
  std::uint64_t cluster_id = 1;
  std::string raft_addr;                                  // empty in standalone mode
  std::map<std::uint64_t, std::string> initial_members;  // of a founder: with itself
  // How long the outcome of a write that came to this node with an Idempotency-Key is kept.
  std::uint32_t idempotency_seconds = ipam::idempotency_seconds_default;
  std::uint32_t idempotency_keys = ipam::idempotency_keys_default;
  ipam::CommandVersion command_version = ipam::command_version_latest;  // the program's latest
  state::Migrations migrations = state::known_migrations();
  // Such a process never shrinks raft.db. Instance::open() also lowers `command_version` to the
  // version of the directory, but not below the floor. See Instance::would_upgrade.
  bool only_reads = false;
  bool is_server = false;
  // True for the first command that writes after a server. The time between later commands is no
  // outage, so leases get no grace period for it.
  bool follows_server = false;
};

struct NodeFiles {
  std::unique_ptr<raft::LogStore> log_store;
  raft::Identity identity;
  raft::DurableState durable;
  std::unique_ptr<state::StateStore> state_store;
  ipam::StateMachine state_machine;
  std::optional<ipam::AuditEntry> first_audit_entry;  // as in state::Loaded
  std::optional<ipam::AuditEntry> last_audit_entry;
  bool configuration_stored = false;  // state.db knows the members already
  // Explains which part of the log is missing, and what to do. Empty if the log is complete.
  std::string missing_log;
  // False if no other node can replace the missing part, or if a vote may be missing too.
  bool may_start = true;
};

// Fails if the program must not go on with these members.
std::expected<void, std::string> check_program(const NodeSpec& spec,
                                               const raft::Configuration& members);

// `files` outlives what is returned. `incarnation` is a random number for a new directory.
std::expected<NodeFiles, std::string> open_node_files(
    sqlite::FileSystem& files, const NodeSpec& spec, std::uint64_t incarnation, state::Post post,
    state::OnFailure on_failure, state::Execution execution = state::Execution::thread);

}  // namespace server
