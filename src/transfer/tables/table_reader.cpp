#include "transfer/tables/table_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/ascii.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/infoblox_table.hpp"
#include "transfer/tables/site_table.hpp"
#include "transfer/tables/table_stack.hpp"

namespace transfer {
namespace {

constexpr std::string_view separator_mark = "sep=";  // Excel reads the separator from this line.

// Statistics from parsing the file with one candidate separator. They are used to choose the
// separator.
struct CsvLayout {
  char separator = ',';
  std::size_t known = 0;         // The number of known column names in the best header.
  bool has_text_header = false;  // True if a row of text precedes the first row with an address.
  // The number of rows that have several cells, including a cell with only an address.
  std::size_t data_rows = 0;
  std::size_t rows = 0;
  bool is_infoblox = false;

  auto rank() const {
    return std::tuple(known > 0 || has_text_header, data_rows > 0, known, data_rows);
  }
};

bool names_separator(std::string_view text) {
  return base::equal_ignoring_case(text.substr(0, separator_mark.size()), separator_mark);
}

bool is_address_cell(const std::string& cell) {
  return is_address_kind(kind_of_cell(cell)) && mentions_in(cell).size() == 1 &&
         mentions_in(cell).front().end == cell.size();
}

CsvLayout csv_layout_with(char separator, std::string_view text, const ReadOptions& options) {
  CsvLayout layout{.separator = separator};
  CsvRecords records(separator);
  CsvRecord record;
  std::size_t texts_above = 0;
  for (std::size_t i = 0; i < title_rows_max; ++i) {
    if (!records.next(text, record) && !records.finish(record)) break;
    const HeaderMatch header = match_header(record.cells, options);
    if (header.is_clear || header.has_name) layout.known = std::max(layout.known, header.known);
    if (i == 0 && SiteTable::with_header(record, options))
      layout.known = std::max<std::size_t>(layout.known, 1);
    if (record.is_empty() || record.cells.front().starts_with('#')) continue;
    if (InfobloxTable::is_header(record) && record.cells.size() > 1) layout.is_infoblox = true;
    ++layout.rows;
    if (record.cells.size() > 1 && std::ranges::any_of(record.cells, is_address_cell)) {
      if (layout.data_rows++ == 0) layout.has_text_header = texts_above == record.cells.size();
    } else {
      const auto is_value = [](const std::string& cell) {
        return mentions_address(cell) || cell.contains('=');
      };
      texts_above = std::ranges::any_of(record.cells, is_value) ? 0 : record.cells.size();
    }
  }
  return layout;
}

CsvLayout csv_layout_of(std::string_view head, const ReadOptions& options) {
  std::string_view separators = ",;\t|";
  if (names_separator(head) && head.size() > separator_mark.size())
    separators = head.substr(separator_mark.size(), 1);
  CsvLayout best{.separator = separators.front()};
  for (const char separator : separators) {
    const CsvLayout layout = csv_layout_with(separator, head, options);
    if (layout.rank() > best.rank()) best = layout;
  }
  return best;
}

}  // namespace

Match TableReader::match(std::string_view head) {
  const CsvLayout layout = csv_layout_of(head, {});
  if (layout.is_infoblox) return Match::certain;
  const bool is_mostly_data = 2 * layout.data_rows >= layout.rows && layout.data_rows > 0;
  if (layout.known > 0 || (layout.has_text_header && is_mostly_data)) return Match::likely;
  return is_mostly_data ? Match::possible : Match::none;
}

bool TableReader::is_table(std::string_view head) { return match(head) >= Match::likely; }

void TableReader::feed(std::string_view text, Findings& findings) {
  if (!records_) records_.emplace(csv_layout_of(text, findings.options()).separator);
  ends_with_line_break_ = text.ends_with('\n');
  CsvRecord record;
  while (!findings.is_over() && records_->next(text, record))
    take(std::exchange(record, {}), records_->line() - 1, findings);
}

void TableReader::finish(Findings& findings) {
  CsvRecord record;
  if (records_ && !findings.is_over() && records_->finish(record))
    take(std::move(record), records_->line() - (ends_with_line_break_ ? 1 : 0), findings);
  sheet_.finish(findings);
}

void TableReader::take(CsvRecord record, std::uint64_t last_line, Findings& findings) {
  if (record.line == 1 && !record.cells.empty() && names_separator(record.cells.front())) return;
  // A stray quote joins the next lines to its row, and they must not be left out unnoticed.
  if (!record.error.empty() && findings.omits(record.line) && !findings.omits(last_line))
    findings.refuse_file(record.line, fmt::format("{}, so the row extends to line {}: correct the "
                                                  "quotes, or omit {}-{}", record.error, last_line,
                                                  record.line, last_line));
  for (auto line = record.line + 1; line <= last_line && !findings.omits(record.line); ++line) {
    if (!findings.omits(line)) continue;
    findings.refuse_file(record.line,
                         fmt::format("line {} cannot be omitted, because it continues this row: "
                                     "give the line on which a text editor shows each row's start",
                                     line));
    break;
  }
  // A cell with a stray quote may contain the secret columns of the next lines.
  if (!record.error.empty())
    for (std::string& cell : record.cells)
      if (cell.find_first_of("\n,;\t|") != std::string::npos) cell = "…";
  sheet_.add(std::move(record), findings);
}

}  // namespace transfer
