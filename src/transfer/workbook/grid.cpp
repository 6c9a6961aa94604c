#include "transfer/workbook/grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/unicode.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/workbook_options.hpp"
#include "transfer/text/limits.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

namespace {

// The overhead that each row and each cell counts toward the size limit, in addition to its text.
// The size limit therefore also limits the number of rows and cells.
constexpr std::size_t row_cost_bytes = 64;
constexpr std::size_t cell_cost_bytes = 16;
// The overhead that each column of a row counts toward the size limit, even if its cell is empty.
constexpr std::size_t column_cost_bytes = 4;

// Truncates a name or an error value that is repeated in messages.
std::string shortened_name(std::string_view text) {
  constexpr std::size_t name_bytes_max = 128;
  text = text.substr(0, name_bytes_max);
  while (!base::is_utf8(text)) text.remove_suffix(1);
  return std::string(text);
}

}  // namespace

void Grid::Tally::add(CellPlace place, std::string_view value) {
  if (count++ > 0) return;
  first = place;
  text = shortened_name(value);
}

std::string Grid::Tally::cells() const {
  if (count == 1) return "cell " + cell_name(first);
  return fmt::format("cell {} (and {} more like it)", cell_name(first), count - 1);
}

void Grid::count_sheet() {
  if (++sheet_count_ > sheets_max)
    stop(fmt::format("the workbook has more than {} sheets: split it", sheets_max));
}

void Grid::begin_sheet(std::string_view name) {
  count_sheet();
  sheet_ = {};
  sheet_.name = name.empty() ? fmt::format("Sheet{}", sheet_count_) : shortened_name(name);
  findings_.set_source(sheet_.name);
  findings_.ledger().begin_sheet(sheet_.name);
}

void Grid::end_sheet() {
  end_row();
  if (is_over()) return;
  if (sheet_.has_begun) sink_.end_sheet();
  if (const Tally& tally = sheet_.errors; tally.count > 0)
    findings_.warn(tally.first.row,
                   fmt::format("{} contains the error {:?} and was read as empty: fix its formula",
                               tally.cells(), tally.text));
  if (const Tally& tally = sheet_.addresses; tally.count > 0)
    findings_.warn(tally.first.row,
                   fmt::format("{} is a number with thousands separators and was read as the "
                               "address {}: format addresses as text", tally.cells(), tally.text));
  if (const Tally& tally = sheet_.uncalculated; tally.count > 0)
    findings_.refuse(tally.first.row,
                     fmt::format("{} has a formula whose result is not stored in the file: open "
                                 "the workbook in a spreadsheet program, recalculate it and save "
                                 "it", tally.cells()));
  if (const Tally& tally = sheet_.outside; tally.count > 0)
    findings_.refuse(tally.first.row,
                     fmt::format("{} is beyond the limit of {} columns: move or delete it",
                                 tally.cells(), columns_max));
  sheet_ = {};
  findings_.set_source({});
}

void Grid::skip_hidden_sheet(std::string_view name) {
  count_sheet();
  findings_.ledger().begin_sheet(shortened_name(name));
  if (findings_.options().omitted.contains(shortened_name(name), 0)) return;
  findings_.warn(0, fmt::format("the sheet {:?} is hidden and is not imported: unhide it if you "
                                "want to import it", shortened_name(name)));
}

void Grid::merge(const Merge& range) {
  if (sheet_.merges.size() < merges_max) return sheet_.merges.push_back(range);
  stop(fmt::format("the sheet has more than {} merged ranges: save it as CSV", merges_max));
}

void Grid::set(CellPlace place, std::string text) {
  if (text.empty() || is_over() || (!sheet_.is_export && stripped(text).empty())) return;
  if (place.row < sheet_.row || place.row == 0) {
    stop(damaged(fmt::format("cell {} is out of order", cell_name(place))));
    return;
  }
  if (place.row > sheet_.row) end_row();
  sheet_.row = place.row;
  if (!sheet_.is_export && stripped(text).size() != text.size()) text = std::string(stripped(text));
  charge(cell_cost_bytes + text.size());
  if (text.size() > record_bytes_max && findings_.omits(place.row)) text = shortened_name(text);
  if (text.size() > record_bytes_max) return refuse_long_cell(place);
  if (place.column >= columns_max) return note_unreadable(sheet_.outside, place);
  if (place.column >= sheet_.cells.size()) {
    sheet_.cells.reserve(sheet_.width);
    sheet_.cells.resize(place.column + 1);
  }
  sheet_.cells[place.column] = std::move(text);
}

