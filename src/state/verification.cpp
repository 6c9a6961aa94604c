#include "state/verification.hpp"

#include <fmt/format.h>

#include <limits>

#include "state/rows.hpp"

namespace state {
namespace {

// The text of every table and index.
std::string schema_of(sqlite::Connection& connection) {
  std::string text;
  sqlite::Statement rows = connection.prepare(
      "SELECT type, name, tbl_name, coalesce(sql, '') FROM sqlite_schema ORDER BY name");
  while (rows.step())
    for (int column = 0; column < 4; ++column) text += fmt::format("{}\n", rows.text(column));
  return text;
}

void check_schema(sqlite::Connection& connection) {
  sqlite::Connection expected(":memory:", sqlite::OpenMode::create);
  expected.execute(schema());
  if (schema_of(connection) != schema_of(expected)) throw Damage("its tables are not ours");
}

void verify_all(sqlite::Connection& connection, const ipam::Counters& counters, RowScan& scan) {
  connection.forget_cached_pages();
  const std::string structure = connection.text("PRAGMA integrity_check(1)");
  if (structure != "ok") throw Damage(structure);
  check_schema(connection);
  scan.step(connection, std::numeric_limits<std::size_t>::max());
  check_audit_end(scan, counters);
}

}  // namespace

ipam::Verification verify(sqlite::Connection& connection, const ipam::Counters& counters) {
  ipam::Verification found;
  RowScan scan;
  try {
    verify_all(connection, counters, scan);
    found.intact = true;
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    found.problem = error.what();
  }
  found.rows = scan.rows();
  found.entries = scan.audit_entries();
  found.head = scan.audit_head();
  return found;
}

void check_audit_end(const RowScan& scan, const ipam::Counters& counters) {
  if (scan.audit_entries() + 1 != counters.next_audit || scan.audit_head() != counters.audit_hash)
    throw Damage(fmt::format("the audit log ends with audit-{}, not with audit-{}",
                             scan.audit_entries(), counters.next_audit - 1));
}

bool is_damage(const std::exception& error) {
  if (const auto* sql = dynamic_cast<const sqlite::Error*>(&error))
    return sqlite::is_corruption(*sql);
  return dynamic_cast<const Damage*>(&error) != nullptr;
}

}  // namespace state
