#include "transfer/tables/row_account.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/secret_columns.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {
namespace {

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
  const bool is_hex = text.contains(':');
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
    std::ranges::stable_sort(tables_, [](const RowAccount::Table& a, const RowAccount::Table& b) {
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
    if (row.state == RowState::used) account_.has_used_rows = true;
    if (row.state == RowState::unused) {
      std::string shape = without_numbers(text);
      by_shape_[shape].push_back({index, text});
      list_unused(row.position, std::move(text), std::move(shape));
    } else {
      alike_count_ = 0;
    }
    previous_ = row;
  }

  void finish() {
    for (RowAccount::Table& table : tables_)
      if (!table.rows.empty()) account_.tables.push_back(std::move(table));
    add_groups();
  }

 private:
  struct UnusedRow {
    std::size_t index = 0;
    std::string text;
  };

  // Adds the groups in the order of their first rows.
  void add_groups() {
    std::map<std::size_t, RowAccount::Group> groups;
    for (auto& [shape, rows] : by_shape_) {
      const bool is_folded = shape.empty() || rows.size() >= folded_rows_min;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        RowAccount::Group& group = groups[rows[is_folded ? 0 : i].index];
        const std::uint64_t position = sheet_.rows[rows[i].index].position;
        group.source = sheet_.name;
        (++group.count == 1 ? group.text : group.last_text) = std::move(rows[i].text);
        if (group.count == 1 || rows[i].index != rows[i - 1].index + 1)
          group.ranges.emplace_back(position, position);
        group.ranges.back().second = position;
      }
    }
    for (auto& [index, group] : groups) account_.groups.push_back(std::move(group));
  }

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

  // A cell beyond the last column counts as a part of that column.
  bool is_in_secret_column(std::size_t column, const RowLedger::Entry& row) const {
    const RowLedger::Table& table = table_at(column);
    if (row.position < table.heading || table.columns.empty()) return false;
    return table.columns[std::min(column - table.first_column, table.columns.size() - 1)].is_secret;
  }

  // A row that gave no object and has no address may hold headings that were not recognized, or
  // labels with their values. A word such as "Password" in it hides the cells below and beside it.
  // A stored cell is hidden only in a secret column, because the import warns only about those.
  void hide_secrets(const RowLedger::Entry& row, const RowLedger::Cells& stored,
                    bool may_have_labels, CellViews& cells) {
    const bool may_be_heading = has_several_cells(cells);
    bool follows_label = false;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const ColumnUse* const use = use_at(i, row);
      if (use != nullptr && row.position == table_at(i).heading) {
        secrets_[i] = use->is_secret || is_secret_heading(use->header) ||
                      (secrets_[i] && previous_.state == RowState::heading);
        // The first row of a table that continues another may have been taken for its headings.
        if (use->is_secret && !cells[i].empty() && use->header != cells[i] &&
            cells[i].size() <= preview_cell_bytes_max)
          cells[i] = masked_value;
        continue;
      }
      if (cells[i].empty()) continue;
      const bool is_label = (may_have_labels || use == nullptr) && is_secret_heading(cells[i]);
      if (is_label && may_have_labels && may_be_heading) secrets_.set(i);
      const bool is_place = use != nullptr && is_address_field(use->field) && !may_have_labels;
      const bool is_secret =
          (secrets_[i] || is_in_secret_column(i, row)) && !is_place && !row.is_prose;
      const bool is_stored = row.state == RowState::used && stored.marked[i] && use != nullptr &&
                             !use->field.empty() && use->field != "ignore";
      if (is_stored ? use->is_secret
                    : row.state != RowState::heading && (is_label || follows_label || is_secret))
        cells[i] = masked_value;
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
    hide_secrets(row, stored, may_have_labels, cells);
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
  void list_unused(std::uint64_t position, std::string text, std::string shape) {
    std::vector<RowAccount::Run>& runs = account_.unused;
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
  std::map<std::string, std::vector<UnusedRow>> by_shape_;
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
  std::ranges::stable_sort(
      account.groups,
      [](const RowAccount::Group& a, const RowAccount::Group& b) { return a.count < b.count; });
  account.groups.resize(std::min(account.groups.size(), unused_runs_max));
  return account;
}

}  // namespace transfer
