#include "state/checks/schema.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <limits>
#include <map>
#include <mutex>
#include <span>
#include <utility>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "state/checks/row_scan.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

std::string_view argument_bytes(sqlite3_value* value) {
  const auto* const bytes = static_cast<const char*>(sqlite3_value_blob(value));
  return {bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

// Implements the SQL function row_checksum('table', value, ...). It returns the same checksum that
// put_row() stores in a row.
void row_checksum_function(sqlite3_context* context, int count, sqlite3_value** values) {
  const std::span arguments(values, static_cast<std::size_t>(count));
  ASSERT(!arguments.empty());
  RowChecksum checksum(argument_bytes(arguments.front()));
  for (sqlite3_value* const value : arguments.subspan(1)) {
    switch (sqlite3_value_type(value)) {
      case SQLITE_INTEGER: checksum.add(std::int64_t{sqlite3_value_int64(value)}); break;
      case SQLITE_TEXT: checksum.add(argument_bytes(value)); break;
      case SQLITE_BLOB: checksum.add(sqlite::Blob{argument_bytes(value)}); break;
      default: checksum.add(nullptr); break;
    }
  }
  sqlite3_result_int64(context, static_cast<sqlite3_int64>(checksum.value()));
}

void execute_migration(sqlite::Connection& connection, const Migration& migration) {
  connection.reset_statements();  // An active statement would prevent DROP TABLE.
  const int code = sqlite3_create_function(connection.handle(), "row_checksum", -1,
                                           SQLITE_UTF8 | SQLITE_DIRECTONLY, nullptr,
                                           row_checksum_function, nullptr, nullptr);
  if (code != SQLITE_OK) sqlite::throw_error(connection.handle(), code);
  connection.execute(std::string(migration.sql));
}

std::vector<Table> list_tables(sqlite::Connection& connection) {
  std::vector<Table> tables;
  // The history tables are verified first, because a node does not verify them at startup.
  sqlite::Statement names = connection.prepare(
      "SELECT name, sql FROM sqlite_schema WHERE type = 'table' AND name <> 'meta' "
      "ORDER BY name = 'audit', name NOT GLOB 'old_*', rowid");
  sqlite::Statement key =
      connection.prepare("SELECT cid, name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk");
  while (names.step()) {
    Table table{std::string(names.text(0)), std::string(names.text(1)), {}, {}};
    for (key.start(names.text(0)); key.step();) {
      table.key += fmt::format("{}{}", table.key.empty() ? "" : ", ", key.text(1));
      table.key_columns.push_back(static_cast<int>(key.integer(0)));
    }
    key.reset();
    ASSERT_MSG(!table.key.empty(), "every table of state.db needs a primary key");
    tables.push_back(std::move(table));
  }
  return tables;
}

// Most migrations only add tables. Asking this first spares a new file the schemas of all formats.
bool may_redefine_tables(const Migration& migration) {
  const std::string sql = base::lower_case(migration.sql);
  return sql.contains("alter") || sql.contains("drop");
}

}  // namespace

std::string schema_text(sqlite::Connection& connection) {
  std::string text;
  sqlite::Statement rows = connection.prepare(
      "SELECT type, name, tbl_name, coalesce(sql, '') FROM sqlite_schema ORDER BY name");
  while (rows.step())
    for (int column = 0; column < 4; ++column) text += fmt::format("{}\n", rows.text(column));
  return text;
}

// Running the migrations takes milliseconds, and every copy and verification needs the result.
// It depends only on their SQL, so a process computes it once for each format.
Schema expected_schema(Migrations applied) {
  static std::mutex mutex;
  static std::map<std::string, Schema> known;
  std::string sql;
  for (const Migration& migration : applied) sql += migration.sql;
  const std::lock_guard lock(mutex);
  if (const auto found = known.find(sql); found != known.end()) return found->second;
  sqlite::Connection empty(":memory:", sqlite::OpenMode::create);
  empty.execute(schema());
  for (const Migration& migration : applied) execute_migration(empty, migration);
  return known[sql] = {schema_text(empty), list_tables(empty)};
}

void run_last_migration(sqlite::Connection& connection, Migrations migrations) {
  // A rewritten row gets a new checksum, which would hide earlier damage. Therefore every table
  // that the migration changes or drops is verified first.
  if (!migrations.back().keeps_checksums && may_redefine_tables(migrations.back())) {
    const std::vector<Table> after = expected_schema(migrations).tables;
    std::vector<Table> changed = expected_schema(migrations.first(migrations.size() - 1)).tables;
    std::erase_if(changed, [&](const Table& one) { return std::ranges::contains(after, one); });
    RowScan(std::move(changed)).step(connection, std::numeric_limits<std::size_t>::max());
  }

  execute_migration(connection, migrations.back());
  connection.execute(fmt::format("PRAGMA user_version={}", format_first + std::ssize(migrations)));
}

}  // namespace state
