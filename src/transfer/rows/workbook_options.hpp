// Defines the size limits for workbooks, and the callbacks that only the CLI provides for reading
// them. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace transfer::workbook {

// The maximum size of a workbook's unpacked XML, for an upload and for a local file. The total size
// of the resulting cells has the same limit. The limit for uploads is small, because the server
// reads them on its I/O thread.
inline constexpr std::size_t upload_unpacked_bytes_max = 16u << 20;
inline constexpr std::size_t local_unpacked_bytes_max = 1024u << 20;
// The maximum ratio of unpacked size to packed size. It applies only to files that unpack to more
// than small_unpacked_bytes.
inline constexpr std::size_t unpacked_ratio_max = 200;
inline constexpr std::size_t small_unpacked_bytes = 4u << 20;

inline constexpr std::size_t archive_entries_max = 20'000;
inline constexpr std::size_t sheets_max = 5'000;
inline constexpr std::size_t shared_strings_max = 10'000'000;
inline constexpr std::size_t shared_strings_bytes_max = 192u << 20;
inline constexpr std::size_t merges_max = 1'000'000;  // The limit on merged ranges in one sheet.
inline constexpr std::size_t styles_max = 500'000;

struct XlsCell {
  std::uint32_t row = 0;     // Counted from 1.
  std::uint32_t column = 0;  // Counted from 0.
  std::string text;
};

struct XlsSheet {
  std::string name;
  std::vector<XlsCell> cells;  // in reading order
};

struct Options {
  std::size_t unpacked_bytes_max = upload_unpacked_bytes_max;
  // Returns the sheets of an Excel 97 workbook, or the reason why it cannot be read. The server
  // does not set this callback, because the FreeXL library needs a file and can crash on damaged
  // input.
  std::function<std::expected<std::vector<XlsSheet>, std::string>(std::string_view bytes)>
      read_xls = {};
  // The reader calls this to let the caller store the rows found so far. It returns false if the
  // rows cannot be stored. The callback is needed because a workbook is read in a single call,
  // since a ZIP archive has its directory at the end.
  std::function<bool()> store_rows = {};
};

}  // namespace transfer::workbook
