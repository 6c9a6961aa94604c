#include "transfer/tables/table_stack.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/spreadsheet_values.hpp"

namespace transfer {
namespace {

std::string_view grid_cell(const CsvRecord& record, std::size_t column) {
  return column < record.cells.size() ? std::string_view(record.cells[column]) : std::string_view();
}

bool begins_like_number(std::string_view cell) { return cell.find_first_of("0123456789.") == 0; }

// Joins a header that spans two rows. A name in the upper row also applies to the empty cells on
// its right. For example, "DHCP" can stand above both "Start" and "End".
CsvRecord joined_header(const CsvRecord& upper, CsvRecord lower) {
  lower.cells.resize(std::max(lower.cells.size(), upper.cells.size()));
  std::string group;
  for (std::size_t i = 0; i < lower.cells.size(); ++i) {
    std::string& name = lower.cells[i];
    if (!grid_cell(upper, i).empty()) group = upper.cells[i];
    if (name.empty()) {
      name = grid_cell(upper, i);
      group.clear();
    } else if (std::string both = group + " " + name;
               !group.empty() && !table_field_of(both).empty()) {
      name = std::move(both);
    }
  }
  return lower;
}

// The first cell of a comment is its text.
void warn_of_commented_addresses(const CsvRecord& row, Findings& findings) {
  std::string addresses;
  for (std::size_t i = 1; i < row.cells.size(); ++i)
    if (is_address_kind(kind_of_cell(row.cells[i])))
      addresses += fmt::format("{}{:.50}", addresses.empty() ? "" : ", ", row.cells[i]);
  if (!addresses.empty())
    findings.warn(row.line, fmt::format("the row with {:.300} is not imported, because it begins "
                                        "with \"#\", like a comment: if it is in use, remove that "
                                        "sign",
                                        addresses));
}

}  // namespace

TableStack::GridRow TableStack::classify(CsvRecord record, const ReadOptions& options) {
  GridRow row{.record = std::move(record)};
  // A failed formula begins with "#", like a comment. A lookup usually fails in the whole row.
  if (is_formula_error(grid_cell(row.record, 0)))
    for (std::string& cell : row.record.cells)
      if (is_formula_error(cell)) cell.clear();
  const std::vector<std::string>& cells = row.record.cells;
  CellKind first_kind = CellKind::empty;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (cells[i].empty() || (++row.filled > 1 && row.address != SIZE_MAX)) continue;
    const CellKind kind = kind_of_cell(cells[i]);
    if (row.filled == 1) first_kind = kind;
    if (!is_address_kind(kind)) continue;
    row.address = i;
    row.is_prefix = kind == CellKind::prefix;
  }
  if (row.filled == 0 && row.record.error.empty()) return row;
  const bool has_address = row.address != SIZE_MAX;
  const bool is_text = first_kind == CellKind::text;
  const bool has_labels = is_text && row.filled % 2 == 0 && has_labelled_values(row.record);
  if (!has_address && !has_labels && first_kind != CellKind::number)
    row.header = match_header(cells, options);
  const bool is_comment = grid_cell(row.record, 0).starts_with('#');
  if (!row.record.error.empty())
    row.shape = Shape::data;
  else if (row.header.is_clear)
    row.shape = Shape::header;
  else if (is_comment && (cells.front() != "#" || has_address))
    row.shape = Shape::comment;
  else if (has_labels || (row.filled == 1 && (is_text || row.is_prefix)))
    row.shape = Shape::title;
  else
    row.shape = has_address ? Shape::data : Shape::text;
  return row;
}

void TableStack::add(CsvRecord record, Findings& findings) {
  GridRow row = classify(std::move(record), findings.options());
  if (row.shape == Shape::blank && !waiting_.empty() && waiting_.back().shape == Shape::blank)
    return;
  waiting_.push_back(std::move(row));
  while (waiting_.size() > title_rows_max) take_first(findings);
}

bool TableStack::finish(Findings& findings) {
  while (!waiting_.empty() && !findings.is_over()) take_first(findings);
  close(findings);
  add_title(std::exchange(title_, {}), {.creates_networks = false}, findings);
  return has_table_;
}

