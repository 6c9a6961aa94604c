// Reads CSV files. It finds the separator and passes the records to a SheetReader. This code does
// no I/O.
#pragma once

#include <optional>
#include <string_view>

#include "transfer/rows/format_reader.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/sheet_reader.hpp"

namespace transfer {

class TableReader final : public FormatReader {
 public:
  using Dialect = TableDialect;

  explicit TableReader(Dialect dialect = Dialect::general) : sheet_(dialect) {}

  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

  static Match match(std::string_view head);
  // Returns whether `head`, which is the beginning of a file, has a table header.
  static bool is_table(std::string_view head);

 private:
  void take(CsvRecord record, std::uint64_t last_line, Findings& findings);

  // The CSV parser, which is created when the first text arrives.
  std::optional<CsvRecords> records_;
  SheetReader sheet_;
  bool ends_with_line_break_ = false;
};

}  // namespace transfer
