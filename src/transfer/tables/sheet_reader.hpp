// Finds the tables in a grid of cells and reads them. The grid is a CSV file, one sheet of a
// workbook or a Markdown document. This code does no I/O.
#pragma once

#include <memory>
#include <string>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/earlier_tables.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {

class SheetReader {
 public:
  // `name` is the name of a workbook's sheet, which may name the subnet or the VLAN. `earlier` has
  // the tables of the workbook's other sheets, and must outlive the reader.
  explicit SheetReader(std::string name = {}, EarlierTables* earlier = nullptr);
  // Creates a reader for a CSV file.
  explicit SheetReader(TableDialect dialect);
  ~SheetReader();

  // Adds the next row, from top to bottom. The caller passes a merged title as a row with one
  // filled cell, and repeats a vertically merged cell in each row. The reader buffers a limited
  // number of rows as a sample.
  void add(CsvRecord record, Findings& findings);
  // Finishes the sheet. If it has no table, this is a warning for a sheet of a workbook, and an
  // error for a CSV file.
  void finish(Findings& findings);
  // Returns whether a table was found. The result is final only after finish().
  bool has_table() const;

 private:
  class Grid;
  std::unique_ptr<Grid> grid_;
};

}  // namespace transfer
