#include "transfer/workbook/ods_reader.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "transfer/rows/workbook_options.hpp"
#include "transfer/text/limits.hpp"

namespace transfer::workbook {

namespace {

std::uint32_t repeat_count(std::string_view text) {
  if (text.empty()) return 1;
  return std::max(parse_index(text).value_or(UINT32_MAX), 1u);
}

std::uint32_t saturated_sum(std::uint32_t a, std::uint32_t b) {
  return a + std::min(b, UINT32_MAX - a);
}

struct OdsCell {
  enum class Kind : std::uint8_t { text, number, error, uncalculated };
  Kind kind = Kind::text;
  std::uint32_t column = 0, count = 1;
  std::string text;
  double number = 0;
  NumberFormat format;
};

// Sets the value of a numeric cell. The file stores both the number and the displayed text. The
// text depends on the locale and may be rounded. It is therefore used only if the cell's format
// adds information, as in "VLAN 7", "007" or "10.0.0.7".
void set_ods_number(OdsCell& cell, double number, bool is_percentage) {
  const std::string& shown = cell.text;
  std::string digits = shown;
  std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
  cell.number = number;
  cell.format.has_separators = digits != shown && digits == number_text(number);
  if (is_percentage) cell.format.kind = NumberFormat::Kind::percent;
  const bool has_literal = shown.find_first_not_of("0123456789.,+-E#' \u00a0\u202f") != shown.npos;
  const bool is_padded = digits == shown && parse_number(shown) == number;
  const bool is_address = std::ranges::count(shown, '.') == 3 && !cell.format.has_separators;
  if (is_percentage || !(has_literal || is_padded || is_address)) cell.kind = OdsCell::Kind::number;
}

class OdsContent final : public XmlHandler {
 public:
  explicit OdsContent(Grid& grid) : grid_(grid) {}

  bool is_spreadsheet() const { return is_spreadsheet_; }

  bool start(std::string_view name, const XmlAttributes& attributes) override {
    ++depth_;
    if (skipped_depth_ > 0) return true;
    if (cell_depth_ > 0) {
      start_in_cell(name, attributes);
    } else if (is_in_table_) {
      if (name == "table-row") start_row(attributes);
      if (name == "table-cell" || name == "covered-table-cell") start_cell(name, attributes);
      if (name == "shapes" || name == "table") skipped_depth_ = depth_;
    } else {
      start_outside_table(name, attributes);
    }
    return !grid_.is_over();
  }

  bool end(std::string_view name) override {
    if (skipped_depth_ > 0) {
      if (depth_ == skipped_depth_) skipped_depth_ = 0;
    } else if (cell_depth_ > 0) {
      if (depth_ == cell_depth_) end_cell();
    } else if (is_in_table_ && name == "table-row") {
      end_row();
    } else if (is_in_table_ && name == "table") {
      is_in_table_ = false;
      grid_.end_sheet();
    }
    --depth_;
    return !grid_.is_over();
  }

  bool text(std::string_view piece) override {
    if (skipped_depth_ == 0 && cell_depth_ > 0 && depth_ > cell_depth_) add_text(piece);
    return !grid_.is_over();
  }

 private:
  void start_outside_table(std::string_view name, const XmlAttributes& attributes) {
    constexpr std::size_t name_bytes_max = 256;
    if (name == "spreadsheet") is_spreadsheet_ = true;
    if (name == "dde-links") skipped_depth_ = depth_;
    if (name == "style") style_ = attributes["name"].substr(0, name_bytes_max);
    if (name == "table-properties" && attributes["display"] == "false" &&
        hidden_styles_.size() <= sheets_max)
      hidden_styles_.insert(style_);
    if (name != "table" || !is_spreadsheet_) return;
    if (hidden_styles_.contains(attributes["style-name"])) {
      skipped_depth_ = depth_;
      return grid_.skip_hidden_sheet(attributes["name"]);
    }
    is_in_table_ = true;
    next_ = {1, 0};
    grid_.begin_sheet(attributes["name"]);
  }

  void start_row(const XmlAttributes& attributes) {
    row_count_ = repeat_count(attributes["number-rows-repeated"]);
    next_.column = 0;
    cells_.clear();
  }

  // Sends the row to the grid once for each of its repetitions. Empty rows and cells only advance
  // the position, so they cost nothing. The grid limits the number of cells with values.
  void end_row() {
    for (std::uint32_t i = 0; i < row_count_ && !cells_.empty() && !grid_.is_over(); ++i)
      for (const OdsCell& cell : cells_) send(cell, saturated_sum(next_.row, i));
    cells_.clear();
    next_.row = saturated_sum(next_.row, row_count_);
  }

  void send(const OdsCell& cell, std::uint32_t row) {
    for (std::uint32_t i = 0; i < cell.count; ++i) {
      const CellPlace place{row, cell.column + i};
      switch (cell.kind) {
        case OdsCell::Kind::text: grid_.set(place, cell.text); break;
        case OdsCell::Kind::number: grid_.set_number(place, cell.number, cell.format); break;
        case OdsCell::Kind::error: grid_.set_error(place, cell.text); break;
        case OdsCell::Kind::uncalculated: grid_.set_uncalculated(place); break;
      }
      if (place.column >= columns_max) break;
    }
  }

