// The part of Database that loads the allocations at the start.
#include <fmt/format.h>

#include <limits>
#include <utility>
#include <vector>

#include "ipam/index/usage/usage_index.hpp"
#include "state/database/database.hpp"
#include "state/database/number_check.hpp"
#include "state/database/ordered_worker.hpp"
#include "state/history/confirmed_ends.hpp"

namespace state {
namespace {

// What is read at the start goes to the other thread in pieces of so many.
constexpr std::size_t rows_per_block = 256;

// Selects the allocations that may be active, and the ended ones that forecasts need. One that
// ended on its first day changed no daily sum.
//
// SQLite filters before any checksum is verified, so a row counts as ended only if two columns
// agree. Verifying ended rows was rejected, because damaged history must not prevent a start.
std::string loaded_allocations_sql(ipam::TimeMs usage_since) {
  return fmt::format(
      "WHERE id BETWEEN ? AND ? AND (released_at IS NULL OR (status IS NOT 2 AND status IS NOT 3) "
      "OR (released_at >= {0} AND allocated_at / {1} <> released_at / {1}))",
      usage_since, midnights_apart_ms);
}

// Compares the columns `status` and `released_at`, as loaded_allocations_sql() does.
bool is_ended_row(const Row& row) {
  return (row.integer(7) == 2 || row.integer(7) == 3) && !row.is_null(10);
}

void load_usage(const Row& row, const AllocationEnd* end, ipam::UsageIndex& usage) {
  const auto first = ipam::parse_address(row.text(2));
  const auto last = row.is_null(3) ? first : ipam::parse_address(row.text(3));
  if (!first || !last) return;
  ipam::Allocation ended;
  ended.network_id = ipam::NetworkId(row.number(1));
  ended.first = *first;
  ended.last = *last;
  ended.allocated_at = row.integer(8);
  ended.released_at = row.integer(10);
  ended.revision = ipam::Revision(row.number(11));
  if (end != nullptr) end->apply_to(ended);
  usage.note_ended(ended);
}

// The rows of `allocations` that remain to be read after `allocation_ends`.
struct UnendedRows {
  std::vector<sqlite::Connection::KeyRange> ranges;
  std::vector<AllocationEnd> for_usage;  // These lie in the ranges, because forecasts need them.
};

UnendedRows find_unended_rows(sqlite::Connection& connection, std::uint64_t next_allocation,
                              ipam::TimeMs usage_since) {
  UnendedRows rows;
  NumberCheck numbers("allocation_ends", next_allocation);
  std::int64_t from = std::numeric_limits<std::int64_t>::min();
  connection.scan("allocation_ends", "", [&](std::span<const Row::Value> values) {
    const std::optional<AllocationEnd> end = confirmed_end(connection, Row(values));
    if (!end) return;
    numbers.see(end->id);
    if (end->days != 0 && end->time >= usage_since) return rows.for_usage.push_back(*end);
    const auto id = static_cast<std::int64_t>(end->id);
    if (from < id) rows.ranges.emplace_back(from, id - 1);
    from = id + 1;
  });
  rows.ranges.emplace_back(from, std::numeric_limits<std::int64_t>::max());
  return rows;
}

}  // namespace

// REQUIRES: the reservations are loaded, because the usage of a pool is counted separately.
void Database::load_allocations(ipam::StateMachine& machine) {
  const ipam::TimeMs usage_since = counters_.now - ipam::usage_days_max * midnights_apart_ms;
  const UnendedRows unended =
      find_unended_rows(connection_, counters_.next_allocation, usage_since);
  NumberCheck numbers("allocations", counters_.next_allocation);
  auto end = unended.for_usage.begin();
  OrderedWorker<RowBlock> worker([&](const RowBlock& rows) {
    rows.for_each([&](const Row& row) {
      while (end != unended.for_usage.end() && end->id < row.number(0)) ++end;
      const bool has_end = end != unended.for_usage.end() && end->id == row.number(0);
      if (has_end || is_ended_row(row)) {
        load_usage(row, has_end ? &*end : nullptr, machine.usage());
      } else {
        numbers.see(row.number(0));
        machine.load_allocation(read_allocation(row));
      }
    });
  });
  RowBlock block;
  connection_.scan("allocations", loaded_allocations_sql(usage_since), unended.ranges,
                   [&](std::span<const Row::Value> row) {
                     block.add(row);
                     if (block.size() == rows_per_block)
                       worker.give(std::exchange(block, block.empty_like()));
                   });
  worker.give(std::move(block));
  worker.finish();
}

}  // namespace state
