#include "state/row_scan.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "ipam/model/audit_chain.hpp"
#include "state/rows.hpp"
#include "state/versions.hpp"

namespace state {
namespace {

struct ScannedTable {
  std::string_view name;
  std::string_view key;  // The columns of the primary key. The first is the table's first column.
  // The position of the key's second column, or 0. A negative position counts from the end.
  int second_column = 0;
  void (*check)(const Row&) = nullptr;  // The audit log has none, because it needs state.
};

template <auto read>
void check_by_reading(const Row& row) {
  (void)read(row);
}

void check_moved_row(const Row& row) { check_row("moved_allocations", row, 3); }

constexpr std::array<ScannedTable, 13> scanned_tables = {{
    {"old_vrfs", "id, until", -2, check_by_reading<Versions<ipam::Vrf>::read>},
    {"old_networks", "id, until", -2, check_by_reading<Versions<ipam::Network>::read>},
    {"old_allocations", "id, until", -2, check_by_reading<Versions<ipam::Allocation>::read>},
    {"moved_allocations", "id, until", 1, check_moved_row},
    {"vrfs", "id", 0, check_by_reading<read_vrf>},
    {"networks", "id", 0, check_by_reading<read_network>},
    {"quarantines", "network_id, ip", 1, check_by_reading<read_quarantine>},
    {"last_held", "network_id, owner", 1, check_by_reading<read_last_held>},
    {"reservations", "id", 0, check_by_reading<read_reservation>},
    {"allocations", "id", 0, check_by_reading<read_allocation>},
    {"tokens", "id", 0, check_by_reading<read_token>},
    {"idempotency", "key", 0, check_by_reading<read_outcome>},
    {"audit", "id", 0, nullptr},
}};

std::string scan_sql(const ScannedTable& table, bool resumes) {
  std::string sql = table.check != nullptr ? fmt::format("SELECT * FROM {}", table.name)
                                           : std::string(select_audit_sql);
  if (resumes)
    sql += fmt::format(" WHERE ({}) > ({})", table.key, table.second_column == 0 ? "?" : "?, ?");
  return fmt::format("{} ORDER BY {}", sql, table.key);
}

}  // namespace

bool RowScan::step(sqlite::Connection& connection, std::size_t rows_max) {
  for (std::size_t count = 0; table_ < scanned_tables.size(); ++table_) {
    const ScannedTable& table = scanned_tables.at(table_);
    const std::vector<KeyPart> after = std::exchange(last_key_, {});
    sqlite::Statement rows = connection.prepare(scan_sql(table, !after.empty()));
    int position = 0;
    for (const KeyPart& part : after)
      rows.bind(++position, Row::Value{part.type, part.integer, part.bytes});
    while (rows.step()) {
      const Row row(rows);
      if (table.check != nullptr)
        table.check(row);
      else
        follow_chain(row);
      ++rows_;
      if (++count < rows_max) continue;
      const auto keep = [&](int column) {
        last_key_.push_back({row.type(column), row.integer(column), std::string(row.text(column))});
      };
      keep(0);
      if (table.second_column != 0) keep((row.columns() + table.second_column) % row.columns());
      return false;
    }
  }
  return true;
}

void RowScan::follow_chain(const Row& row) {
  const ipam::AuditEntry entry = read_audit(row);
  if (entry.id.value() != audit_entries_ + 1)
    throw Damage(fmt::format("audit-{} is missing", audit_entries_ + 1));
  if (entry.previous_hash != audit_head_ || entry.hash != ipam::chain_hash(entry))
    throw Damage(
        fmt::format("{} does not have the hash of what it says", ipam::to_string(entry.id)));
  const ipam::AllocationId newest(row.number(8));
  const bool made_it = entry.action == making_action;
  if (newest.value() < newest_allocation_ || (made_it && entry.resource != ipam::to_string(newest)))
    throw Damage(fmt::format("{} has the wrong newest allocation", ipam::to_string(entry.id)));
  audit_head_ = entry.hash;
  newest_allocation_ = newest.value();
  ++audit_entries_;
}

}  // namespace state
