// Defines the values that the database, its copies and the store exchange.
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
  // A command version that all members support at this position. When a file is written or
  // installed at this position, the migrations up to that version are run. The value itself is not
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

// Says whether a thread of the store or the caller of perform_due() does the work.
enum class Execution : std::uint8_t { thread, caller };

// This advice is appended to every error that means that state.db is lost. A caller may replace it
// with different advice.
inline constexpr std::string_view lost_database_remedy =
    "Move the data directory away. Then restore a backup, or add the node to the cluster under a "
    "new node id.";

}  // namespace state
