// Reads the cells of an Office Open XML workbook (ECMA-376, transitional or strict). This code does
// no I/O.
#pragma once

#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

// Reads the workbook's cells into the grid. Errors are reported to the grid, except for errors of
// the archive, which remain in zip.error().
void read_xlsx(ZipReader& zip, Grid& grid);

}  // namespace transfer::workbook
