#include "cli/common/output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "cli/common/help_text.hpp"
#include "cli/common/packed.hpp"
#include "transfer/text/formula_escaping.hpp"

namespace cli {

// UTF-8 continuation bytes take no column.
std::size_t width_of(std::string_view text) {
  const auto starts = [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; };
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), starts));
}

std::string cut(std::string_view text, std::size_t width) {
  if (width_of(text) <= width) return std::string(text);
  std::size_t characters = 0;
  std::size_t end = 0;
  for (; end < text.size(); ++end) {
    const bool starts = (static_cast<unsigned char>(text[end]) & 0xc0) != 0x80;
    if (starts && ++characters == width) break;
  }
  return std::string(text.substr(0, end)) + "…";
}

namespace {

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

TableLayout::TableLayout(const std::vector<Column>& columns) {
  for (const Column& column : columns)
    if (column.shown != Shown::csv_only)
      columns_.push_back({column, width_of(column.title), column.hidden_if_empty});
  ASSERT(!columns_.empty());
}

void TableLayout::pack_cells(std::string& cells, const boost::json::object& row) const {
  for (const MeasuredColumn& measured : columns_) pack(cells, printable(measured.column.text(row)));
}

void TableLayout::measure(std::string_view cells) {
  for (MeasuredColumn& measured : columns_) {
    const std::string_view cell = unpack(cells);
    if (cell.size() > measured.width) measured.width = std::max(measured.width, width_of(cell));
    measured.is_hidden = measured.is_hidden && cell.empty();
  }
}

// Takes characters from the widest shrinking column until the row fits or all are at their minimum.
void TableLayout::fit(std::size_t width) {
  constexpr std::size_t cell_min = 8;  // shorter tells a reader nothing
  const auto minimum_of = [](const MeasuredColumn& measured) {
    const std::size_t least = std::max({cell_min, measured.column.title.size()});
    return measured.column.shrinks ? std::min(measured.width, least) : measured.width;
  };
  const auto sum = [this](const auto& width_for) {
    std::size_t total = 0;
    for (const MeasuredColumn& measured : columns_)
      if (!measured.is_hidden) total += width_for(measured) + (total > 0 ? 2 : 0);
    return total;
  };
  constexpr std::size_t columns_kept = 2;  // These identify the row.
  for (const bool only_secondary : {true, false}) {
    for (std::size_t end = columns_.size(); end > columns_kept && sum(minimum_of) > width; --end) {
      MeasuredColumn& last = columns_[end - 1];
      if (!last.is_hidden && (last.column.is_secondary || !only_secondary))
        last.is_hidden = last.is_below = true;
    }
  }
  width_ = width;
  for (std::size_t total = sum(std::mem_fn(&MeasuredColumn::width)); total > width; --total) {
    MeasuredColumn* widest = nullptr;
    for (MeasuredColumn& measured : columns_) {
      if (measured.is_hidden || measured.width == minimum_of(measured)) continue;
      if (widest == nullptr || measured.width > widest->width) widest = &measured;
    }
    if (widest == nullptr) return;
    --widest->width;
  }
}

void TableLayout::append_header(std::string& out, std::size_t width) {
  if (width > 0) fit(width);
  std::string titles;
  for (const MeasuredColumn& measured : columns_)
    pack(titles, measured.is_below ? "" : measured.column.title);
  append_row(out, titles);
}

void TableLayout::append_row(std::string& out, std::string_view cells) const {
  const std::size_t begin = out.size();
  std::string one_line;  // The cells below a row share a line if they fit.
  std::string own_lines;
  for (const MeasuredColumn& measured : columns_) {
    const std::string_view cell = unpack(cells);
    if (measured.is_below && !cell.empty()) {
      const std::string text = fmt::format("{}: {}", printable(measured.column.title), cell);
      one_line += "  " + text;
      own_lines += help_paragraph(text, width_, 2);
    }
    if (measured.is_hidden) continue;
    const std::size_t used = width_of(cell);
    const std::size_t padding = measured.width - std::min(measured.width, used);
    if (measured.column.right_aligned) out.append(padding, ' ');
    if (used > measured.width)
      out += cut(cell, measured.width);
    else
      out += cell;
    out.append((measured.column.right_aligned ? 0 : padding) + 2, ' ');
  }
  while (out.size() > begin && out.back() == ' ') out.pop_back();
  out.push_back('\n');
  if (!one_line.empty()) out += width_of(one_line) <= width_ ? one_line + '\n' : own_lines;
}

std::string render_table(const std::vector<Column>& columns, const boost::json::array& rows,
                         std::size_t width) {
  TableLayout layout(columns);
  std::vector<std::string> table;
  for (const boost::json::value& row : rows) {
    layout.pack_cells(table.emplace_back(), row.as_object());
    layout.measure(table.back());
  }
  std::string out;
  layout.append_header(out, width);
  for (const std::string& cells : table) layout.append_row(out, cells);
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

std::function<std::string(const boost::json::object&)> field(std::string key) {
  return [key = std::move(key)](const boost::json::object& object) { return text_of(object, key); };
}

Column secondary(Column column) {
  column.is_secondary = true;
  return column;
}

Column network_id_column(std::string title, std::string key) {
  return {.title = std::move(title), .text = field(std::move(key)), .holds_ids = true};
}

std::string printable_lines(std::string_view text, std::size_t indent) {
  std::string out;
  while (!text.empty()) {
    std::string_view line = base::take_until(text, '\n');
    if (line.ends_with('\r')) line.remove_suffix(1);
    out += printable(line);
    if (!text.empty()) out.append("\n").append(indent, ' ');
  }
  return out;
}

std::string printable(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool c1 = byte == 0xc2 && i + 1 < text.size() &&
                    static_cast<unsigned char>(text[i + 1]) < 0xa0;  // U+0080 to U+009F
    if (c1) ++i;
    if (byte < 0x20 || byte == 0x7f || c1) {
      out.push_back('?');
    } else {
      out.push_back(text[i]);
    }
  }
  return out;
}

}  // namespace cli
