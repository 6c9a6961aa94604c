#include "state/tables/end_rows.hpp"

#include <fmt/format.h>

#include <array>

#include "state/tables/row_checksum.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

constexpr int end_columns = 6;

}  // namespace

void AllocationEnd::apply_to(ipam::Allocation& allocation) const {
  allocation.status = status;
  allocation.released_at = time;
  allocation.revision = revision;
}

void create_empty_ends(sqlite::Connection& connection) {
  connection.execute(
      "CREATE TEMP TABLE allocation_ends(id INTEGER PRIMARY KEY, end_status, ended_at, "
      "end_revision, days, crc);"
      "CREATE INDEX allocation_ends_by_revision ON allocation_ends(end_revision)");
}

void drop_empty_ends(sqlite::Connection& connection) {
  connection.reset_statements();  // An active statement would prevent DROP TABLE.
  connection.execute("DROP TABLE temp.allocation_ends");
}

std::optional<AllocationEnd> read_intact_end(const Row& row) {
  const auto status = static_cast<ipam::AllocationStatus>(row.number(1));
  if (!has_checksum("allocation_ends", row, end_columns - 1) ||
      (status != ipam::AllocationStatus::released && status != ipam::AllocationStatus::expired))
    return std::nullopt;
  return AllocationEnd{row.number(0), status, row.integer(2), ipam::Revision(row.number(3)),
                       row.integer(4)};
}

AllocationEnd read_end(const Row& row) {
  if (const auto end = read_intact_end(row)) return *end;
  check_row("allocation_ends", row, end_columns - 1);
  throw Damage(
      fmt::format("row {} of table allocation_ends: its status cannot be read", row.number(0)));
}

std::optional<AllocationEnd> read_joined_end(const Row& row) {
  std::array<Row::Value, end_columns> values{row.value(0)};
  bool has_end = false;
  for (int column = 1; column < end_columns; ++column) {
    values.at(static_cast<std::size_t>(column)) = row.value(allocation_columns + column - 1);
    has_end = has_end || !row.is_null(allocation_columns + column - 1);
  }
  return has_end ? std::optional(read_end(Row(values))) : std::nullopt;
}

ipam::Allocation read_host(const Row& row, ipam::Revision at) {
  ipam::Allocation allocation = read_allocation(row);
  if (const auto end = read_joined_end(row); end && end->revision <= at) end->apply_to(allocation);
  return allocation;
}

void delete_ended(sqlite::Connection& connection, const std::vector<AllocationEnd>& ends) {
  for (const std::string_view table : {"allocations", "allocation_ends"}) {
    sqlite::Statement erase = connection.prepare(fmt::format("DELETE FROM {} WHERE id=?", table));
    for (const AllocationEnd& end : ends) erase.run(end.id);
  }
}

EndRows::EndRows(sqlite::Connection& connection)
    : connection_(connection),
      insert_(connection.prepare("INSERT OR IGNORE INTO allocation_ends VALUES(?,?,?,?,?,?)")),
      replace_(connection.prepare("INSERT OR REPLACE INTO allocation_ends VALUES(?,?,?,?,?,?)")) {}

// Only a damaged row can have this id already. REPLACE is slower, because it needs a journal.
void EndRows::write(const ipam::Allocation& ended) {
  const ipam::TimeMs time = ended.released_at.value_or(0);
  const auto put_with = [&](sqlite::Statement& statement) {
    put_row(statement, "allocation_ends", ended.id.value(), static_cast<std::int64_t>(ended.status),
            time, ended.revision.value(),
            time / midnights_apart_ms - ended.allocated_at / midnights_apart_ms);
  };
  put_with(insert_);
  if (connection_.changes() == 0) put_with(replace_);
}

}  // namespace state
