#include "cli/common/output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "cli/common/packed.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/common/wrapping.hpp"
#include "transfer/text/formula_escaping.hpp"

namespace cli {

namespace {

// A secondary column may cut texts to the first width, and any other column to the second.
constexpr std::size_t cell_width_comfortable = 28;
constexpr std::size_t cell_width_min = 12;
constexpr std::size_t column_gap = 2;
constexpr std::size_t columns_kept = 2;  // These identify the row.
constexpr std::string_view cut_list_mark = ", …";

std::string cut_cell(const Column& column, std::string_view cell, std::size_t width) {
  if (!column.is_list) return cut(cell, width);
  while (width_of(cell, {width}) + width_of(cut_list_mark) > width && cell.rfind(',') != cell.npos)
    cell = cell.substr(0, cell.rfind(','));
  return fmt::format("{}{}", cell, cut_list_mark);
}

void append_csv_field(std::string& out, const std::string& text) {
  const auto needs_quotes = [](char c) { return c == ',' || c == '"' || c == '\r' || c == '\n'; };
  if (std::ranges::none_of(text, needs_quotes)) {
    out += text;
    return;
  }
  out.push_back('"');
  for (const char c : text) {
    if (c == '"') out.push_back('"');
    out.push_back(c);
  }
  out.push_back('"');
}

// Scripts read lists, and no import removes the apostrophe again. Unlike an export, a list
// therefore leaves words after a sign unchanged, as in "-48V rack", since they compute nothing.
bool could_run_as_formula(std::string_view text) {
  if (text.starts_with('\'') || !transfer::needs_text_mark(text)) return false;
  if (!text.starts_with('-') && !text.starts_with('+')) return true;
  text.remove_prefix(1);
  // The byte 0xef begins the full-width forms of these signs.
  if (text.find_first_of("(|!+*^&=<>[{$@;\"\t\r\n\xef") != std::string_view::npos) return true;
  // Numbers and references to cells, such as B2, end with a digit.
  for (const std::string_view word : base::split(text, " -/:,.%"))
    if (!word.empty() && (word.back() < '0' || word.back() > '9')) return false;
  return true;
}

void append_csv_line(std::string& out, const std::vector<Column>& columns, const auto& text_for) {
  bool is_first = true;
  for (const Column& column : columns) {
    if (column.shown == Shown::table_only) continue;
    if (!std::exchange(is_first, false)) out.push_back(',');
    const std::string text = text_for(column);
    if (could_run_as_formula(text)) append_csv_field(out, fmt::format("'{}", text));
    else append_csv_field(out, text);
  }
  out += "\r\n";
}

}  // namespace

TableLayout::TableLayout(const std::vector<Column>& columns, const Canvas& canvas,
                         bool keeps_columns)
    : canvas_(canvas), keeps_columns_(keeps_columns) {
  for (const Column& column : columns)
    if (column.shown != Shown::csv_only)
      columns_.push_back({column, width_of(printable(column.title, canvas), canvas)});
  ASSERT(!columns_.empty());
}

void TableLayout::pack_cells(std::string& cells, const boost::json::object& row) const {
  for (const MeasuredColumn& measured : columns_) {
    const std::string text = measured.column.text(row);
    pack(cells, measured.column.is_below ? text : printable(text, canvas_));
    if (measured.column.narrow_text)
      pack(cells, printable(measured.column.narrow_text(row), canvas_));
  }
}

void TableLayout::measure(std::string_view cells) {
  for (MeasuredColumn& measured : columns_) {
    if (measured.column.narrow_text)
      measured.full_width = std::max(measured.full_width, width_of(unpack(cells), canvas_));
    const std::string_view cell = unpack(cells);
    if (cell.size() > measured.width)
      measured.width = std::max(measured.width, width_of(cell, canvas_));
    if (measured.column.is_list)
      measured.first_item_width =
          std::max(measured.first_item_width, width_of(cell.substr(0, cell.find(',')), canvas_));
    if (measured.column.shrinks && cell.size() > measured.address_width &&
        cell.find_first_of(" ,") == std::string_view::npos && is_address_word(cell))
      measured.address_width = width_of(cell);
    // A state that needs attention is never left out.
    if (const Tone tone = measured.column.is_state ? tone_of_state(cell) : Tone::plain;
        tone == Tone::warning || tone == Tone::bad)
      measured.column.is_required = true;
    measured.has_values = measured.has_values || !cell.empty();
  }
}

std::size_t TableLayout::MeasuredColumn::shrunk_to(std::size_t cell_width) const {
  if (!column.shrinks && !column.is_list) return width;
  if (column.is_required && cell_width > cell_width_min) return width;
  const std::size_t item = first_item_width + width_of(cut_list_mark);
  const std::size_t title = width_of(column.title, {width});
  return std::min(width, std::max({cell_width, title, item, address_width}));
}

// Returns the width of a line if the shrinking columns are cut to `cell_width`.
std::size_t TableLayout::line_width(std::size_t cell_width) const {
  std::size_t total = 0;
  for (const MeasuredColumn& measured : columns_)
    if (!measured.is_hidden) total += measured.shrunk_to(cell_width) + (total > 0 ? column_gap : 0);
  return total;
}

// Leaves out all columns but the first ones, and then takes back each one that fits.
void TableLayout::leave_out_columns() {
  std::size_t shown = 0;
  for (MeasuredColumn& measured : columns_)
    if (!measured.is_hidden && (measured.column.is_secondary || ++shown > columns_kept) &&
        !measured.column.is_required)
      measured.is_hidden = measured.is_left_out = true;
  // A secondary column may cut the others less than a main one, and an extra one not at all.
  for (const std::size_t cell_width : {cell_width_min, cell_width_comfortable, SIZE_MAX}) {
    for (MeasuredColumn& measured : columns_) {
      const Column& column = measured.column;
      const std::size_t own_width = column.is_extra       ? SIZE_MAX
                                    : column.is_secondary ? cell_width_comfortable
                                                          : cell_width_min;
      if (!measured.is_left_out || own_width != cell_width) continue;
      measured.is_hidden = false;
      measured.is_hidden = line_width(cell_width) > canvas_.width;
      measured.is_left_out = measured.is_hidden && !column.is_extra;
    }
  }
}

// Takes characters from the widest shrinking column until a line fits or none can give more.
void TableLayout::shrink_columns() {
  for (std::size_t total = line_width(SIZE_MAX); total > canvas_.width; --total) {
    MeasuredColumn* widest = nullptr;
    for (MeasuredColumn& measured : columns_) {
      if (measured.is_hidden || measured.width == measured.shrunk_to(cell_width_min)) continue;
      if (widest == nullptr || measured.width > widest->width) widest = &measured;
    }
    if (widest == nullptr) return;
    --widest->width;
  }
}

void TableLayout::widen_narrow_columns() {
  for (MeasuredColumn& measured : columns_) {
    if (measured.full_width <= measured.width) continue;
    const std::size_t total = line_width(SIZE_MAX) + measured.full_width - measured.width;
    if (canvas_.width == 0 || total <= canvas_.width) measured.width = measured.full_width;
  }
}

void TableLayout::append_header(std::string& out) {
  std::string titles;
  for (MeasuredColumn& measured : columns_) {
    const Column& column = measured.column;
    measured.is_hidden = column.is_below || (column.hidden_if_empty && !measured.has_values);
    pack(titles, column.is_below ? "" : printable(column.title, canvas_));
    if (column.narrow_text) pack(titles, printable(column.title, canvas_));
  }
  if (canvas_.width > 0 && !keeps_columns_) leave_out_columns();
  if (canvas_.width > 0) shrink_columns();
  widen_narrow_columns();
  append_line(out, titles, true);
}

void TableLayout::append_row(std::string& out, std::string_view cells) const {
  append_line(out, cells, false);
}

void TableLayout::append_line(std::string& out, std::string_view cells, bool is_header) const {
  const std::size_t begin = out.size();
  // Columns that can neither shrink nor be left out move closer together.
  const bool is_tight = canvas_.width > 0 && line_width(SIZE_MAX) > canvas_.width;
  std::string below;
  std::string moved;  // These cells did not fit, and so begin the first line below the row.
  for (const MeasuredColumn& measured : columns_) {
    const Column& column = measured.column;
    std::string_view cell = unpack(cells);
    const std::string_view narrow = column.narrow_text ? unpack(cells) : cell;
    if (measured.width < measured.full_width) cell = narrow;
    if (measured.is_left_out && !column.is_secondary && !is_header && !cell.empty())
      moved.append(cell).append(column_gap, ' ');
    while (column.is_below && !(cell.empty() && moved.empty()))
      below += wrapped_value(std::string(column_gap, ' ') + std::exchange(moved, ""),
                             base::take_until(cell, '\n'), 2 * column_gap, canvas_);
    if (measured.is_hidden) continue;
    const bool is_cut = width_of(cell, canvas_) > measured.width;
    const std::string shortened = is_cut ? cut_cell(column, cell, measured.width) : std::string();
    if (is_cut) cell = shortened;
    const std::size_t used = width_of(cell, canvas_);
    const std::size_t padding = measured.width - std::min(measured.width, used);
    const Tone tone = is_header         ? Tone::strong
                      : column.is_state ? tone_of_state(cell)
                                        : Tone::plain;
    if (column.right_aligned) out.append(padding, ' ');
    out += paint(cell, tone, canvas_);
    out.append((column.right_aligned ? 0 : padding) + (is_tight ? 1 : column_gap), ' ');
  }
  while (out.size() > begin && out.back() == ' ') out.pop_back();
  out.push_back('\n');
  out += below;
}

void TableLayout::append_footer(std::string& out) const {
  std::vector<std::string> titles;
  const bool has_lines_below =
      std::ranges::any_of(columns_, [](const MeasuredColumn& one) { return one.column.is_below; });
  for (const MeasuredColumn& measured : columns_)
    if (measured.is_left_out && measured.has_values &&
        (measured.column.is_secondary || !has_lines_below))
      titles.push_back(printable(measured.column.title, canvas_));
  if (titles.empty()) return;
  // The line names as many of the columns as it can.
  const std::size_t count = titles.size();
  std::string line;
  for (; !titles.empty(); titles.pop_back()) {
    const std::size_t more = count - titles.size();
    line = fmt::format("No room for {}{}. For all, add `-o wide | less -S`.",
                       fmt::join(titles, ", "), more > 0 ? fmt::format(" and {} more", more) : "");
    if (width_of(line, canvas_) <= canvas_.width) break;
  }
  if (titles.empty())
    line = fmt::format("No room for {} more column{}.", count, count > 1 ? "s" : "");
  out += paint(line, Tone::quiet, canvas_) + '\n';
}

std::string render_table(const std::vector<Column>& columns, const boost::json::array& rows,
                         const Canvas& canvas) {
  TableLayout layout(columns, canvas);
  std::vector<std::string> table;
  for (const boost::json::value& row : rows) {
    layout.pack_cells(table.emplace_back(), row.as_object());
    layout.measure(table.back());
  }
  std::string out;
  layout.append_header(out);
  for (const std::string& cells : table) layout.append_row(out, cells);
  layout.append_footer(out);
  return out;
}

void append_csv_header(std::string& out, const std::vector<Column>& columns) {
  append_csv_line(out, columns, [](const Column& column) { return column.title; });
}

void append_csv_row(std::string& out, const std::vector<Column>& columns,
                    const boost::json::object& row) {
  append_csv_line(out, columns, [&row](const Column& column) { return column.text(row); });
}

std::string render_csv(const std::vector<Column>& columns, const boost::json::array& rows) {
  std::string out;
  append_csv_header(out, columns);
  for (const boost::json::value& row : rows) append_csv_row(out, columns, row.as_object());
  return out;
}

std::string render_csv_record(const std::vector<Column>& columns, const boost::json::object& row) {
  return render_csv(columns, boost::json::array(1, row));
}

std::function<std::string(const boost::json::object&)> field(std::string key) {
  return [key = std::move(key)](const boost::json::object& object) { return text_of(object, key); };
}

Column secondary(Column column) {
  column.is_secondary = true;
  return column;
}

Column required(Column column) {
  column.is_required = true;
  return column;
}

std::function<std::string(const boost::json::object&)> text_unless(std::string key,
                                                                   std::string usual) {
  return [key = std::move(key), usual = std::move(usual)](const boost::json::object& object) {
    std::string text = text_of(object, key);
    return text == usual ? std::string() : text;
  };
}

Column network_id_column(std::string title, std::string key) {
  return {.title = std::move(title), .text = field(std::move(key)), .holds_ids = true};
}

Column time_column(std::string title, std::string key, TimeDetail detail) {
  return {.title = std::move(title),
          .text = [key, detail](const boost::json::object& row) {
            return shown_time(text_of(row, key), detail);
          },
          .sort_text = field(key)};
}

std::vector<Column> with_replaced(std::vector<Column> columns, const std::vector<Column>& others) {
  for (const Column& other : others)
    std::ranges::replace(columns, other.title, other, &Column::title);
  return columns;
}

std::vector<Column> without_empty_columns(std::vector<Column> columns) {
  for (std::size_t i = 1; i < columns.size(); ++i) columns[i].hidden_if_empty = true;
  return columns;
}

}  // namespace cli
