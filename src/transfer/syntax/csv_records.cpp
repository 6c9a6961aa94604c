#include "transfer/syntax/csv_records.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {

bool CsvRecord::is_empty() const {
  return std::all_of(cells.begin(), cells.end(),
                     [](const std::string& cell) { return cell.empty(); });
}

bool CsvRecords::next(std::string_view& text, CsvRecord& record) {
  while (!text.empty()) {
    const char c = text.front();
    if (++bytes_ > record_bytes_max) {
      // The record is too long. Inside a quoted value, the likely cause is a missing closing quote,
      // which turns the rest of the file into one value.
      fail(state_ == State::quoted ? "a quoted value that begins here has no closing quote"
                                   : "the record is longer than 64 KiB");
      state_ = State::plain;
      cell_.clear();
    }
    if (state_ == State::quoted) {
      text.remove_prefix(1);
      if (c == '"')
        state_ = State::quote_in_quoted;
      else
        cell_ += c;
      if (c == '\n') ++line_;
      continue;
    }
    text.remove_prefix(1);
    if (c == '\n') {
      ++line_;
      record = end_record();
      return true;
    }
    if (c == separator_) {
      end_cell();
    } else if (c == '"' && state_ == State::quote_in_quoted) {
      cell_ += c;
      state_ = State::quoted;
    } else if (state_ == State::quote_in_quoted) {
      if (c != ' ' && c != '\t') fail("unexpected text follows the closing quote of a value");
    } else if (c == '"' && state_ == State::value_start && base::trim(cell_).empty()) {
      cell_.clear();
      state_ = State::quoted;
    } else {
      cell_ += c;
      if (c != ' ' && c != '\t') state_ = State::plain;
    }
  }
  return false;
}

bool CsvRecords::finish(CsvRecord& record) {
  if (state_ == State::quoted) fail("a quoted value that begins here has no closing quote");
  if (record_.cells.empty() && cell_.empty() && state_ == State::value_start) return false;
  record = end_record();
  return true;
}

// Finishes the current cell. Spaces around the value are kept only if it is quoted or if ipam
// exported the file. An export keeps them even without quotes, because spreadsheet programs drop
// the quotes when they save a file.
void CsvRecords::end_cell() {
  const bool is_quoted = state_ == State::quote_in_quoted || state_ == State::quoted;
  const std::string_view value =
      is_quoted || keeps_spaces_ ? std::string_view(cell_) : base::trim(cell_);
  has_trimmed_ = has_trimmed_ || value.size() != cell_.size();
  if (record_.cells.size() < columns_max)
    record_.cells.emplace_back(value);
  else
    fail("the row has more than 256 columns");
  cell_.clear();
  state_ = State::value_start;
}

CsvRecord CsvRecords::end_record() {
  end_cell();
  if (record_.line == 1) keeps_spaces_ = !has_trimmed_ && is_export_header(record_.cells);
  bytes_ = 0;
  return std::exchange(record_, {line_, {}, {}});
}

}  // namespace transfer