void Grid::set_number(CellPlace place, double number, const NumberFormat& format, bool is_1904) {
  const auto address = format.has_separators ? address_in_number(number) : std::nullopt;
  if (address && !findings_.omits(place.row)) sheet_.addresses.add(place, *address);
  set(place, address ? *address : number_text(number, format, is_1904));
}

void Grid::set_error(CellPlace place, std::string_view error) {
  charge(cell_cost_bytes);
  note_unreadable(sheet_.errors, place, error);
}

void Grid::set_uncalculated(CellPlace place) {
  charge(cell_cost_bytes);
  note_unreadable(sheet_.uncalculated, place);
}

void Grid::note_unreadable(Tally& tally, CellPlace place, std::string_view text) {
  if (!findings_.omits(place.row)) tally.add(place, text);
  if (place.row < sheet_.row) return;
  if (place.row > sheet_.row) end_row();
  sheet_.row = place.row;
  sheet_.has_unreadable_cell = true;
}

void Grid::refuse_long_cell(CellPlace place) {
  findings_.stop(place.row,
                 fmt::format("cell {} is longer than 64 KiB: shorten it", cell_name(place)));
}

bool Grid::stop(std::string error) {
  findings_.stop(0, std::move(error));
  return false;
}

void Grid::charge(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ > bytes_max_ && !is_over()) stop(too_large("its cells take", bytes_max_));
}

// Finishes the current row. A row that only continues merged cells from above counts as empty. A
// title that is merged across several rows is therefore passed on only once.
void Grid::end_row() {
  if (std::exchange(sheet_.has_unreadable_cell, false) && sheet_.cells.empty())
    findings_.note_row(sheet_.row, {});
  if (sheet_.cells.empty() || is_over()) return;
  // Pad the row with empty cells to the width of the sheet, as a CSV export of the sheet would.
  sheet_.width = std::max(sheet_.width, sheet_.cells.size());
  sheet_.cells.resize(sheet_.width);
  charge(row_cost_bytes + sheet_.width * column_cost_bytes);
  std::vector<CsvRecord::Merge> merges = apply_merges();
  if (is_over()) return;
  sheet_.is_export = sheet_.is_export || is_export_header(sheet_.cells);
  if (!std::exchange(sheet_.has_begun, true)) sink_.begin_sheet(sheet_.name);
  sink_.add({sheet_.row, std::exchange(sheet_.cells, {}), {}, std::move(merges)});
}

// Applies the merged ranges to the current row. The first column of a range gets the range's value,
// and its other cells are cleared. Returns the ranges that have several columns.
std::vector<CsvRecord::Merge> Grid::apply_merges() {
  std::vector<std::string>& cells = sheet_.cells;
  sheet_.covers.resize(cells.size());
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (sheet_.covers[i].last_row < sheet_.row) continue;
    cells[i] = sheet_.covers[i].text;
    charge(cell_cost_bytes + cells[i].size());
  }
  for (auto& merges = sheet_.merges; !merges.empty(); merges.pop_front()) {
    const auto [first, last] = merges.front();
    if (first.row > sheet_.row) break;
    if (first.row < sheet_.row || first.column >= cells.size() || cells[first.column].empty())
      continue;
    charge(cells[first.column].size());
    if (is_over()) return {};
    sheet_.covers[first.column] = {last.row, cells[first.column], last.column};
    for (std::size_t i = first.column + 1; i <= last.column && i < cells.size(); ++i) {
      sheet_.covers[i] = {last.row, {}};
      cells[i].clear();
    }
  }
  std::vector<CsvRecord::Merge> wide;
  for (std::size_t i = 0; i < cells.size(); ++i)
    if (const Cover& cover = sheet_.covers[i];
        cover.last_row >= sheet_.row && cover.last_column > i)
      wide.push_back({i, cover.last_column + 1});
  return wide;
}

}  // namespace transfer::workbook
