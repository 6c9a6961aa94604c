// The code that GET /history uses for both sort orders. It reads the old and new versions of the
// changed objects, and writes the items as JSON. Audit entries and old versions never change, so a
// page is consistent while writes continue. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/core/refusable.hpp"
#include "api/core/steps/steps.hpp"
#include "api/history/history_filter.hpp"

namespace api {

// The approximate maximum number of entries that one page examines or counts if no index applies.
inline constexpr std::uint64_t history_examined_max = 10'000;

struct HistoryRequest {
  HistoryFilter filter;
  std::uint64_t limit = 0;
  std::optional<ipam::TimeMs> since = {};
  bool with_objects = false;
  http::Request request = {};

  // Returns an audit query that includes only the change messages that the caller may see.
  ipam::AuditQuery query(std::uint64_t entries_max) const {
    return {.limit = entries_max, .readable_vrfs = filter.caller.vrfs};
  }
};

struct HistoryItem {
  HistoryEntry entry;
  std::string cursor = {};  // This is set only with order=oldest.
  // Maps each action to the number of matching entries in the write. It is filled only with
  // group=write.
  std::map<std::string, std::uint64_t> counts = {};
  std::uint64_t moves = 0;  // This counts the releases of moved hosts among those entries.
  bool is_undone = false;   // This is set only with group=write.
};

// Looks up the VRF and the host of the filter. Fails if the VRF is unknown.
Task<Refusable<>> resolve_filter(Steps& steps, HistoryFilter& filter);

// Returns the entry's event ID, such as "rev-71204-audit-812". The ID is unique within this
// database.
std::string event_id_of(const ipam::AuditEntry& entry);

// Returns the id of the first audit entry at or after the time `since`. If there is none, returns
// the id that the next entry will get.
Task<ipam::AuditId> find_entry_since(Steps& steps, ipam::TimeMs since);

// Returns the entries in the same order, with the object versions that the filter needs.
// REQUIRES: there are at most list_objects_max entries.
Task<std::vector<HistoryEntry>> read_for_filter(Steps& steps, const HistoryRequest& wanted,
                                                std::vector<ipam::AuditEntry> entries);

// Reads the versions that are still missing, and returns the items as a JSON array.
Task<std::string> render_history(Steps& steps, const HistoryRequest& wanted,
                                 std::vector<HistoryItem> items);

}  // namespace api
