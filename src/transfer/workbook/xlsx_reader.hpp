// Reads the cells of an Office Open XML workbook (ECMA-376, transitional or strict). Pure.
#pragma once

#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

// Errors are reported to the grid, except those that remain in zip.error().
void read_xlsx(ZipReader& zip, Grid& grid);

}  // namespace transfer::workbook
