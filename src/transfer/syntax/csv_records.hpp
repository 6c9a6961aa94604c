// Parses CSV (RFC 4180, with any separator) incrementally into records. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

struct CsvRecord {
  std::uint64_t line = 0;  // where it began
  std::vector<std::string> cells;
  std::string error;  // "": none. What is wrong with its quotes.

  bool is_empty() const;
};

class CsvRecords {
 public:
  explicit CsvRecords(char separator) : separator_(separator) {}

  // Takes the text up to the end of the next record and gives that, or nothing where the text has
  // no such end. `text` loses what was taken.
  bool next(std::string_view& text, CsvRecord& record);
  // The text is at its end: what is left of it is a record.
  bool finish(CsvRecord& record);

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
  bool has_trimmed_ = false;   // A cell had spaces around its value.
  bool keeps_spaces_ = false;  // The header is that of an export.
  std::size_t bytes_ = 0;  // of this record
  std::uint64_t line_ = 1;
  CsvRecord record_{1, {}, {}};
};

}  // namespace transfer
