#include "transfer/tables/row_account.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/stable_sort.hpp"
#include "base/text.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {
namespace {

constexpr std::string_view hidden_cell = "•••";
constexpr std::size_t folded_rows_min = 4;
constexpr std::size_t unused_text_bytes_max = 300;  // The cells after this size are dropped.

using CellViews = std::vector<std::string_view>;

CellViews views_of_cells(const RowLedger::Cells& cells) {
  CellViews views;
  for (std::string_view rest = cells.text; !rest.empty();)
    views.push_back(base::take_until(rest, '\0'));
  return views;
}

bool has_several_cells(const CellViews& cells) {
  return std::ssize(cells) - std::ranges::count(cells, std::string_view()) > 1;
}

// Also matches "SNMP community", "PSK (guests)" and "Key: abc". Most cells pass through this test
// and the next one on the I/O thread, so neither examines each word.
bool has_secret_word(std::string_view text) {
  if (text.size() < 2) return false;
  if (is_secret_name(text)) return true;
  const std::string_view label =
      base::trim(text.substr(0, std::min({text.find(':'), text.find('='), text.find('(')})));
  const std::string_view word = label.substr(std::max(label.rfind(' ') + 1, label.rfind('_') + 1));
  return word.size() < text.size() && is_secret_name(word);
}

bool begins_with_full_address(std::string_view cell) {
  const std::size_t end = std::min({cell.find(' '), cell.find('/'), cell.find('-')});
  return ipam::parse_address(cell.substr(0, end)).has_value();
}

std::string addresses_in_cell(std::string_view cell) {
  std::string text;
  for (const Mention& mention : mentions_in(cell))
    if (ipam::parse_address(mention.first))
      text.append(text.empty() ? "" : " ")
          .append(cell.substr(mention.begin, mention.end - mention.begin));
  return text;
}

std::string without_numbers(std::string text) {
  const bool is_hex = text.find(':') != std::string::npos;
  std::erase_if(text,
                [=](char c) { return base::is_digit(c) || (is_hex && c >= 'a' && c <= 'f'); });
  return text;
}

// Offers the first row with several cells as headings, so that the user can map its columns.
RowLedger::Table unrecognized_table_of(const RowLedger::Sheet& sheet) {
  if (sheet.cells.empty() || !sheet.tables.empty()) return {};
  auto found = std::ranges::find_if(sheet.cells, has_several_cells, views_of_cells);
  if (found == sheet.cells.end()) found = sheet.cells.begin();
  RowLedger::Table table;
  table.heading = sheet.rows[static_cast<std::size_t>(found - sheet.cells.begin())].position;
  for (const std::string_view cell : views_of_cells(*found))
    table.columns.push_back({column_header(cell, table.columns.size()), {}});
  return table;
}

// Adds the rows of one sheet to the account, from top to bottom.
class SheetAccount {
 public:
  SheetAccount(const RowLedger::Sheet& sheet, RowDetail detail, RowAccount& account)
      : sheet_(sheet), detail_(detail), account_(account) {
    tables_.reserve(sheet.tables.size() + 1);
    tables_.push_back({sheet.name, unrecognized_table_of(sheet)});
    for (const RowLedger::Table& table : sheet.tables) tables_.push_back({sheet.name, table});
    base::stable_sort(tables_, [](const RowAccount::Table& a, const RowAccount::Table& b) {
      return a.layout.start < b.layout.start;
    });
    // The rows above all tables are shown with the first one.
    if (tables_.size() > 1) tables_[1].layout.start = 0;
  }

  void add(std::size_t index, bool is_refused) {
    RowLedger::Entry row = sheet_.rows[index];
    if (is_refused && row.state == RowState::used) row.state = RowState::refused;
    std::string text;
    if (index < sheet_.cells.size())
      text = add_cells(row, sheet_.cells[index]);
    else
      account_.is_truncated = true;
    ++account_.counts[row.state == RowState::heading ? RowState::used : row.state];
    if (row.state == RowState::unused)
      list_unused(row.position, std::move(text));
    else
      alike_count_ = 0;
    previous_ = row;
  }

  void finish() {
    for (RowAccount::Table& table : tables_)
      if (!table.rows.empty()) account_.tables.push_back(std::move(table));
  }

 private:
  void enter_tables(std::uint64_t position) {
    for (; entered_ < tables_.size() && tables_[entered_].layout.start <= position; ++entered_) {
      const RowLedger::Table& table = tables_[entered_].layout;
      for (std::size_t i = table.first_column; i < table.end_column; ++i) owners_[i] = entered_;
    }
  }

  const RowLedger::Table& table_at(std::size_t column) const {
    return tables_[owners_[column]].layout;
  }

  // Returns nullptr if the column has no heading above this row.
  const ColumnUse* use_at(std::size_t column, const RowLedger::Entry& row) const {
    const RowLedger::Table& table = table_at(column);
    const std::size_t index = column - table.first_column;
    if (row.is_prose || row.position < table.heading || index >= table.columns.size())
      return nullptr;
    return &table.columns[index];
  }

