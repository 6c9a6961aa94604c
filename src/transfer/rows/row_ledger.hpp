// Records the rows of a table as they are read, before any rule judges them. A row is unused until
// it is marked, so a rule that skips a row cannot hide it. Findings owns the ledger, and
// tables/row_account.hpp evaluates it. This code does no I/O.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <vector>

#include "transfer/text/limits.hpp"

namespace transfer {

// A preview keeps cells up to this size, which bounds its work. Later rows have only a position.
inline constexpr std::size_t upload_preview_bytes_max = 8u << 20;
inline constexpr std::size_t local_preview_bytes_max = 64u << 20;
inline constexpr std::size_t preview_cell_bytes_max = 200;

// Records which field a table column was mapped to.
struct ColumnUse {
  std::string header;
  // The field name as --column accepts it, such as "ip", "metadata.rack" or "ignore".
  std::string field;
  bool is_guessed = false;           // The field was chosen by the column's values.
  bool is_tentative = false;         // A mapping of another column could take the field away.
  bool may_list_hosts = false;       // The sampled values suit the field `ip`.
  bool names_other_devices = false;  // Its addresses, if it has any, suit the field `reserve`.
  bool sets_gateway = false;  // It becomes metadata, and the gateway of a network that has none.
  bool is_secret = false;
  bool is_left_out = false;  // The column is secret, and nobody has chosen a field for it.

  friend bool operator==(const ColumnUse& a, const ColumnUse& b) {
    return a.header == b.header && a.field == b.field;
  }
};

// A later state takes precedence over an earlier one.
enum class RowState : std::uint8_t { unused, heading, used, refused, omitted };

class RowLedger {
 public:
  struct Entry {
    std::uint64_t position = 0;
    RowState state = RowState::unused;
    bool is_prose = false;  // True for a line of a document outside its tables.
  };
  struct Cells {
    std::string text;                      // A zero byte follows each cell.
    std::bitset<columns_max> marked = {};  // Tables side by side mark only their own columns.
  };
  struct Table {
    std::uint64_t start = 0;    // The first row, which may be a title.
    std::uint64_t heading = 0;  // The row of the column names, or 0.
    std::vector<ColumnUse> columns = {};
    bool is_recognized = false;
    bool has_known_headings = false;
    std::size_t first_column = 0;  // add_table() sets these two.
    std::size_t end_column = columns_max;
  };
  struct Sheet {
    std::string name;
    std::uint64_t last_position = 0;
    std::vector<Entry> rows = {};
    std::vector<Cells> cells = {};  // It has the indexes of `rows`, and ends at the size limit.
    std::vector<Table> tables = {};
  };

  // Without this call, the ledger keeps only the names and the lengths of the sheets.
  void enable_preview(std::size_t bytes_max) { bytes_max_ = bytes_max; }
  // Keeps only enough to count the unused rows, so that a file of any size needs little memory.
  void enable_unused_count();
  bool is_preview() const { return bytes_max_ > 0; }

  // The calls below refer to the latest sheet. The first sheet has no name.
  void begin_sheet(std::string name) { sheets_.push_back({std::move(name)}); }
  // Rows must arrive from top to bottom.
  void add_row(Entry entry, const std::vector<std::string>& cells);
  // Sets the columns to which mark() and add_table() refer.
  void select_columns(std::size_t first = 0, std::size_t end = columns_max);
  void mark(std::uint64_t position, RowState state);
  // It replaces an unrecognized table with the same heading.
  void add_table(Table table);
  // Changes the table in the selected columns whose header, or else first row, is at `position`.
  void replace_column(std::uint64_t position, std::size_t index, const ColumnUse& column);
  // Records that every row of the file has been judged.
  void finish() { is_complete_ = true; }

  const std::vector<Sheet>& sheets() const { return sheets_; }
  bool is_complete() const { return is_complete_; }

 private:
  std::vector<Sheet> sheets_ = {Sheet{"", 0, {}, {}, {}}};
  std::size_t bytes_max_ = 0;
  std::size_t bytes_ = 0;
  std::size_t first_column_ = 0;
  std::size_t end_column_ = columns_max;
  bool is_complete_ = false;
  bool forgets_used_rows_ = false;
};

}  // namespace transfer
