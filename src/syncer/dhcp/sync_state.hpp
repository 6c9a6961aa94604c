// Reads and writes FILE.state, where FILE is the generated DHCP file. FILE.state records which
// state of the address plan was exported, and when Kea was last reloaded. A later process needs
// both. If FILE.state is missing, the next round creates it.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>

namespace syncer::dhcp {

// Identifies a state of the address plan in one VRF of one database.
struct PlanBookmark {
  std::uint64_t revision = 0;
  std::string newest_allocation = {};  // This ID identifies the VRF. It is empty if there is none.
  std::string cursor = {};  // This identifies the database. Older versions did not record it.

  friend bool operator==(const PlanBookmark&, const PlanBookmark&) = default;
};

struct SyncState {
  std::optional<PlanBookmark> bookmark = {};
  std::optional<std::uint64_t> reloaded_ms = {};  // Milliseconds since 1970.
  // False while the base file is merged as in 1.6.0, which dropped some of its settings.
  bool has_all_base_settings = false;
  // True once dhcpd's hosts get their boot settings, which releases before 1.8.0 did not write.
  bool has_boot_settings = false;

  friend bool operator==(const SyncState&, const SyncState&) = default;
};

// These two functions take the name of the generated DHCP file. Reading a missing or damaged state
// file returns an empty state.
SyncState read_sync_state(const std::string& file);
std::expected<void, std::string> write_sync_state(const std::string& file, const SyncState& state);

}  // namespace syncer::dhcp
