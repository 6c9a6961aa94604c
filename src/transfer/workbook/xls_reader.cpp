#include "transfer/workbook/xls_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/try.hpp"
#include "transfer/rows/workbook_options.hpp"
#include "transfer/workbook/binary.hpp"
#include "transfer/workbook/zip_reader.hpp"

namespace transfer::workbook {

namespace {

// The sectors of a compound file ([MS-CFB]), which all have the same size. `table` is the
// allocation table, which gives the next sector in each chain.
struct Sectors {
  std::string_view bytes;
  std::size_t sector_bytes = 0;
  std::string table;

  std::string_view sector(std::size_t index) const {
    return slice(bytes, index * sector_bytes, sector_bytes);
  }
  // Returns the joined sectors of the chain that begins at `index`. If the chain loops, reading
  // stops after as many sectors as the file has.
  std::string chain(std::size_t index) const {
    std::string joined;
    for (std::size_t left = bytes.size() / sector_bytes + 1; left > 0; --left) {
      joined += sector(index);
      if (index >= table.size() / 4) break;
      index = integer_at(table, index * 4, 4);
    }
    return joined;
  }
};

// The offsets of fields in the header of a compound file, and in an entry of its directory.
constexpr std::size_t sector_shift_at = 30, directory_at = 48, small_table_at = 60,
                      more_tables_at = 68, tables_at = 76, compound_header_bytes = 512;
constexpr std::size_t stream_start_at = 116, stream_size_at = 120, directory_entry_bytes = 128;

Sectors sectors_of(std::string_view file) {
  const std::size_t sector_bytes = integer_at(file, sector_shift_at, 2) == 12 ? 4096 : 512;
  Sectors sectors{slice(file, sector_bytes, file.size()), sector_bytes, {}};
  std::string_view list = slice(file, tables_at, compound_header_bytes - tables_at);
  std::uint32_t next_list = integer_at(file, more_tables_at, 4);
  const std::size_t count = file.size() / sector_bytes;
  for (std::size_t left = count / (sector_bytes / 4) + 1; left > 0 && !list.empty(); --left) {
    sectors.table += sectors.sector(integer_at(list, 0, 4));
    list = slice(list, 4, list.size());
    if (!list.empty()) continue;
    const std::string_view more = sectors.sector(next_list);
    list = more.substr(0, sector_bytes - 4);
    next_list = integer_at(more, sector_bytes - 4, 4);
  }
  return sectors;
}

// Returns the stream that holds the workbook's records.
std::expected<std::string, std::string> workbook_stream(std::string_view file) {
  constexpr std::size_t small_stream_bytes = 4096, small_sector_bytes = 64, name_bytes = 64;
  const Sectors sectors = sectors_of(file);
  const std::string directory = sectors.chain(integer_at(file, directory_at, 4));
  if (directory.empty()) return std::unexpected(damaged("it is incomplete"));
  for (std::size_t at = 0; at < directory.size(); at += directory_entry_bytes) {
    std::string name;  // stored as UTF-16
    for (std::size_t i = 0; i < name_bytes && integer_at(directory, at + i, 2) != 0; i += 2)
      name += directory[at + i];
    if (name == "EncryptedPackage") return std::unexpected(std::string(password_protected));
    if (name != "Workbook" && name != "Book") continue;
    const std::size_t start = integer_at(directory, at + stream_start_at, 4);
    const std::size_t size = integer_at(directory, at + stream_size_at, 4);
    if (size >= small_stream_bytes) return sectors.chain(start).substr(0, size);
    const std::string container = sectors.chain(integer_at(directory, stream_start_at, 4));
    const Sectors small{container, small_sector_bytes,
                        sectors.chain(integer_at(file, small_table_at, 4))};
    return small.chain(start).substr(0, size);
  }
  return std::unexpected(
      "this Microsoft Office file is not a workbook: copy its tables into one, and "
      "save it as .xlsx");
}

// The properties of a sheet that FreeXL does not report.
struct SheetOutline {
  bool is_hidden = false;
  bool is_complete = false;
  // The first cell that FreeXL cannot read, because it has a formula, an error or formatted text.
  std::optional<CellPlace> unreadable;
  std::vector<Merge> merges;
};

constexpr std::uint32_t formula_record = 0x06, end_record = 0x0a, password_record = 0x2f,
                        sheet_record = 0x85, rich_text_record = 0xd6, merges_record = 0xe5,
                        boolean_or_error_record = 0x205, begin_record = 0x809;

void add_sheet_record(SheetOutline& sheet, std::uint32_t type, std::string_view data) {
  const auto word = [data](std::size_t at) { return integer_at(data, at, 2); };
  const bool is_error = type == boolean_or_error_record && integer_at(data, 7, 1) != 0;
  if (!sheet.unreadable && (type == formula_record || type == rich_text_record || is_error))
    sheet.unreadable = CellPlace{word(0) + 1, word(2)};
  if (type != merges_record) return;
  for (std::size_t at = 2; at + 8 <= data.size() && sheet.merges.size() <= merges_max; at += 8)
    sheet.merges.push_back({{word(at) + 1, word(at + 4)}, {word(at + 2) + 1, word(at + 6)}});
}

std::expected<std::vector<SheetOutline>, std::string> outline_of(std::string_view stream) {
  std::vector<SheetOutline> sheets;
  // The index of each sheet, keyed by its offset in the stream.
  std::map<std::size_t, std::size_t> indexes;
  std::size_t current = SIZE_MAX, depth = 0;
  for (std::size_t at = 0; at + 4 <= stream.size() && sheets.size() <= sheets_max;) {
    const std::uint32_t type = integer_at(stream, at, 2);
    const std::string_view data = slice(stream, at + 4, integer_at(stream, at + 2, 2));
    if (type == password_record) return std::unexpected(std::string(password_protected));
    if (type == sheet_record) {
      indexes[integer_at(data, 0, 4)] = sheets.size();
      sheets.emplace_back().is_hidden = (integer_at(data, 4, 1) & 3) != 0;
    }
    if (type == begin_record && depth++ == 0)
      current = indexes.contains(at) ? indexes[at] : SIZE_MAX;
    if (current < sheets.size() && depth == 1) {
      add_sheet_record(sheets[current], type, data);
      sheets[current].is_complete = type == end_record;
    }
    if (type == end_record && depth > 0) --depth;
    at += 4 + data.size();
  }
  if (sheets.empty() || !std::ranges::all_of(sheets, &SheetOutline::is_complete))
    return std::unexpected(damaged("one of its sheets is incomplete"));
  return sheets;
}

void send_xls_sheet(const XlsSheet& sheet, SheetOutline& outline, Grid& grid) {
  if (outline.is_hidden) return grid.skip_hidden_sheet(sheet.name);
  grid.begin_sheet(sheet.name);
  if (const auto& place = outline.unreadable)
    return grid.findings().stop(
        place->row, fmt::format("cell {} has a formula, an error or formatted text, which ipam "
                                "cannot read from an .xls file: save the workbook as .xlsx",
                                cell_name(*place)));
  std::ranges::sort(outline.merges, {}, [](const Merge& merge) {
    return std::pair(merge.first.row, merge.first.column);
  });
  for (const Merge& merge : outline.merges) grid.merge(merge);
  for (const XlsCell& cell : sheet.cells)
    grid.set({cell.row, cell.column}, std::string(cell.text));
  grid.end_sheet();
}

std::expected<void, std::string> send_xls(std::string_view bytes, Grid& grid) {
  TRY(const auto stream, workbook_stream(bytes));
  TRY(auto outlines, outline_of(stream));
  const auto& read_cells = grid.findings().options().workbook.read_xls;
  if (!read_cells)
    return std::unexpected(
        "the server does not read Excel 97 workbooks (.xls): save the workbook as "
        ".xlsx, or use `ipam import`");
  TRY(auto sheets, read_cells(bytes));
  if (sheets.size() != outlines.size()) return std::unexpected(damaged("a sheet is missing"));
  for (std::size_t i = 0; i < sheets.size() && !grid.is_over(); ++i)
    send_xls_sheet(sheets[i], outlines[i], grid);
  return {};
}

}  // namespace

void read_xls(std::string_view bytes, Grid& grid) {
  if (const auto sent = send_xls(bytes, grid); !sent) grid.stop(sent.error());
}

}  // namespace transfer::workbook