void TableStack::take_first(Findings& findings) {
  GridRow& row = waiting_.front();
  const bool is_repeated = table_ && title_.empty() && row.record.cells == header_;
  const bool is_comment =
      row.shape == Shape::comment || (row.shape == Shape::header && table_ &&
                                      row.record.cells[0].starts_with("# "));
  if (row.shape == Shape::blank || is_repeated || is_comment) {
    if (is_repeated && row.filled > 0) findings.ledger().mark(row.record.line, RowState::heading);
    if (is_comment) warn_of_commented_addresses(row.record, findings);
    if (!is_comment) follows_gap_ = row.shape == Shape::blank;
  } else if (!row.record.error.empty() && !table_) {
    findings.refuse(row.record.line, row.record.error);
  } else if (is_export_) {
    add_to_table(findings);
  } else if (has_second_header_row()) {
    if (row.shape != Shape::header) findings.ignore("line above the header");
    else findings.ledger().mark(row.record.line, RowState::heading);
    remember_above({row.record, false});
    open(joined_header(row.record, std::move(waiting_[1].record)), findings);
    waiting_.pop_front();
  } else if ((is_new_header(0) && (row.filled > 1 || !is_header_ahead())) || is_unknown_header()) {
    open(std::move(row.record), findings);
  } else if (starts_headerless_table()) {
    open({row.record.line, std::vector<std::string>(row.record.cells.size()), {}}, findings);
    add_to_table(findings);
  } else if (table_ && (continues_table(row, follows_gap_) || !is_header_ahead())) {
    add_to_table(findings);
  } else {
    add_to_title(findings);
  }
  waiting_.pop_front();
}

bool TableStack::is_new_header(std::size_t index) const {
  if (index >= waiting_.size() || waiting_[index].shape != Shape::header) return false;
  const GridRow& row = waiting_[index];
  if (!table_) return true;
  // The row is not a header if its cell in the address column looks like data. This check is needed
  // because a data row can also contain words such as "Router" and "Network".
  const std::string_view key = grid_cell(row.record, key_);
  if (begins_like_number(key) || (!key.empty() && says_no_address(key))) return false;
  const bool is_apart = index == 0 ? follows_gap_ || !has_rows_
                                   : waiting_[index - 1].shape != Shape::data;
  if (row.header.known > 1 && !key.empty()) return true;
  return is_apart && has_keys_below(index);
}

bool TableStack::has_keys_below(std::size_t index) const {
  const std::size_t key = waiting_[index].header.key;
  std::size_t below = index + 1;
  if (below < waiting_.size() && waiting_[below].shape == Shape::blank) ++below;
  if (key == SIZE_MAX || below >= waiting_.size()) return true;
  const std::string_view cell = grid_cell(waiting_[below].record, key);
  return begins_like_number(cell) || mentions_address(cell);
}

bool TableStack::has_second_header_row() const {
  const GridRow& upper = waiting_.front();
  if (waiting_.size() < 2 || upper.filled < 2 || upper.address != SIZE_MAX ||
      upper.shape == Shape::title || upper.record.cells == waiting_[1].record.cells)
    return false;
  const GridRow& lower = waiting_[1];
  if (lower.filled < 2 || lower.address != SIZE_MAX || grid_cell(upper.record, 0) == "type")
    return false;
  if (!is_new_header(0))
    return is_new_header(1) && (!table_ || !continues_table(upper, follows_gap_));
  if (is_new_header(1) && has_keys_below(1)) return true;
  // The two rows form one header if the lower row names the columns below a merged cell of the
  // upper row.
  for (std::size_t i = 1; i < lower.record.cells.size(); ++i)
    if (is_one_of(grid_cell(upper.record, i), {"", grid_cell(upper.record, i - 1)}) &&
        !lower.record.cells[i].empty() && !lower.record.cells[i - 1].empty())
      return std::ranges::none_of(lower.record.cells, begins_like_number);
  return false;
}

// Returns whether only titles lie between the first waiting row and the next header.
bool TableStack::is_header_ahead() const {
  for (std::size_t i = 1; i < waiting_.size(); ++i) {
    if (is_new_header(i)) return true;
    const bool is_row = table_ ? continues_table(waiting_[i], true)
                               : waiting_.front().shape == Shape::header &&
                                     waiting_[i].address != SIZE_MAX && waiting_[i].filled == 1 &&
                                     !waiting_[i].is_prefix;
    const bool is_repeated = waiting_[i].record.cells == waiting_.front().record.cells;
    if (is_row || (is_repeated && waiting_.front().shape == Shape::header)) return false;
  }
  return false;
}

