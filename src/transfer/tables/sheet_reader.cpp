#include "transfer/tables/sheet_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/incomplete_exports.hpp"
#include "transfer/tables/infoblox_table.hpp"
#include "transfer/tables/site_table.hpp"
#include "transfer/tables/table_dialects.hpp"
#include "transfer/tables/table_stack.hpp"

namespace transfer {
namespace {

// The number of rows that are buffered before they are split into columns. A later header may show
// that these rows belong to several tables side by side.
constexpr std::size_t undivided_rows_max = 8;

std::vector<std::string> cells_between(const CsvRecord& record, std::size_t begin,
                                       std::size_t end) {
  const auto at = [&record](std::size_t index) {
    return record.cells.begin() + static_cast<std::ptrdiff_t>(std::min(index, record.cells.size()));
  };
  return {at(begin), at(end)};
}

CsvRecord part_of_row(const CsvRecord& record, std::size_t begin, std::size_t end) {
  CsvRecord part{record.line, cells_between(record, begin, end), {}};
  for (const CsvRecord::Merge& merge : record.merges)
    if (merge.first >= begin && merge.first < end)
      part.merges.push_back({merge.first - begin, merge.end - begin});
  return part;
}

// Returns the first column of each table that has its header in this row. A new table begins after
// an empty column, or at a repetition of the first column name.
std::vector<std::size_t> table_starts_in(const CsvRecord& record, const ReadOptions& options) {
  std::vector<std::size_t> starts;
  const std::vector<std::string>& cells = record.cells;
  if (!match_header(cells, options).is_clear) return starts;
  for (std::size_t begin = 0, end = 1; begin < cells.size(); begin = end++) {
    if (cells[begin].empty()) continue;
    while (end < cells.size() && !cells[end].empty() && cells[end] != cells[begin]) ++end;
    if (end - begin > 1 && match_header(cells_between(record, begin, end), options).is_clear)
      starts.push_back(begin);
  }
  return starts;
}

// Returns whether the row could hold the titles of `count` tables that are side by side.
bool may_be_title_row(const CsvRecord& record, std::size_t count) {
  std::size_t filled = 0;
  for (const std::string& cell : record.cells) {
    const CellKind kind = kind_of_cell(cell);
    if (is_address_kind(kind) && kind != CellKind::prefix) return has_labelled_values(record);
    if (!cell.empty()) ++filled;
  }
  return filled <= count || has_labelled_values(record);
}

// Returns whether the row has at most one value, and no address.
bool is_plain_title(const CsvRecord& record) {
  return record.error.empty() && std::ranges::none_of(record.cells, mentions_address) &&
         std::ranges::count(record.cells, "") + 1 >= std::ssize(record.cells);
}

}  // namespace

// Splits the sheet into groups of adjacent columns, and passes each group to a TableStack.
class SheetReader::Grid {
 public:
  explicit Grid(TableSetting setting) : setting_(std::move(setting)) {
    setting_.ranges = &ranges_;
    if (setting_.earlier == nullptr) setting_.earlier = &earlier_;
    stacks_.emplace_back(setting_);
  }

  void add(CsvRecord record, Findings& findings) {
    if (!std::exchange(is_checked_, true)) {
      check_column_corrections(findings);
      // phpIPAM's list of sections is skipped, because a section name such as "IPv6" or "VLAN"
      // would be mistaken for a table header.
      is_skipped_ = lists_phpipam_names(setting_.sheet_name, record.cells);
    }
    if (findings.is_over() || is_skipped_) return;
    if (may_list_sites_ && (!is_plain_title(record) || waiting_.size() >= undivided_rows_max)) {
      may_list_sites_ = false;
      sites_ = SiteTable::with_header(record, findings.options());
    }
    if (!sites_) return add_address_row(std::move(record), findings);
    if (has_table) return sites_->take(record, setting_.is_embedded, findings);
    site_sample_.push_back(std::move(record));
    if (site_sample_.size() > title_rows_max) judge_site_sample(findings);
  }

  void finish(Findings& findings) {
    if (!site_sample_.empty()) judge_site_sample(findings);
    while (!waiting_.empty()) pass_on(findings);
    finish_stacks(findings);
    if (infoblox_) infoblox_->finish(findings);
    if (has_table || (!has_content_ && !is_skipped_)) return;
    if (setting_.is_embedded) {
      std::string text = fmt::format("the sheet {:?} is not imported, because it has no table of "
                                     "networks or addresses", setting_.sheet_name);
      if (!is_skipped_ && is_one_of(setting_.sheet_name, {"VLANs", "VRFs", "Sections"}))
        text += fmt::format(". {}", phpipam_language_advice);
      return findings.warn(0, std::move(text));
    }
    findings.refuse_file(1, "no header line was found: add a line of column names above the "
                            "values, including cidr, ip, start or name");
  }

  bool has_table = false;

