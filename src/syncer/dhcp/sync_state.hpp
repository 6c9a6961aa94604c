// FILE.state holds what a later process must know about the file: the state of the address plan
// that it came from, and when Kea was last reloaded. Without it, the next round makes a new one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/result.hpp"

namespace syncer::dhcp {

// Identifies a state of the address plan. Another database can have the same revision, so the
// newest allocation at that revision is also recorded.
struct PlanBookmark {
  std::uint64_t revision = 0;
  std::string newest_allocation = {};  // Its id and creation time.

  friend bool operator==(const PlanBookmark&, const PlanBookmark&) = default;
};

struct SyncState {
  std::optional<PlanBookmark> bookmark = {};
  std::optional<std::uint64_t> reloaded_ms = {};  // Milliseconds since 1970.
};

// Both take the name of the DHCP server's file. A missing or damaged state is empty.
SyncState read_sync_state(const std::string& file);
base::Result<base::Ok, std::string> write_sync_state(const std::string& file,
                                                     const SyncState& state);

}  // namespace syncer::dhcp