  // A row that gave no object and has no address may hold headings that were not recognized, or
  // labels with their values. A word such as "Password" in it hides the cells below and beside it.
  void hide_secrets(const RowLedger::Entry& row, bool may_have_labels, CellViews& cells) {
    const bool may_be_heading = has_several_cells(cells);
    bool follows_label = false;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const ColumnUse* const use = use_at(i, row);
      if (use != nullptr && row.position == table_at(i).heading) {
        secrets_[i] = has_secret_word(use->header) ||
                      (secrets_[i] && previous_.state == RowState::heading);
        continue;
      }
      if (cells[i].empty()) continue;
      const bool is_label = (may_have_labels || use == nullptr) && has_secret_word(cells[i]);
      if (is_label && may_have_labels && may_be_heading) secrets_.set(i);
      const bool is_place = use != nullptr && is_address_field(use->field) && !may_have_labels;
      const bool is_secret = secrets_[i] && !is_place && !row.is_prose;
      if (row.state != RowState::heading && (is_label || follows_label || is_secret))
        cells[i] = hidden_cell;
      follows_label = is_label;
    }
  }

  // Passes each part of the row to its table. Returns the text of the parts that were not used.
  std::string add_cells(RowLedger::Entry& row, const RowLedger::Cells& stored) {
    enter_tables(row.position);
    CellViews cells = views_of_cells(stored);
    if (cells.empty()) cells.emplace_back();
    const bool may_have_labels =
        row.state != RowState::used && std::ranges::none_of(cells, begins_with_full_address);
    // Markdown takes the first row of a table as its headings, even if it lists a host.
    if (row.state == RowState::heading && !may_have_labels) row.state = RowState::unused;
    if (row.state == RowState::heading || row.state == RowState::used)
      is_below_headings_ = true;
    else if (may_have_labels && has_several_cells(cells) && row.position > previous_.position + 1)
      is_below_headings_ = false;
    hide_secrets(row, may_have_labels, cells);
    const RowState marked = row.state;
    std::string text;
    for (std::size_t first = 0, end = 0; first < cells.size(); first = end) {
      bool is_filled = cells.size() == 1;
      for (; end < cells.size() && owners_[end] == owners_[first]; ++end)
        is_filled = is_filled || !cells[end].empty();
      if (!is_filled) continue;
      const RowState state =
          marked >= RowState::refused || stored.marked[first] ? marked : RowState::unused;
      if (state == RowState::unused) {
        row.state = state;
        for (std::size_t i = first; i < end; ++i) append_text(text, cells[i], i, row);
      }
      if (detail_ != RowDetail::tables) continue;
      CellViews part(end - table_at(first).first_column);
      for (std::size_t i = first; i < end; ++i) part[i - table_at(first).first_column] = cells[i];
      tables_[owners_[first]].rows.push_back({row.position, state, std::move(part)});
    }
    return text;
  }

  void append_text(std::string& text, std::string_view cell, std::size_t column,
                   const RowLedger::Entry& row) const {
    const ColumnUse* const use = use_at(column, row);
    // Users are advised to map secret columns to `ignore`.
    if (cell.empty() || text.size() > unused_text_bytes_max || (use && use->field == "ignore"))
      return;
    const RowLedger::Table& table = table_at(column);
    const bool is_shown = detail_ != RowDetail::log ||
                          (use != nullptr && table.has_known_headings && is_below_headings_ &&
                           use->header != column_header({}, column - table.first_column));
    const std::string shown = is_shown ? std::string(cell) : addresses_in_cell(cell);
    if (!shown.empty()) text.append(text.empty() ? "" : " | ").append(shown);
  }

  // Only similar rows are folded, so that a host stands out among free addresses.
  void list_unused(std::uint64_t position, std::string text) {
    std::vector<RowAccount::Run>& runs = account_.unused;
    std::string shape = without_numbers(text);
    alike_count_ = shape == shape_ ? alike_count_ + 1 : 1;
    shape_ = std::move(shape);
    if (alike_count_ < (text.empty() ? 2 : folded_rows_min)) {
      if (runs.size() < unused_runs_max)
        runs.push_back({sheet_.name, position, std::move(text)});
      else
        alike_count_ = 0;
      if (alike_count_ == 1) run_ = runs.size() - 1;
      return;
    }
    runs.resize(run_ + 1);
    runs.back().count = alike_count_;
    runs.back().last_position = position;
    runs.back().last_text = std::move(text);
  }

  const RowLedger::Sheet& sheet_;
  const RowDetail detail_;
  RowAccount& account_;
  std::vector<RowAccount::Table> tables_;  // The first one takes what belongs to no other.
  std::size_t entered_ = 0;                // The number of tables that have begun.
  std::array<std::size_t, columns_max> owners_ = {};  // The current table of each column.
  std::bitset<columns_max> secrets_;
  RowLedger::Entry previous_;
  bool is_below_headings_ = true;  // False if an unrecognized table may have begun after a gap.
  // The latest `alike_count_` rows are unused and have this shape. `run_` lists the first of them.
  std::string shape_;
  std::size_t alike_count_ = 0;
  std::size_t run_ = 0;
};

}  // namespace

RowAccount account_for_rows(const RowLedger& ledger, const RowsBySheet& refused, RowDetail detail) {
  RowAccount account;
  account.is_complete = ledger.is_complete();
  for (const RowLedger::Sheet& sheet : ledger.sheets()) {
    std::size_t count = sheet.rows.size();
    // The readers look ahead, so they had not judged the last rows when they stopped.
    if (!ledger.is_complete() && &sheet == &ledger.sheets().back())
      while (count > 0 && (sheet.rows[count - 1].state == RowState::unused ||
                           sheet.rows[count - 1].state == RowState::omitted))
        --count;
    const auto found = refused.find(sheet.name);
    SheetAccount rows(sheet, detail, account);
    for (std::size_t i = 0; i < count; ++i)
      rows.add(i, found != refused.end() && found->second.contains(sheet.rows[i].position));
    rows.finish();
  }
  return account;
}

}  // namespace transfer
