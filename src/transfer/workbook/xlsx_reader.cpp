#include "transfer/workbook/xlsx_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "transfer/rows/workbook_options.hpp"
#include "transfer/text/limits.hpp"

namespace transfer::workbook {

namespace {

// An XML handler that calls a function for each start tag. The function gets the parent's name, the
// element's name and the attributes.
template <class Function>
class Elements final : public XmlHandler {
 public:
  explicit Elements(Function function) : function_(std::move(function)) {}

  bool start(std::string_view name, const XmlAttributes& attributes) override {
    const bool goes_on = function_(path_.empty() ? std::string_view() : path_.back(), name,
                                   attributes);
    path_.emplace_back(name);
    return goes_on;
  }
  bool end(std::string_view /*name*/) override {
    path_.pop_back();
    return true;
  }
  bool text(std::string_view /*piece*/) override { return true; }

 private:
  Function function_;
  std::vector<std::string> path_;
};

bool is_xml_true(std::string_view text) { return text == "1" || text == "true"; }

struct Relation {
  // The last segment of the relationship's type URI. This segment is the same in the strict and
  // transitional variants of OOXML.
  std::string type;
  std::string part;
};
using Relations = std::map<std::string, Relation, std::less<>>;

std::string resolve_part(std::string folder, std::string_view target) {
  if (target.starts_with('/')) return std::string(target.substr(1));
  if (target.starts_with("./")) target.remove_prefix(2);
  for (; target.starts_with("../") && !folder.empty(); target.remove_prefix(3)) {
    folder.pop_back();
    folder.erase(folder.rfind('/') + 1);
  }
  return folder.append(target);
}

// Returns the relationships of one file (part) of the workbook, by ID. An empty `part` means the
// package as a whole.
Relations relations_of(ZipReader& zip, const std::string& part) {
  const std::string folder = part.substr(0, part.rfind('/') + 1);
  const std::string name = fmt::format("{}_rels/{}.rels", folder, part.substr(folder.size()));
  Relations relations;
  Elements handler([&](std::string_view, std::string_view element, const XmlAttributes& values) {
    constexpr std::size_t name_bytes_max = 1024;
    if (element != "Relationship" || values["TargetMode"] == "External") return true;
    const std::string_view type = values["Type"].substr(0, name_bytes_max);
    relations[std::string(values["Id"].substr(0, name_bytes_max))] = {
        std::string(type.substr(type.rfind('/') + 1)),
        resolve_part(folder, values["Target"].substr(0, name_bytes_max))};
    return relations.size() < archive_entries_max;
  });
  if (zip.has(name)) zip.parse(name, handler);
  return relations;
}

std::string part_of_type(const Relations& relations, std::string_view type) {
  for (const auto& [id, relation] : relations)
    if (relation.type == type) return relation.part;
  return {};
}

// Collects the text of a string, which may consist of formatted runs. Phonetic runs (rPh) give the
// pronunciation of Japanese text and are not part of the value.
struct StringItem {
  std::string text;
  bool is_in_text = false;
  bool is_phonetic = false;

  void mark(std::string_view element, bool is_start) {
    if (element == "t") is_in_text = is_start;
    if (element == "rPh") is_phonetic = is_start;
  }
  void add(std::string_view piece) {
    if (is_in_text && !is_phonetic) text += piece;
  }
};

class SharedStrings final : public XmlHandler {
 public:
  explicit SharedStrings(Grid& grid) : grid_(grid) {}

  std::optional<std::string_view> find(std::optional<std::uint32_t> index) const {
    if (!index || *index >= ends_.size()) return std::nullopt;
    const std::size_t begin = *index == 0 ? 0 : ends_[*index - 1];
    return std::string_view(texts_).substr(begin, ends_[*index] - begin);
  }

  bool start(std::string_view name, const XmlAttributes& /*attributes*/) override {
    item_.mark(name, true);
    return true;
  }
  bool end(std::string_view name) override {
    item_.mark(name, false);
    if (name != "si") return true;
    texts_ += unescaped(item_.text);
    item_.text.clear();
    ends_.push_back(static_cast<std::uint32_t>(texts_.size()));
    if (texts_.size() > shared_strings_bytes_max)
      return grid_.stop(too_large("its strings take", shared_strings_bytes_max));
    return ends_.size() <= shared_strings_max ||
           grid_.stop(fmt::format("the workbook has more than {} different strings: split it",
                                  shared_strings_max));
  }
  bool text(std::string_view piece) override {
    item_.add(piece);
    return item_.text.size() <= 2 * record_bytes_max ||
           grid_.stop("a cell of the workbook is longer than 64 KiB: shorten it");
  }

