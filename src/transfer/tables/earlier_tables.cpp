#include "transfer/tables/earlier_tables.hpp"

#include <algorithm>
#include <utility>

#include "transfer/rows/columns.hpp"
#include "transfer/tables/cell_values.hpp"

namespace transfer {
namespace {

// This bounds the memory, and the work for each new table.
constexpr std::size_t earlier_tables_max = 32;

bool is_filled_cell(const std::string& cell) { return !cell.empty(); }

std::ptrdiff_t first_filled_of(const std::vector<std::string>& cells) {
  return std::ranges::find_if(cells, is_filled_cell) - cells.begin();
}

std::size_t filled_width_of(const std::vector<std::string>& cells) {
  return static_cast<std::size_t>(cells.rend() -
                                  std::find_if(cells.rbegin(), cells.rend(), is_filled_cell));
}

std::vector<std::string> folded_names_of(const CsvRecord& header) {
  std::vector<std::string> names(filled_width_of(header.cells));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = folded_heading(header.cells[i]);
  return names;
}

// Somebody may have copied only some of the names, or have added columns at the end.
bool repeats_names(const std::vector<std::string>& names, const std::vector<std::string>& earlier) {
  const std::size_t count = std::min(names.size(), earlier.size());
  bool has_name = false;
  for (std::size_t i = 0; i < count; ++i) {
    if (names[i].empty()) continue;
    if (names[i] != earlier[i]) return false;
    has_name = true;
  }
  return has_name;
}

// What was taken for the header may be the first row of data, if it has no name for the addresses.
bool lacks_headings(const CsvRecord& header, const std::vector<CsvRecord>& rows,
                    const ReadOptions& options) {
  if (match_header(header.cells, options).known > 0) return false;
  if (std::ranges::any_of(header.cells, mentions_address)) return true;
  for (const CsvRecord& row : rows)
    for (std::size_t i = 0; i < std::min(row.cells.size(), header.cells.size()); ++i)
      if (is_address_kind(kind_of_cell(row.cells[i]))) return header.cells[i].empty();
  return false;
}

}  // namespace

void EarlierTables::add(const std::string& sheet, const CsvRecord& header, std::size_t first_column,
                        const TableColumns& columns) {
  const auto may_be_secret = [](const TableColumn& one) { return one.secrecy != Secrecy::none; };
  if (header.is_empty() && std::ranges::none_of(columns, may_be_secret)) return;
  Table table{sheet, header.line, first_column, folded_names_of(header)};
  for (const TableColumn& column : columns) {
    if (table.key == SIZE_MAX && is_address_field(column.field)) {
      table.key = table.secrets.size();
      table.lists_hosts = column.field == "ip";
    }
    table.secrets.push_back({column.is_secret ? Secrecy::certain : column.secrecy,
                             may_be_secret(column) ? column.header : std::string()});
  }
  if (tables_.size() == earlier_tables_max) tables_.pop_back();
  tables_.push_front(std::move(table));
}

std::vector<InheritedSecret> EarlierTables::secrets_for(const CsvRecord& header,
                                                        const std::vector<CsvRecord>& rows,
                                                        const ReadOptions& options) const {
  if (tables_.empty()) return {};
  if (!lacks_headings(header, rows, options)) {
    const std::vector<std::string> names = folded_names_of(header);
    const auto same = std::ranges::find_if(
        tables_, [&names](const Table& table) { return repeats_names(names, table.names); });
    return same != tables_.end() ? same->secrets : std::vector<InheritedSecret>();
  }
  std::size_t width = 0;
  for (const CsvRecord& row : rows) width = std::max(width, filled_width_of(row.cells));
  // The rows continue the latest table that is wide enough, or else the latest with secrets.
  std::vector<InheritedSecret> narrower;
  for (const Table& table : tables_) {
    const auto shift = shift_of(table, rows);
    if (!shift) continue;
    std::vector<InheritedSecret> secrets = secrets_of_band(table, *shift);
    if (secrets.size() >= width) return secrets;
    const auto is_secret = [](const InheritedSecret& one) { return one.secrecy != Secrecy::none; };
    if (narrower.empty() && std::ranges::any_of(secrets, is_secret)) narrower = std::move(secrets);
  }
  return narrower;
}

std::optional<std::ptrdiff_t> EarlierTables::shift_of(const Table& table,
                                                      const std::vector<CsvRecord>& rows) {
  if (table.key == SIZE_MAX) return std::nullopt;
  const auto has_keys_at = [&](std::ptrdiff_t shift) {
    const auto key = static_cast<std::size_t>(static_cast<std::ptrdiff_t>(table.key) + shift);
    return std::ranges::any_of(rows, [&](const CsvRecord& row) {
      const CellKind kind = key < row.cells.size() ? kind_of_cell(row.cells[key]) : CellKind::empty;
      return is_address_kind(kind) && !(table.lists_hosts && kind == CellKind::prefix);
    });
  };
  const auto in_place = static_cast<std::ptrdiff_t>(table.first_column);
  if (has_keys_at(in_place)) return in_place;
  // Only one of the two sheets may have empty columns as a margin.
  std::ptrdiff_t margin = columns_max;
  for (const CsvRecord& row : rows)
    if (!row.is_empty()) margin = std::min(margin, first_filled_of(row.cells));
  const std::ptrdiff_t shift = margin - first_filled_of(table.names);
  return has_keys_at(shift) ? std::optional(shift) : std::nullopt;
}

std::vector<InheritedSecret> EarlierTables::secrets_of_band(const Table& table,
                                                            std::ptrdiff_t shift) const {
  std::vector<InheritedSecret> secrets;
  for (const Table& part : tables_) {
    if (part.line != table.line || part.sheet != table.sheet) continue;
    auto column = shift + static_cast<std::ptrdiff_t>(part.first_column) -
                  static_cast<std::ptrdiff_t>(table.first_column);
    for (const InheritedSecret& secret : part.secrets) {
      const auto index = static_cast<std::size_t>(column++);
      if (index >= columns_max) continue;  // It is also skipped if the column is negative.
      secrets.resize(std::max(secrets.size(), index + 1));
      secrets[index] = secret;
    }
  }
  return secrets;
}

}  // namespace transfer
