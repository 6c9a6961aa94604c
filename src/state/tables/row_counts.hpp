// The table `row_counts` of format 17, which holds the number of rows in each table of current
// data. It reveals a missing row, which no checksum can. Database owns this object and uses it on
// the state.db thread.
//
// Temporary triggers do the counting, so no statement can be forgotten, and an edit by another
// program is not counted. The tables that allocations and releases write are the exception, because
// a trigger adds a statement journal. Of allocations, only the active ones count.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sqlite/sqlite.hpp"

namespace state {

class RowCounts {
 public:
  // These tables have no triggers.
  enum class Table : std::uint8_t { allocations = 0, last_held = 4, departures = 23 };

  // The connection must outlive this object, and must not write after its destruction.
  explicit RowCounts(sqlite::Connection& connection);
  RowCounts(const RowCounts&) = delete;
  RowCounts& operator=(const RowCounts&) = delete;

  // Starts counting the tables of the present format. A migration inserts the counts of its own.
  void watch_tables();
  // Fills the new table. REQUIRES: all buffered rows are written.
  void begin();
  void add(Table table, std::int64_t rows) { changes_.at(static_cast<std::size_t>(table)) += rows; }
  // Writes the counts that have changed. Call this before each commit.
  void flush();

 private:
  sqlite::Connection& connection_;
  sqlite::Statement select_, put_;
  std::vector<std::int64_t> changes_;  // For each table, this is the change since the last flush.
};

// Throws Damage if a table has more or fewer rows than were written. Older formats always pass. A
// caller that has just read the active allocations passes their number, which saves counting them.
// REQUIRES: no transaction is open.
void check_row_counts(sqlite::Connection& connection,
                      std::optional<std::int64_t> active_allocations = std::nullopt);

}  // namespace state
