// Finds the tables in a grid of cells and reads them. The grid is a CSV file, one sheet of a
// workbook or a Markdown document. Pure.
#pragma once

#include <memory>
#include <string>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {

class SheetReader {
 public:
  // `name` is the name of a workbook's sheet, which may name the subnet or the VLAN.
  explicit SheetReader(std::string name = {});
  // Reads a CSV file.
  explicit SheetReader(TableDialect dialect);
  ~SheetReader();

  // Rows arrive from top to bottom. A merged title is a row with one filled cell, and vertically
  // merged cells are repeated in each row. A bounded number of rows is held back as a sample.
  void add(CsvRecord record, Findings& findings);
  // Without any table, a named sheet gets a warning and an unnamed one gets an error.
  void finish(Findings& findings);
  // The result is final after finish().
  bool has_table() const;

 private:
  class Grid;
  std::unique_ptr<Grid> grid_;
};

}  // namespace transfer
