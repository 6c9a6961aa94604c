// Reads workbooks in the formats xlsx, ods and xls, and passes each sheet to a SheetReader. This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "transfer/rows/format_reader.hpp"

namespace transfer::workbook {

class RowSink;

Match match_xlsx(std::string_view head);
Match match_ods(std::string_view head);
Match match_xls(std::string_view head);

// Passes the rows of all visible sheets to the sink. The content decides which format is read.
void read_rows(std::string_view bytes, RowSink& sink, Findings& findings);

class WorkbookReader final : public FormatReader {
 public:
  void feed(std::string_view bytes, Findings& findings) override;
  void finish(Findings& findings) override;

 private:
  std::string bytes_;
};

}  // namespace transfer::workbook
