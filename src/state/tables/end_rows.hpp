// The table `allocation_ends` of format 21. When a single address is released or expires, it gets
// one narrow row there. Its row in `allocations` stays unchanged, and serves as the version before
// the end. Rewriting that row was rejected, because it took half of the time of a release.
//
// An allocation has no such row if it ended in an older format, if it is a block, or if one write
// both created and ended it. Its row in `allocations` then has the final status. The view
// `allocations_with_status` combines both tables for people who open the file.
//
// `days` counts the midnights (UTC) that the allocation has lived through. Forecasts need only the
// allocations with at least one, so a start can skip the others without reading them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

inline constexpr ipam::TimeMs midnights_apart_ms = 86'400'000;

struct AllocationEnd {
  std::uint64_t id = 0;
  ipam::AllocationStatus status = ipam::AllocationStatus::released;
  ipam::TimeMs time = 0;
  ipam::Revision revision = {};
  std::int64_t days = 0;

  void apply_to(ipam::Allocation& allocation) const;
};

// Queries join this to `allocations`, and read the resulting rows with read_host().
inline constexpr std::string_view join_ends_sql = "LEFT JOIN allocation_ends USING(id)";
// The id and `until` of every version of an allocation that was replaced.
inline constexpr std::string_view replaced_hosts_sql =
    "(SELECT id, until FROM old_allocations INDEXED BY old_allocations_by_until UNION ALL "
    "SELECT id, end_revision FROM allocation_ends INDEXED BY allocation_ends_by_revision)";

// A file in an older format gets an empty temporary table, so that the same queries serve all
// formats. Drop it before the migration.
void create_empty_ends(sqlite::Connection& connection);
void drop_empty_ends(sqlite::Connection& connection);

// Returns nullopt if this row of `allocation_ends` is damaged.
std::optional<AllocationEnd> read_intact_end(const Row& row);
// These throw Damage. The first reads a row of `allocation_ends`.
AllocationEnd read_end(const Row& row);
// The others take a row of `allocations` that is joined with join_ends_sql.
std::optional<AllocationEnd> read_joined_end(const Row& row);
// An end that came after `at` is left out.
ipam::Allocation read_host(const Row& row, ipam::Revision at = ipam::revision_max);

// Deletes these allocations together with their ends.
void delete_ended(sqlite::Connection& connection, const std::vector<AllocationEnd>& ends);

class EndRows {
 public:
  explicit EndRows(sqlite::Connection& connection);  // The connection outlives this object.

  void write(const ipam::Allocation& ended);

 private:
  sqlite::Connection& connection_;
  sqlite::Statement insert_, replace_;
};

}  // namespace state
