#include "state/tables/row_counts.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>

#include "state/tables/migrations.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

constexpr auto counted_tables = std::to_array<std::string_view>(
    {"allocations", "vrfs", "networks", "quarantines", "last_held", "reservations", "vlans",
     "custom_fields", "field_meta",
     "labels", "observations", "tokens", "token_groups", "token_owners", "token_creators", "grants",
     "idempotency", "outcomes", "clock_offsets", "clock_meta", "auth_meta",
     "partial_observations", "observation_evidence", "departures", "pool_uses", "token_accounts",
     "unknown_groups", "directory_meta", "vacated_ranges", "whole_peaks", "observation_clients"});
constexpr std::size_t tables_before_evidence = 22;
static_assert(counted_tables[tables_before_evidence] == "observation_evidence");
constexpr std::size_t tables_before_directory = 25;
static_assert(counted_tables[tables_before_directory] == "token_accounts");
constexpr std::size_t tables_before_vacated = 28;
static_assert(counted_tables[tables_before_vacated] == "vacated_ranges");
constexpr std::size_t tables_before_whole_peaks = 29;
static_assert(counted_tables[tables_before_whole_peaks] == "whole_peaks");

constexpr std::string_view name_of(RowCounts::Table table) {
  return counted_tables.at(static_cast<std::size_t>(table));
}
constexpr std::array untriggered_tables{name_of(RowCounts::Table::allocations),
                                        name_of(RowCounts::Table::last_held),
                                        name_of(RowCounts::Table::departures)};
static_assert(untriggered_tables ==
              std::to_array<std::string_view>({"allocations", "last_held", "departures"}));

std::span<const std::string_view> counted_tables_in(sqlite::Connection& connection) {
  const std::int64_t format = connection.integer("PRAGMA user_version");
  if (format >= format_with_whole_peaks) return counted_tables;
  if (format >= format_with_vacated) return {counted_tables.data(), tables_before_whole_peaks};
  if (format >= format_with_directory) return {counted_tables.data(), tables_before_vacated};
  return {counted_tables.data(),
          format >= format_with_evidence ? tables_before_directory : tables_before_evidence};
}

constexpr std::string_view select_count_sql = "SELECT * FROM row_counts WHERE name=?";

// Implements the SQL function count_row(position in counted_tables, change).
void count_row_function(sqlite3_context* context, int count, sqlite3_value** values) {
  const std::span arguments(values, static_cast<std::size_t>(count));
  auto& changes = *static_cast<std::vector<std::int64_t>*>(sqlite3_user_data(context));
  const auto table = static_cast<std::size_t>(sqlite3_value_int(arguments[0]));
  if (table < changes.size()) changes[table] += sqlite3_value_int(arguments[1]);
}

std::int64_t actual_count(sqlite::Connection& connection, std::string_view table) {
  const std::int64_t all = connection.integer(fmt::format("SELECT count(*) FROM {}", table));
  if (table != "allocations") return all;
  const bool has_ends = connection.integer("PRAGMA user_version") >= format_with_ends;
  return all - (has_ends ? connection.integer("SELECT count(*) FROM allocation_ends") : 0) -
         connection.integer("SELECT count(*) FROM allocations INDEXED BY "
                            "ended_allocations_by_cover WHERE status <> 1");
}

std::int64_t stored_count(sqlite::Statement& select, std::string_view table) {
  select.start(table);
  if (!select.step()) throw Damage(fmt::format("the row count of table {} is missing", table));
  check_row("row_counts", select, 2);
  const std::int64_t count = select.integer(1);
  select.reset();
  return count;
}

}  // namespace

RowCounts::RowCounts(sqlite::Connection& connection)
    : connection_(connection),
      select_(connection.prepare(select_count_sql)),
      put_(connection.prepare("INSERT OR REPLACE INTO row_counts VALUES(?,?,?)")) {
  const int code = sqlite3_create_function(connection.handle(), "count_row", 2,
                                           SQLITE_UTF8 | SQLITE_INNOCUOUS, &changes_,
                                           count_row_function, nullptr, nullptr);
  if (code != SQLITE_OK) sqlite::throw_error(connection.handle(), code);
  // Without this setting, a row that REPLACE deletes would fire no trigger.
  connection.execute("PRAGMA recursive_triggers=ON");
}

void RowCounts::watch_tables() {
  const std::size_t watched = changes_.size();
  changes_.resize(counted_tables_in(connection_).size());
  for (std::size_t i = watched; i < changes_.size(); ++i) {
    if (std::ranges::contains(untriggered_tables, counted_tables.at(i))) continue;
    connection_.execute(fmt::format(
        "CREATE TEMP TRIGGER {0}_in AFTER INSERT ON main.{0} BEGIN SELECT count_row({1},1); END;"
        "CREATE TEMP TRIGGER {0}_out AFTER DELETE ON main.{0} BEGIN SELECT count_row({1},-1); END",
        counted_tables.at(i), i));
  }
}

void RowCounts::begin() {
  for (const std::string_view table : counted_tables_in(connection_))
    put_row(put_, "row_counts", table, actual_count(connection_, table));
}

void RowCounts::flush() {
  for (std::size_t i = 0; i < changes_.size(); ++i) {
    const std::string_view table = counted_tables.at(i);
    if (const std::int64_t change = std::exchange(changes_[i], 0); change != 0)
      put_row(put_, "row_counts", table, stored_count(select_, table) + change);
  }
}

void check_row_counts(sqlite::Connection& connection,
                      std::optional<std::int64_t> active_allocations) {
  if (connection.integer("PRAGMA user_version") < format_with_row_counts) return;
  sqlite::Statement select = connection.prepare(select_count_sql);
  for (const std::string_view table : counted_tables_in(connection)) {
    const std::int64_t stored = stored_count(select, table);
    const std::int64_t found = table == "allocations" && active_allocations
                                   ? *active_allocations
                                   : actual_count(connection, table);
    if (found != stored)
      throw Damage(fmt::format("rows {} table {}: it has {} in use instead of {}",
                               found < stored ? "are missing from" : "were added to", table, found,
                               stored));
  }
}

}  // namespace state
