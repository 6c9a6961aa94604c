// Reads the cells of an Excel 97 workbook with FreeXL. FreeXL runs in a child process with limited
// time and memory, because a damaged file can make it crash or loop. Only the CLI uses this.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/workbook_options.hpp"

namespace cli {

// The child process is the same program. If argv[0] is this name, main must call run_xls_reader(),
// which reads a workbook from standard input and writes its cells to standard output.
inline constexpr std::string_view xls_reader_name = "ipam-xls-reader";
[[noreturn]] void run_xls_reader();

std::expected<std::vector<transfer::workbook::XlsSheet>, std::string> read_xls_cells(
    std::string_view bytes);

}  // namespace cli
