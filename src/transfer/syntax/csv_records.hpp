// Parses CSV (RFC 4180, with any separator) incrementally into records. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

struct CsvRecord {
  std::uint64_t line = 0;  // the line on which the record begins
  std::vector<std::string> cells;
  std::string error;  // Describes a quoting error, or is empty.
  // The cells of a workbook that are merged across columns.
  struct Merge {
    std::size_t first = 0;
    std::size_t end = 0;
  };
  std::vector<Merge> merges = {};

  bool is_empty() const;
};

class CsvRecords {
 public:
  explicit CsvRecords(char separator) : separator_(separator) {}

  // Consumes `text` up to the end of the next record, stores that record in `record`, and returns
  // true. Returns false if `text` ends before the record is complete.
  bool next(std::string_view& text, CsvRecord& record);
  // Call this at the end of the input. If an unterminated last record remains, stores it in
  // `record` and returns true.
  bool finish(CsvRecord& record);
  std::uint64_t line() const { return line_; }  // the line of the next byte

 private:
  enum class State : std::uint8_t { value_start, plain, quoted, quote_in_quoted };

  void end_cell();
  CsvRecord end_record();
  void fail(std::string_view error) {
    if (record_.error.empty()) record_.error = error;
  }

  const char separator_;
  State state_ = State::value_start;
  std::string cell_;
  bool has_trimmed_ = false;  // True if spaces were removed around the value of a cell.
  // True if the header shows that ipam exported the file, so spaces around values are kept.
  bool keeps_spaces_ = false;
  std::size_t bytes_ = 0;  // the size of the current record
  std::uint64_t line_ = 1;
  CsvRecord record_{1, {}, {}};
};

}  // namespace transfer
