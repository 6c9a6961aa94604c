// Writes rows as an .xlsx workbook with the columns of the CSV export, and then the site, tenant,
// VLAN and MAC address. Every cell except figures and the dates of custom fields is text, so a
// spreadsheet program neither calculates nor converts it. The output can be streamed. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "transfer/export/writer.hpp"
#include "transfer/workbook/zip_writer.hpp"

namespace transfer::workbook {

class XlsxWriter {
 public:
  static constexpr std::uint32_t excel_rows_max = 1'048'576;

  // When a sheet has this many rows, including its header, the export continues on another sheet.
  explicit XlsxWriter(std::uint32_t sheet_rows_max = excel_rows_max)
      : sheet_rows_max_(sheet_rows_max) {}

  ExportColumns& table() { return table_; }
  // Replaces the columns of the export. `figures` has the headings of those that hold numbers.
  // REQUIRES: nothing has been written yet.
  void set_header(std::vector<std::string> header, const std::vector<std::string>& figures = {});
  void begin(std::string& out);
  void write(std::string& out, const Object& object);
  void write(std::string& out, const std::vector<std::string>& cells);
  // Appends the output that the compressor has buffered. REQUIRES: begin() has been called, and
  // end() has not.
  void flush(std::string& out);
  void end(std::string& out);

  // Returns the uncompressed size of the rows since flush(), which is a measure of the work done.
  std::size_t unflushed_bytes() const { return unflushed_bytes_; }

 private:
  void begin_sheet(std::string& out);
  void end_sheet(std::string& out);
  void make_room(std::string& out);
  void write_row(std::string& out, const std::vector<std::string>& cells,
                 const Object* object = nullptr);

  ZipWriter zip_;
  std::uint32_t sheet_rows_max_;
  ExportColumns table_;
  std::vector<std::string> header_;  // If empty, the standard columns of the export are used.
  std::vector<bool> has_figures_;    // One for each column of `header_`.
  std::uint32_t sheet_count_ = 0;
  std::uint32_t row_count_ = 0;  // The number of rows in the current sheet.
  std::uint64_t sheet_bytes_ = 0;
  std::size_t unflushed_bytes_ = 0;
};

}  // namespace transfer::workbook