  void start_cell(std::string_view name, const XmlAttributes& attributes) {
    cell_ = {};
    cell_.column = next_.column;
    cell_.count = repeat_count(attributes["number-columns-repeated"]);
    next_.column = saturated_sum(next_.column, cell_.count);
    if (name == "covered-table-cell") {
      skipped_depth_ = depth_;
      return;
    }
    cell_depth_ = depth_;
    has_paragraph_ = false;
    has_formula_ = !attributes["formula"].empty();
    type_ = attributes["calcext:value-type"] == "error" ? "error" : attributes["value-type"];
    value_ = attributes[type_ == "date"      ? "date-value"
                        : type_ == "boolean" ? "boolean-value"
                        : type_ == "string"  ? "string-value"
                                             : "value"];
    const std::uint32_t rows = repeat_count(attributes["number-rows-spanned"]);
    const std::uint32_t columns = repeat_count(attributes["number-columns-spanned"]);
    if (rows > 1 || columns > 1)
      grid_.merge({{next_.row, cell_.column},
                   {saturated_sum(next_.row, rows - 1), saturated_sum(cell_.column, columns - 1)}});
  }

  // A cell may also contain a comment and drawings, whose text is not part of its value.
  void start_in_cell(std::string_view name, const XmlAttributes& attributes) {
    const bool is_child = depth_ == cell_depth_ + 1;
    if (name == "annotation") grid_.findings().ignore("comment on a cell");
    if (is_child && (name == "p" || name == "h")) {
      if (std::exchange(has_paragraph_, true)) add_text("\n");
    } else if (is_child || name == "annotation" || name == "ruby-text") {
      skipped_depth_ = depth_;
    } else if (name == "s") {
      const std::size_t count = repeat_count(attributes["c"]);
      add_text(std::string(std::min(count, spaces_max), ' '));
    } else if (name == "tab" || name == "line-break") {
      add_text(name == "tab" ? "\t" : "\n");
    }
  }

  void add_text(std::string_view piece) {
    cell_.text += piece;
    if (cell_.text.size() > record_bytes_max) grid_.refuse_long_cell({next_.row, cell_.column});
  }

  void end_cell() {
    cell_depth_ = 0;
    if (type_ == "error") {
      cell_.kind = OdsCell::Kind::error;
    } else if (value_.empty()) {
      if (has_formula_ && !has_paragraph_ && type_ != "string")
        cell_.kind = OdsCell::Kind::uncalculated;
    } else if (type_ == "date") {
      cell_.text = iso_date_text(value_);
    } else if (type_ == "boolean") {
      cell_.text = value_ == "true" ? "TRUE" : "FALSE";
    } else if (const auto number = parse_number(value_); number && type_ != "string") {
      set_ods_number(cell_, *number, type_ == "percentage");
    } else {
      cell_.text = value_;
    }
    const bool is_empty = cell_.kind == OdsCell::Kind::text && cell_.text.empty();
    // At most one cell beyond the column limit is stored, which is enough for the grid to refuse
    // the row.
    if (!is_empty && cells_.size() <= columns_max) cells_.push_back(std::move(cell_));
  }

  // A run of spaces is shortened to this length, so that a few bytes of XML cannot expand to a huge
  // cell.
  static constexpr std::size_t spaces_max = 256;

  Grid& grid_;
  bool is_spreadsheet_ = false, is_in_table_ = false;
  std::string style_;
  std::set<std::string, std::less<>> hidden_styles_;
  std::size_t depth_ = 0;
  // The nesting depths of the element that is being skipped and of the open cell. Each is 0 if
  // there is no such element.
  std::size_t skipped_depth_ = 0, cell_depth_ = 0;
  CellPlace next_;
  std::uint32_t row_count_ = 1;
  std::vector<OdsCell> cells_;  // the cells of the current row
  OdsCell cell_;
  std::string type_, value_;
  bool has_formula_ = false, has_paragraph_ = false;
};

class OdsManifest final : public XmlHandler {
 public:
  bool is_encrypted() const { return is_encrypted_; }

  bool start(std::string_view name, const XmlAttributes& /*attributes*/) override {
    is_encrypted_ = name == "encryption-data";
    return !is_encrypted_;
  }
  bool end(std::string_view /*name*/) override { return true; }
  bool text(std::string_view /*piece*/) override { return true; }

 private:
  bool is_encrypted_ = false;
};

}  // namespace

void read_ods(ZipReader& zip, Grid& grid) {
  constexpr std::string_view manifest_part = "META-INF/manifest.xml";
  OdsManifest manifest;
  if (zip.has(manifest_part)) zip.parse(manifest_part, manifest);
  OdsContent content(grid);
  if (manifest.is_encrypted())
    grid.stop(std::string(password_protected));
  else if (zip.parse("content.xml", content) && !content.is_spreadsheet())
    grid.stop("this document is not a spreadsheet: copy its tables into one, and save it as .ods");
}

}  // namespace transfer::workbook