std::size_t TableStack::data_rows_from(std::size_t index) const {
  std::size_t end = index;
  while (end < waiting_.size() && waiting_[end].address != SIZE_MAX &&
         waiting_[end].address == waiting_[index].address)
    ++end;
  return end - index;
}

// Returns whether the first buffered row is a header with unknown column names. A row counts as
// such a header if it has text above a column of addresses.
bool TableStack::is_unknown_header() const {
  constexpr std::size_t convincing_rows = 3;
  const GridRow& row = waiting_.front();
  if (row.address != SIZE_MAX || row.shape == Shape::data || (table_ && !follows_gap_))
    return false;
  const std::size_t rows = data_rows_from(1);
  if (rows == 0)
    return !table_ && !setting_.is_embedded && row.header.has_name && !is_header_ahead();
  const std::string_view above = grid_cell(row.record, waiting_[1].address);
  if (says_no_address(above) || begins_like_number(above) || mentions_address(above) ||
      2 * row.filled <= waiting_[1].filled || has_labelled_values(waiting_[1].record))
    return false;
  if (table_) return row.filled > 1 && row.filled >= waiting_[1].filled;
  return rows >= convincing_rows || !is_header_ahead();
}

bool TableStack::starts_headerless_table() const {
  const GridRow& row = waiting_.front();
  if (table_ || row.address == SIZE_MAX || is_header_ahead()) return false;
  if (row.shape == Shape::data) return !setting_.is_embedded || data_rows_from(0) > 1;
  if (row.filled > 1) return false;
  // A row with only a network starts a list of networks if the next row also has only a network. If
  // hosts follow instead, the row is the title of those hosts.
  return waiting_.size() > 1 ? waiting_[1].is_prefix && waiting_[1].filled == 1
                             : !setting_.is_embedded;
}

bool TableStack::continues_table(const GridRow& row, bool follows_gap) const {
  switch (row.shape) {
    case Shape::blank:
    case Shape::comment: return false;
    case Shape::data: return lists_networks_ || !row.is_prefix;
    case Shape::title:
      if (row.filled > 1) return !follows_gap;
      if (!names_network(title_line_of(row.record).text)) return !follows_gap;
      return !follows_gap && lists_networks_ && row.address == key_;
    case Shape::header:
    case Shape::text: break;
  }
  return !follows_gap || begins_like_number(grid_cell(row.record, key_));
}

void TableStack::open(CsvRecord header, Findings& findings) {
  close(findings);
  header_ = header.cells;
  const HeaderMatch match = match_header(header_, findings.options());
  key_ = match.key;
  lists_networks_ =
      match.is_key_mapped_to_cidr || table_field_of(grid_cell(header, key_)) == "cidr";
  is_export_ = is_export_header(header_) || (header_.size() > 3 && header_[0] == "type" &&
                                             header_[1] == "name" && header_[2] == "vrf");
  has_rows_ = false;
  follows_gap_ = false;
  TableSetting setting = setting_;
  setting.title = std::exchange(title_, {});
  setting.above = std::exchange(above_, {});
  table_.emplace(std::move(header), std::move(setting));
}

void TableStack::remember_above(UpperRow row) {
  constexpr std::size_t upper_rows_max = 3;
  if (above_.size() == upper_rows_max) above_.erase(above_.begin());
  above_.push_back(std::move(row));
}

void TableStack::close(Findings& findings) {
  if (table_ && table_->finish(findings)) has_table_ = true;
  table_.reset();
}

void TableStack::add_to_title(Findings& findings) {
  if (title_.size() >= title_rows_max) {
    add_title({title_.front()}, {.creates_networks = false}, findings);
    title_.erase(title_.begin());
  }
  title_.push_back(title_line_of(waiting_.front().record));
  remember_above({waiting_.front().record});
  follows_gap_ = true;
}

void TableStack::add_to_table(Findings& findings) {
  GridRow& row = waiting_.front();
  if (!has_rows_ && row.address != SIZE_MAX) {
    if (key_ == SIZE_MAX) key_ = row.address;
    lists_networks_ = lists_networks_ || (row.is_prefix && row.filled > 1);
  }
  has_rows_ = true;
  follows_gap_ = false;
  // Without an empty row between two tables, a title of the second looks like a row of the first.
  if (row.shape == Shape::title && row.address == SIZE_MAX)
    remember_above({row.record});
  else
    above_.clear();
  if (table_) table_->add(std::move(row.record), findings);
}

}  // namespace transfer