 private:
  Grid& grid_;
  StringItem item_;
  std::string texts_;
  std::vector<std::uint32_t> ends_;
};

// The workbook-wide data that is needed to read the cells of any sheet.
struct Book {
  struct Sheet {
    std::string name;
    const Relation* relation = nullptr;
    bool is_hidden = false;
  };
  std::vector<Sheet> sheets;
  bool is_1904 = false;
  // True if the workbook asks to be recalculated when it is opened. Libraries that cannot evaluate
  // formulas set this flag, and store 0 as the result of each formula.
  bool needs_calculation = false;
  std::map<std::uint32_t, NumberFormat> formats;  // by id
  std::vector<const NumberFormat*> styles;
};

class SheetCells final : public XmlHandler {
 public:
  SheetCells(const Book& book, const SharedStrings& strings, Grid& grid)
      : book_(book), strings_(strings), grid_(grid) {}

  bool start(std::string_view name, const XmlAttributes& attributes) override {
    if (name == "sheetData") is_in_data_ = true;
    if (!is_in_data_) return true;
    if (name == "c") return start_cell(attributes);
    if (name == "row") next_ = {parse_index(attributes["r"]).value_or(next_.row + 1), 0};
    if (name == "f") has_formula_ = true;
    if (name == "v") has_value_ = true;
    item_.mark(name == "v" ? "t" : name, true);
    return true;
  }
  bool end(std::string_view name) override {
    if (name == "sheetData") is_in_data_ = false;
    if (is_in_data_ && name == "c") end_cell();
    item_.mark(name == "v" ? "t" : name, false);
    return !grid_.is_over();
  }
  bool text(std::string_view piece) override {
    item_.add(piece);
    if (item_.text.size() > 2 * record_bytes_max) grid_.refuse_long_cell(place_);
    return !grid_.is_over();
  }

 private:
  // Begins a cell. If a cell or a row has no `r` attribute with its position, it follows the
  // previous cell or row.
  bool start_cell(const XmlAttributes& attributes) {
    const std::string_view name = attributes["r"];
    const auto place = name.empty() ? next_ : parse_cell_name(name);
    if (!place) return grid_.stop(damaged("a cell has an invalid reference"));
    place_ = *place;
    next_ = {place_.row, place_.column + 1};
    type_ = attributes["t"];
    style_ = parse_index(attributes["s"]).value_or(0);
    has_formula_ = has_value_ = false;
    item_.text.clear();
    return true;
  }

  void end_cell() {
    const std::string_view value = stripped(item_.text);
    const bool is_string = type_ == "str" || type_ == "inlineStr";
    const bool has_result = value.empty() ? is_string && has_value_
                                          : !book_.needs_calculation || value != "0";
    if (has_formula_ && !has_result) return grid_.set_uncalculated(place_);
    if (is_string) return grid_.set(place_, unescaped(item_.text));
    if (value.empty()) return;
    if (type_ == "b") return grid_.set(place_, is_xml_true(value) ? "TRUE" : "FALSE");
    if (type_ == "e") return grid_.set_error(place_, value);
    if (type_ == "d") return grid_.set(place_, iso_date_text(value));
    if (type_ == "s") {
      if (const auto shared = strings_.find(parse_index(value)))
        return grid_.set(place_, std::string(*shared));
      grid_.stop(damaged(fmt::format("the text of cell {} is missing", cell_name(place_))));
      return;
    }
    const auto number = parse_number(value);
    if (!number) return grid_.set(place_, unescaped(value));
    grid_.set_number(place_, *number, style_ < book_.styles.size() ? *book_.styles[style_] : plain_,
                     book_.is_1904);
  }

