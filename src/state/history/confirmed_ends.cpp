#include "state/history/confirmed_ends.hpp"

#include <utility>

#include "state/history/audit_query.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {

// An allocation ends only once, because an undo gives its host a new id.
std::optional<AllocationEnd> confirmed_end(sqlite::Connection& connection, const Row& row) {
  if (const auto end = read_intact_end(row)) return end;
  const ipam::AllocationId id(row.number(0));
  for (const auto& [action, status] : {std::pair("ip_released", ipam::AllocationStatus::released),
                                       std::pair("ip_expired", ipam::AllocationStatus::expired)}) {
    const std::vector<ipam::AuditEntry> found = query_audit(
        connection, {.limit = 1, .resource = ipam::to_string(id), .action = action}, {});
    if (!found.empty())
      return AllocationEnd{id.value(), status, found.front().timestamp, found.front().revision};
  }
  return std::nullopt;
}

std::vector<AllocationEnd> ends_by(sqlite::Connection& connection, std::uint64_t revision,
                                   std::size_t count) {
  std::vector<AllocationEnd> ends;
  sqlite::Statement rows = connection.prepare(
      "SELECT * FROM allocation_ends INDEXED BY allocation_ends_by_revision WHERE end_revision<=?");
  for (rows.start(revision); ends.size() < count && rows.step();) {
    try {
      const auto end = confirmed_end(connection, rows);
      if (end && end->revision.value() <= revision) ends.push_back(*end);
    } catch (const Damage&) {
      continue;  // The audit entry is damaged too, which the daily verification reports.
    }
  }
  return ends;
}

}  // namespace state
