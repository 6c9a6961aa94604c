// The three output formats. Rows are the JSON objects that the API answered; a column says how it
// is read from one. json is never rendered here: the API's body is printed as it came. Pure.
#pragma once

#include <boost/json.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/canvas.hpp"
#include "cli/common/shown_time.hpp"
#include "client/json.hpp"

namespace cli {

enum class OutputFormat : std::uint8_t { table, json, csv };

enum class Shown : std::uint8_t { always, table_only, csv_only };

struct Column {
  std::string title;
  std::function<std::string(const boost::json::object&)> text;
  Shown shown = Shown::always;
  bool shrinks = false;  // is cut with "…" where the table is too wide
  bool right_aligned = false;
  bool hidden_if_empty = false;  // from a table where no row has it
  bool holds_ids = false;        // A terminal shows the names of these networks or VRFs.
  bool is_secondary = false;
  bool is_extra = false;  // A secondary column that gets only the room that the others leave.
  // If this is set, --sort compares its result instead of the text.
  std::function<std::string(const boost::json::object&)> sort_text = {};
  bool is_state = false;  // Its cells get the color of tone_of_state().
  bool is_below = false;  // Its cells follow their rows as indented lines, and may have several.
  bool is_required = false;  // It is never left out, nor cut for a secondary column.
  bool is_list = false;      // It is cut only at the commas between its items.
  // If this is set, a table shows its shorter result when the other columns need the room.
  std::function<std::string(const boost::json::object&)> narrow_text = {};
};

// Marks a column that is shown only if it leaves the others enough room.
Column secondary(Column column);
Column required(Column column);
// Replaces each column that has the title of one of the `others`.
std::vector<Column> with_replaced(std::vector<Column> columns, const std::vector<Column>& others);
// Marks all columns but the first as hidden_if_empty.
std::vector<Column> without_empty_columns(std::vector<Column> columns);

// Aligns the columns under their titles, with one line for each row. If the table is too wide, it
// loses its secondary columns, then the ends of long texts in shrinking columns, and then its last
// columns except the first two. A line below the table names the columns that were left out.
std::string render_table(const std::vector<Column>& columns, const boost::json::array& rows,
                         const Canvas& canvas = {});

// Renders the same table in two passes, so that the caller can store the rows between them. Call
// measure() for every row, append_header(), append_row() for every row, and append_footer().
class TableLayout {
 public:
  // With `keeps_columns`, no column is left out, so the lines can be too wide.
  TableLayout(const std::vector<Column>& columns, const Canvas& canvas, bool keeps_columns = false);
  // Appends the cells of a row in the form that the other functions take.
  void pack_cells(std::string& cells, const boost::json::object& row) const;
  void measure(std::string_view cells);
  void append_header(std::string& out);
  void append_row(std::string& out, std::string_view cells) const;
  void append_footer(std::string& out) const;

 private:
  struct MeasuredColumn {
    Column column;
    std::size_t width = 0;
    bool is_hidden = false;
    bool is_left_out = false;  // The column is hidden although it has values.
    bool has_values = false;
    std::size_t first_item_width = 0;  // This is the widest first item of a list.
    std::size_t address_width = 0;     // A cell that is an address is never cut.
    std::size_t full_width = 0;        // With narrow_text, `width` starts as the narrow one.

    std::size_t shrunk_to(std::size_t cell_width) const;
  };
  std::size_t line_width(std::size_t cell_width) const;
  void leave_out_columns();
  void shrink_columns();
  void widen_narrow_columns();
  void append_line(std::string& out, std::string_view cells, bool is_header) const;

  std::vector<MeasuredColumn> columns_;
  Canvas canvas_;
  bool keeps_columns_;
};

// RFC 4180, with a header row and CRLF.
std::string render_csv(const std::vector<Column>& columns, const boost::json::array& rows);
std::string render_csv_record(const std::vector<Column>& columns, const boost::json::object& row);
void append_csv_header(std::string& out, const std::vector<Column>& columns);
void append_csv_row(std::string& out, const std::vector<Column>& columns,
                    const boost::json::object& row);

using client::text_of;
// Returns a column that shows text_of() of the member `key`.
std::function<std::string(const boost::json::object&)> field(std::string key);
// Like field(), but the text is empty if it is the `usual` one.
std::function<std::string(const boost::json::object&)> text_unless(std::string key,
                                                                   std::string usual);
// Returns a column for the member `key`, which is the ID of a network.
Column network_id_column(std::string title = "Network", std::string key = "network_id");
// Returns a column for people, which shows the member `key` with shown_time().
Column time_column(std::string title, std::string key, TimeDetail detail = TimeDetail::minute);

}  // namespace cli
