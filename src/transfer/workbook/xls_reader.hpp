// Reads an Excel 97 workbook. FreeXL provides the cells through Options::read_xls. It omits
// formulas, merged ranges and whether a sheet is hidden without any notice, so this code finds them
// in the file's records ([MS-CFB] and [MS-XLS]). This code does no I/O.
#pragma once

#include <string_view>

#include "transfer/workbook/grid.hpp"

namespace transfer::workbook {

// An .xlsx workbook with a password has this signature too.
inline constexpr std::string_view xls_signature = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1";

void read_xls(std::string_view bytes, Grid& grid);

}  // namespace transfer::workbook