 private:
  // Decides whether the rows below a header such as "Site,Address" list sites or IP addresses.
  void judge_site_sample(Findings& findings) {
    std::vector<CsvRecord> rows = std::exchange(site_sample_, {});
    CsvRecord header = std::move(rows.front());
    rows.erase(rows.begin());
    has_table = sites_->fits(rows);
    if (has_table) {
      std::vector<UpperRow> above;
      above.reserve(waiting_.size());
      for (const CsvRecord& title : waiting_) above.push_back({title});
      sites_->judge_columns(header, above, rows, findings);
      for (const CsvRecord& title : std::exchange(waiting_, {}))
        if (!title.is_empty()) findings.ignore("line above the header");
    } else {
      sites_.reset();
      add(std::move(header), findings);
    }
    for (CsvRecord& row : rows) add(std::move(row), findings);
  }

  void add_address_row(CsvRecord record, Findings& findings) {
    if (infoblox_ || InfobloxTable::is_header(record)) return add_infoblox(record, findings);
    // Insert an empty row if row numbers were skipped, because a workbook may omit its empty rows.
    if (setting_.is_embedded && record.line > line_ + 1) waiting_.push_back({line_ + 1, {}, {}});
    line_ = record.line;
    has_content_ = has_content_ || !record.is_empty();
    divide(record, findings);
    waiting_.push_back(std::move(record));
    while (waiting_.size() > undivided_rows_max) pass_on(findings);
  }

  void add_infoblox(const CsvRecord& record, Findings& findings) {
    if (!infoblox_) {
      infoblox_.emplace();
      findings.ledger().add_table({.start = record.line, .is_recognized = true});
    }
    has_table = true;
    if (!record.error.empty()) return findings.refuse(record.line, record.error);
    if (!record.is_empty()) infoblox_->take(record, findings);
  }

  // Checks whether the row is a header whose tables begin at other columns than the current ones.
  // If so, replaces the TableStacks with one new stack for each table.
  void divide(const CsvRecord& header, Findings& findings) {
    std::vector<std::size_t> starts = table_starts_in(header, findings.options());
    if (starts.empty()) return;
    const bool follows_table = std::exchange(has_header_, true);
    if (starts.size() == 1) {
      const auto next = std::ranges::upper_bound(starts_, starts.front());
      if (next == starts_.end() || *next >= header.cells.size() || header.cells[*next].empty())
        return;
    }
    starts.front() = 0;
    if (starts == starts_) return;
    const auto is_title = [&starts](const CsvRecord& row) {
      return may_be_title_row(row, starts.size());
    };
    // Pass buffered rows to the previous table until only possible titles remain. If there is no
    // previous table, all buffered rows count as titles.
    while (follows_table && !std::ranges::all_of(waiting_, is_title)) pass_on(findings);
    finish_stacks(findings);
    starts_ = std::move(starts);
    for (const std::size_t start : starts_) {
      setting_.first_column = start;
      stacks_.emplace_back(setting_);
    }
  }

  void pass_on(Findings& findings) {
    CsvRecord record = std::move(waiting_.front());
    waiting_.pop_front();
    if (findings.is_over()) return;
    if (stacks_.size() == 1 || !record.error.empty())
      return select_stack(0, findings).add(std::move(record), findings);
    for (std::size_t i = 0; i < stacks_.size(); ++i)
      select_stack(i, findings).add(part_of_row(record, starts_[i], end_of_stack(i)), findings);
  }

  std::size_t end_of_stack(std::size_t index) const {
    return index + 1 < starts_.size() ? starts_[index + 1] : SIZE_MAX;
  }

  TableStack& select_stack(std::size_t index, Findings& findings) {
    findings.ledger().select_columns(starts_[index], end_of_stack(index));
    return stacks_[index];
  }

  void finish_stacks(Findings& findings) {
    for (std::size_t i = 0; i < stacks_.size(); ++i)
      if (select_stack(i, findings).finish(findings)) has_table = true;
    findings.ledger().select_columns();
    stacks_.clear();
  }

  KnownRanges ranges_;
  EarlierTables earlier_;
  TableSetting setting_;
  std::deque<CsvRecord> waiting_;
  std::vector<std::size_t> starts_ = {0};  // the first column of each stack
  std::deque<TableStack> stacks_;
  std::optional<InfobloxTable> infoblox_;
  std::optional<SiteTable> sites_;
  // Buffers the header and the first rows of a table that may be a list of sites.
  std::vector<CsvRecord> site_sample_;
  std::uint64_t line_ = 0;
  bool is_checked_ = false;
  bool may_list_sites_ = true;  // Only titles have been read so far.
  bool is_skipped_ = false;
  bool has_content_ = false;
  bool has_header_ = false;
};

SheetReader::SheetReader(std::string name, EarlierTables* earlier) {
  const bool is_embedded = !name.empty();
  grid_ = std::make_unique<Grid>(
      TableSetting{.sheet_name = std::move(name), .is_embedded = is_embedded, .earlier = earlier});
}

SheetReader::SheetReader(TableDialect dialect)
    : grid_(std::make_unique<Grid>(TableSetting{.dialect = dialect})) {}

SheetReader::~SheetReader() = default;

void SheetReader::add(CsvRecord record, Findings& findings) {
  if (!record.is_empty() || !record.error.empty()) findings.note_row(record.line, record.cells);
  grid_->add(std::move(record), findings);
}

void SheetReader::finish(Findings& findings) { grid_->finish(findings); }

bool SheetReader::has_table() const { return grid_->has_table; }

}  // namespace transfer
