// Reads the cells of an OpenDocument spreadsheet (OpenDocument 1.3 Part 3 §9). This code does no
// I/O.
#pragma once

#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

// Reads the workbook's cells into the grid. Errors are reported to the grid, except for errors of
// the archive, which remain in zip.error().
void read_ods(ZipReader& zip, Grid& grid);

}  // namespace transfer::workbook
