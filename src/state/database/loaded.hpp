// Defines the types that are passed between Database, StateStore and the code that copies state.db.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/bytes.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"

namespace state {

// The last applied log entry. `configuration` is an encoded Raft configuration and is opaque here.
struct Position {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  base::Bytes configuration;
  // A command version that all cluster members support at this log position. Writing or installing
  // state.db at this position runs the migrations up to this version. The value itself is not
  // stored.
  ipam::CommandVersion command_version = 0;
};

struct Loaded {
  ipam::StateMachine state_machine;
  Position position;
  // Both are empty if the audit log is empty.
  std::optional<ipam::AuditEntry> first_audit_entry = {};
  std::optional<ipam::AuditEntry> last_audit_entry = {};
};

// Selects who does the store's work: the store's own thread, or the caller of perform_due().
enum class Execution : std::uint8_t { thread, caller };

// The advice that is appended to every error about a lost state.db. A caller may replace it with
// more specific advice.
inline constexpr std::string_view lost_database_remedy =
    "Move the data directory away. Then restore a backup, or add the node to the cluster under a "
    "new node id.";

}  // namespace state
