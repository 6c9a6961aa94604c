// Reads the cells of an OpenDocument spreadsheet (OpenDocument 1.3 Part 3 §9). Pure.
#pragma once

#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

// Errors are reported to the grid, except those that remain in zip.error().
void read_ods(ZipReader& zip, Grid& grid);

}  // namespace transfer::workbook
