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
  // If this is set, --sort compares its result instead of the text.
  std::function<std::string(const boost::json::object&)> sort_text = {};
};

// Marks a column that moves below its rows before the others do, if the table is too wide.
Column secondary(Column column);

// Columns aligned under their titles, two blanks between them. Shrinking columns give way until the
// table fits into `width` characters; 0 is no limit. If that is not enough, the last columns become
// lines below their rows. Control characters are shown as '?', so that they cannot drive the
// terminal.
std::string render_table(const std::vector<Column>& columns, const boost::json::array& rows,
                         std::size_t width);

// Renders the same table in two passes, so that the caller can store the rows between them. Call
// measure() for every row, then append_header(), and then append_row() for every row.
class TableLayout {
 public:
  explicit TableLayout(const std::vector<Column>& columns);
  // Appends the cells of a row in the form that the other functions take.
  void pack_cells(std::string& cells, const boost::json::object& row) const;
  void measure(std::string_view cells);
  void append_header(std::string& out, std::size_t width);
  void append_row(std::string& out, std::string_view cells) const;

 private:
  struct MeasuredColumn {
    Column column;
    std::size_t width = 0;
    bool is_hidden = false;
    bool is_below = false;  // The column is hidden, and its cells follow their rows.
  };
  void fit(std::size_t width);

  std::vector<MeasuredColumn> columns_;
  std::size_t width_ = 0;
};

// RFC 4180, with a header row and CRLF.
std::string render_csv(const std::vector<Column>& columns, const boost::json::array& rows);
void append_csv_header(std::string& out, const std::vector<Column>& columns);
void append_csv_row(std::string& out, const std::vector<Column>& columns,
                    const boost::json::object& row);

using client::text_of;
// Returns a column that shows text_of() of the member `key`.
std::function<std::string(const boost::json::object&)> field(std::string key);
// Returns a column for the member `key`, which is the ID of a network.
Column network_id_column(std::string title = "Network", std::string key = "network_id");

std::string printable(std::string_view text);
// Like printable(), but keeps line breaks and indents the lines after the first.
std::string printable_lines(std::string_view text, std::size_t indent);
std::size_t width_of(std::string_view text);  // in characters
std::string cut(std::string_view text, std::size_t width);  // with "…" where it was longer

}  // namespace cli
