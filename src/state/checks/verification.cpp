#include "state/checks/verification.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>

#include "state/tables/row_counts.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

// Returns nothing if `step` returns false, which means that it has not finished.
std::optional<ipam::Verification> verdict_of(sqlite::Connection& connection, const RowScan& scan,
                                             const ipam::Counters& counters,
                                             const std::function<bool()>& step) {
  ipam::Verification found;
  try {
    if (!step()) return std::nullopt;
    check_audit_end(scan, counters);
    check_row_counts(connection);
    found.intact = true;
  } catch (const std::runtime_error& error) {
    if (!is_damage(error)) throw;
    found.problem = error.what();
  }
  found.rows = scan.reported_rows();
  found.entries =
      scan.audit_entries() - std::min(scan.audit_entries(), counters.audit_cut.id.value());
  found.head = scan.audit_head();
  return found;
}

}  // namespace

ipam::Verification verify(sqlite::Connection& connection, const Schema& expected,
                          const ipam::Counters& counters) {
  connection.forget_cached_pages();
  const ipam::Verification structure = verify_structure(connection);
  return structure.intact ? verify_content(connection, expected, counters) : structure;
}

ipam::Verification verify_structure(sqlite::Connection& connection) {
  ipam::Verification found;
  try {
    const std::string structure = connection.text("PRAGMA integrity_check(1)");
    found.intact = structure == "ok";
    if (!found.intact) found.problem = structure;
  } catch (const sqlite::Error& error) {
    if (!is_damage(error)) throw;
    found.problem = error.what();
  }
  return found;
}

ipam::Verification verify_content(sqlite::Connection& connection, const Schema& expected,
                                  const ipam::Counters& counters) {
  RowScan scan(expected.tables);
  const auto verify_all = [&] {
    if (schema_text(connection) != expected.text)
      throw Damage("the tables or indexes of the database differ from those that ipam creates");
    return scan.step(connection, std::numeric_limits<std::size_t>::max(), counters.audit_cut);
  };
  return verdict_of(connection, scan, counters, verify_all).value();
}

std::optional<ipam::Verification> verify_rows(sqlite::Connection& connection, RowScan& scan,
                                              const ipam::Counters& counters,
                                              std::size_t rows_max) {
  auto found = verdict_of(connection, scan, counters,
                          [&] { return scan.step(connection, rows_max, counters.audit_cut); });
  if (found) found->has_checked_structure = false;
  return found;
}

void check_audit_end(const RowScan& scan, const ipam::Counters& counters) {
  if (scan.audit_entries() + 1 != counters.next_audit || scan.audit_head() != counters.audit_hash)
    throw Damage(fmt::format("the audit log is incomplete or was altered. Its last entry, "
                             "audit-{}, does not match the last entry that ipam wrote, audit-{}",
                             scan.audit_entries(), counters.next_audit - 1));
}

bool is_damage(const std::exception& error) {
  if (const auto* sql = dynamic_cast<const sqlite::Error*>(&error))
    return sqlite::is_corruption(*sql);
  return dynamic_cast<const Damage*>(&error) != nullptr;
}

}  // namespace state