  const Book& book_;
  const SharedStrings& strings_;
  Grid& grid_;
  const NumberFormat plain_ = {};
  bool is_in_data_ = false;
  CellPlace place_, next_;
  std::string type_;
  std::uint32_t style_ = 0;
  bool has_formula_ = false, has_value_ = false;
  StringItem item_;
};

bool read_sheet_list(ZipReader& zip, const std::string& part, const Relations& relations,
                     Book& book) {
  Elements handler([&](std::string_view parent, std::string_view name,
                       const XmlAttributes& values) {
    constexpr std::size_t name_bytes_max = 1024;
    if (name == "workbookPr" && parent == "workbook")
      book.is_1904 = is_xml_true(values["date1904"]);
    if (name == "calcPr") book.needs_calculation = is_xml_true(values["fullCalcOnLoad"]);
    // At most one sheet beyond the limit is stored, which is enough for the grid to refuse the
    // workbook.
    if (name != "sheet" || parent != "sheets" || book.sheets.size() > sheets_max) return true;
    const auto found = relations.find(values["id"]);
    book.sheets.push_back({unescaped(stripped(values["name"].substr(0, name_bytes_max))),
                           found == relations.end() ? nullptr : &found->second,
                           values["state"] == "hidden" || values["state"] == "veryHidden"});
    return true;
  });
  return zip.parse(part, handler);
}

bool read_styles(ZipReader& zip, const std::string& part, Book& book, Grid& grid) {
  Elements handler([&](std::string_view parent, std::string_view name,
                       const XmlAttributes& values) {
    const std::uint32_t id = parse_index(values["numFmtId"]).value_or(0);
    if (name == "numFmt" && parent == "numFmts")
      book.formats[id] = parse_number_format(values["formatCode"]);
    if (name == "xf" && parent == "cellXfs")
      book.styles.push_back(&book.formats.emplace(id, built_in_number_format(id)).first->second);
    return book.styles.size() + book.formats.size() <= styles_max ||
           grid.stop(fmt::format("the workbook has more than {} styles: save its sheets as CSV",
                                 styles_max));
  });
  return zip.parse(part, handler);
}

// Reads the merged ranges of a sheet. This needs a separate pass, because the sheet lists them
// after its cells.
bool read_merges(ZipReader& zip, const std::string& part, Grid& grid) {
  std::vector<Merge> merges;
  Elements handler([&](std::string_view, std::string_view name, const XmlAttributes& values) {
    const std::string_view range = values["ref"];
    const std::size_t colon = range.find(':');
    if (name != "mergeCell" || colon == range.npos) return true;
    const auto first = parse_cell_name(range.substr(0, colon));
    const auto last = parse_cell_name(range.substr(colon + 1));
    if (first && last) merges.push_back({*first, *last});
    return merges.size() <= merges_max;
  });
  if (!zip.parse_element(part, "mergeCells", handler)) return false;
  std::ranges::sort(merges, {}, [](const Merge& merge) {
    return std::pair(merge.first.row, merge.first.column);
  });
  for (const Merge& merge : merges) grid.merge(merge);
  return !grid.is_over();
}

bool count_comments(ZipReader& zip, const std::string& sheet_part, Grid& grid) {
  const std::string part = part_of_type(relations_of(zip, sheet_part), "comments");
  Elements handler([&](std::string_view, std::string_view name, const XmlAttributes&) {
    if (name == "comment") grid.findings().ignore("comment on a cell");
    return true;
  });
  return zip.has(part) ? zip.parse(part, handler) : zip.error().empty();
}

}  // namespace

void read_xlsx(ZipReader& zip, Grid& grid) {
  std::string main = part_of_type(relations_of(zip, ""), "officeDocument");
  if (main.empty()) main = "xl/workbook.xml";
  if (main.ends_with(".bin")) {
    grid.stop("this is a binary Excel workbook (.xlsb): save it as .xlsx");
    return;
  }
  const Relations relations = relations_of(zip, main);
  Book book;
  if (!zip.error().empty() || (zip.has(main) && !read_sheet_list(zip, main, relations, book)))
    return;
  if (book.sheets.empty()) {
    grid.stop("this ZIP archive is not an .xlsx or .ods workbook: unpack it and import its files, "
              "or save the document as .xlsx");
    return;
  }
  SharedStrings strings(grid);
  const std::string strings_part = part_of_type(relations, "sharedStrings");
  const std::string styles_part = part_of_type(relations, "styles");
  if (zip.has(strings_part) && !zip.parse(strings_part, strings)) return;
  if (zip.has(styles_part) && !read_styles(zip, styles_part, book, grid)) return;
  for (const Book::Sheet& sheet : book.sheets) {
    if (sheet.is_hidden) {
      grid.skip_hidden_sheet(sheet.name);
      continue;
    }
    grid.begin_sheet(sheet.name);
    if (sheet.relation == nullptr) {
      grid.stop(damaged("the sheet is missing"));
      return;
    }
    const std::string& part = sheet.relation->part;
    SheetCells cells(book, strings, grid);
    if (!read_merges(zip, part, grid) || !zip.parse(part, cells)) return;
    if (!count_comments(zip, part, grid)) return;
    grid.end_sheet();
  }
}

}  // namespace transfer::workbook
