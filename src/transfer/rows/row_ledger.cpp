#include "transfer/rows/row_ledger.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace transfer {
namespace {

// These count toward the size limit in addition to the text, so that it also limits their number.
constexpr std::size_t ledger_row_bytes = 128;
constexpr std::size_t ledger_cell_bytes = 8;
// A count needs cells only to find the unused part of a row whose tables stand side by side.
constexpr std::size_t counted_cells_bytes_max = 2u << 20;

void append_preview_cell(std::string& text, std::string_view cell) {
  std::size_t end = std::min({cell.size(), cell.find('\0'), preview_cell_bytes_max});
  while (end > 0 && end < cell.size() && (cell[end] & 0xc0) == 0x80) --end;
  text.append(cell.substr(0, end)).append(end < cell.size() ? "…" : "").push_back('\0');
}

}  // namespace

void RowLedger::enable_unused_count() {
  bytes_max_ = counted_cells_bytes_max;
  forgets_used_rows_ = true;
}

void RowLedger::add_row(Entry entry, const std::vector<std::string>& cells) {
  Sheet& sheet = sheets_.back();
  sheet.last_position = entry.position;
  if (!is_preview()) return;
  if (forgets_used_rows_ && sheet.rows.size() == sheet.rows.capacity()) {
    const auto is_used = [](const Entry& row) { return row.state == RowState::used; };
    sheet.rows.erase(
        std::remove_if(sheet.rows.begin() + std::ssize(sheet.cells), sheet.rows.end(), is_used),
        sheet.rows.end());
    sheet.rows.reserve(2 * sheet.rows.size());
  }
  sheet.rows.push_back(entry);
  if (bytes_ > bytes_max_) return;
  std::size_t count = std::min(cells.size(), columns_max);
  while (count > 0 && cells[count - 1].empty()) --count;
  std::string text;
  for (std::size_t i = 0; i < count; ++i) append_preview_cell(text, cells[i]);
  bytes_ += ledger_row_bytes + count * ledger_cell_bytes + text.size();
  sheet.cells.push_back({std::move(text)});
}

void RowLedger::select_columns(std::size_t first, std::size_t end) {
  first_column_ = first;
  end_column_ = std::min(end, columns_max);
}

void RowLedger::mark(std::uint64_t position, RowState state) {
  Sheet& sheet = sheets_.back();
  const auto row = std::ranges::lower_bound(sheet.rows, position, {}, &Entry::position);
  if (row == sheet.rows.end() || row->position != position) return;
  row->state = std::max(row->state, state);
  const auto index = static_cast<std::size_t>(row - sheet.rows.begin());
  if (index >= sheet.cells.size()) return;
  const std::bitset<columns_max> all = ~std::bitset<columns_max>();
  sheet.cells[index].marked |= (all << first_column_) & ~(all << end_column_);
}

void RowLedger::add_table(Table table) {
  if (table.is_recognized) mark(table.heading, RowState::heading);
  Sheet& sheet = sheets_.back();
  // Beyond the size limit, a table is needed only if some of its cells were kept.
  if (!is_preview() || (sheet.cells.size() < sheet.rows.size() &&
                        table.start >= sheet.rows[sheet.cells.size()].position))
    return;
  table.first_column = first_column_;
  table.end_column = end_column_;
  if (!sheet.tables.empty() && sheet.tables.back().heading == table.heading &&
      sheet.tables.back().first_column == first_column_ && !sheet.tables.back().is_recognized) {
    table.start = sheet.tables.back().start;
    sheet.tables.pop_back();
  }
  for (const ColumnUse& column : table.columns) bytes_ += ledger_row_bytes + column.header.size();
  sheet.tables.push_back(std::move(table));
}

void RowLedger::replace_column(std::uint64_t position, std::size_t index, const ColumnUse& column) {
  std::vector<Table>& tables = sheets_.back().tables;
  const auto table = std::find_if(tables.rbegin(), tables.rend(), [&](const Table& one) {
    return one.first_column == first_column_ && one.start <= position;
  });
  if (table != tables.rend() && (table->heading == position || table->heading == 0) &&
      index < table->columns.size())
    table->columns[index] = column;
}

}  // namespace transfer
