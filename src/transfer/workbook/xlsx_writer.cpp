#include "transfer/workbook/xlsx_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/text.hpp"
#include "transfer/text/formula_escaping.hpp"
#include "transfer/text/spreadsheet_values.hpp"
#include "transfer/workbook/cell_text.hpp"

namespace transfer::workbook {

namespace {

// The size limit for a sheet, which is well below the 4 GiB limit of a ZIP entry.
constexpr std::uint64_t sheet_bytes_max = 2048u << 20;

constexpr std::string_view xml_declaration =
    "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n";
constexpr std::string_view main_namespace =
    "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
constexpr std::string_view relation_namespace =
    "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
constexpr std::string_view package_namespace = "http://schemas.openxmlformats.org/package/2006";

// Style 0 has the number format "General", and style 1 has "Text". Style 2 is bold text, and style
// 3 shows a date.
constexpr int figure_style = 0, text_style = 1, header_style = 2, date_style = 3;
constexpr std::string_view export_styles =
    R"(<numFmts count="1"><numFmt numFmtId="164" formatCode="yyyy\-mm\-dd"/></numFmts>)"
    R"(<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font>)"
    R"(<font><b/><sz val="11"/><name val="Calibri"/></font></fonts>)"
    R"(<fills count="2"><fill><patternFill patternType="none"/></fill>)"
    R"(<fill><patternFill patternType="gray125"/></fill></fills>)"
    R"(<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>)"
    R"(<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/>)"
    R"(</cellStyleXfs><cellXfs count="4">)"
    R"(<xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>)"
    R"(<xf numFmtId="49" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>)"
    R"(<xf numFmtId="49" fontId="1" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" )"
    R"(applyFont="1"/>)"
    R"(<xf numFmtId="164" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>)"
    R"(</cellXfs>)"
    R"(<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>)";
constexpr std::string_view frozen_header =
    R"(<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" )"
    R"(activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>)";

std::string relation_xml(std::string_view id, std::string_view type, std::string_view target) {
  return fmt::format(R"(<Relationship Id="{}" Type="{}/{}" Target="{}"/>)", id, relation_namespace,
                     type, target);
}

std::string relations_xml(std::string_view relations) {
  return fmt::format(R"({}<Relationships xmlns="{}/relationships">{}</Relationships>)",
                     xml_declaration, package_namespace, relations);
}

std::string content_type_xml(std::string_view part, std::string_view type) {
  return fmt::format(R"(<Override PartName="/xl/{}" ContentType="application/)"
                     R"(vnd.openxmlformats-officedocument.spreadsheetml.{}+xml"/>)", part, type);
}

std::string sheet_part_name(std::uint32_t number) {
  return fmt::format("worksheets/sheet{}.xml", number);
}

// Spreadsheet programs disagree about the numbers of earlier days.
constexpr std::string_view first_numbered_date = "1900-03-01";

// REQUIRES: the date has the form 2027-03-31.
auto day_number_of(std::string_view date) {
  namespace chrono = std::chrono;
  const auto part = [date](std::size_t at, std::size_t size) {
    return base::parse_integer<int>(date.substr(at, size)).value_or(0);
  };
  const chrono::sys_days day = chrono::year(part(0, 4)) / part(5, 2) / part(8, 2);
  return (day - chrono::sys_days(chrono::year(1899) / 12 / 30)).count();
}

// Returns true if a spreadsheet program keeps every digit of this decimal number.
bool is_exact_figure(std::string_view text) {
  constexpr std::size_t digits_max = 15;
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto are_digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == part.npos;
  };
  const std::size_t point = text.find('.');
  const std::string_view whole = text.substr(0, point);
  return text.size() <= digits_max && are_digits(whole) && (whole == "0" || whole[0] != '0') &&
         (point == text.npos || are_digits(text.substr(point + 1)));
}

}  // namespace

void XlsxWriter::set_header(std::vector<std::string> header,
                            const std::vector<std::string>& figures) {
  header_ = std::move(header);
  for (const std::string& heading : header_)
    has_figures_.push_back(std::ranges::contains(figures, heading));
}

void XlsxWriter::begin(std::string& out) {
  // These come last, so that the columns of custom fields keep their released positions.
  for (const char* const key : {"site", "tenant", "vlan", "mac"}) {
    ipam::CustomField field;
    field.key = key;
    table_.add_field(field);
  }
  zip_.add_entry(out, "_rels/.rels",
                 relations_xml(relation_xml("rId1", "officeDocument", "xl/workbook.xml")));
  zip_.add_entry(out, "xl/styles.xml",
                 fmt::format(R"({}<styleSheet xmlns="{}">{}</styleSheet>)", xml_declaration,
                             main_namespace, export_styles));
  begin_sheet(out);
}

void XlsxWriter::write(std::string& out, const Object& object) {
  make_room(out);
  std::vector<std::string> cells = table_.cells(object);
  // An import removes one such apostrophe, because a user may save a CSV export as a workbook.
  for (std::size_t i = table_.first_field(); i < cells.size(); ++i)
    if (cells[i].starts_with('\'') && may_be_converted(cells[i]) && !needs_text_mark(cells[i]))
      cells[i].insert(0, 1, '\'');
  write_row(out, cells, &object);
}

void XlsxWriter::write(std::string& out, const std::vector<std::string>& cells) {
  make_room(out);
  write_row(out, cells);
}

void XlsxWriter::make_room(std::string& out) {
  if (row_count_ < sheet_rows_max_ && sheet_bytes_ < sheet_bytes_max) return;
  end_sheet(out);
  begin_sheet(out);
}

void XlsxWriter::flush(std::string& out) {
  zip_.flush(out);
  unflushed_bytes_ = 0;
}

// Finishes the workbook. The ZIP entries that list the sheets are written last, because the number
// of sheets is not known earlier.
void XlsxWriter::end(std::string& out) {
  end_sheet(out);
  std::string sheets;
  std::string relations = relation_xml("styles", "styles", "styles.xml");
  std::string types =
      content_type_xml("workbook.xml", "sheet.main") + content_type_xml("styles.xml", "styles");
  for (std::uint32_t number = 1; number <= sheet_count_; ++number) {
    sheets += fmt::format(R"(<sheet name="Address plan{0}" sheetId="{1}" r:id="rId{1}"/>)",
                          number == 1 ? "" : fmt::format(" ({})", number), number);
    relations += relation_xml(fmt::format("rId{}", number), "worksheet", sheet_part_name(number));
    types += content_type_xml(sheet_part_name(number), "worksheet");
  }
  zip_.add_entry(out, "xl/workbook.xml",
                 fmt::format(R"({}<workbook xmlns="{}" xmlns:r="{}"><bookViews><workbookView/>)"
                             R"(</bookViews><sheets>{}</sheets></workbook>)",
                             xml_declaration, main_namespace, relation_namespace, sheets));
  zip_.add_entry(out, "xl/_rels/workbook.xml.rels", relations_xml(relations));
  zip_.add_entry(out, "[Content_Types].xml",
                 fmt::format(R"({}<Types xmlns="{}/content-types"><Default Extension="rels" )"
                             R"(ContentType="application/vnd.openxmlformats-package.)"
                             R"(relationships+xml"/><Default Extension="xml" )"
                             R"(ContentType="application/xml"/>{}</Types>)",
                             xml_declaration, package_namespace, types));
  zip_.end(out);
}

// Starts a new sheet. Entire columns get a style, so that it applies to values that the user types
// in later.
void XlsxWriter::begin_sheet(std::string& out) {
  const std::vector<std::string> header = header_.empty() ? table_.header() : header_;
  std::string styles;
  for (std::size_t begin = 0, end = 0; begin < header.size(); begin = end) {
    const bool has_dates = table_.has_only_dates(begin);
    while (end < header.size() && table_.has_only_dates(end) == has_dates) ++end;
    styles += fmt::format(R"(<col min="{}" max="{}" width="18" style="{}" customWidth="1"/>)",
                          begin + 1, end, has_dates ? date_style : text_style);
  }
  zip_.begin_entry(out, "xl/" + sheet_part_name(++sheet_count_));
  zip_.write(out, fmt::format(R"({}<worksheet xmlns="{}">{}<cols>{}</cols><sheetData>)",
                              xml_declaration, main_namespace, frozen_header, styles));
  row_count_ = 0;
  sheet_bytes_ = 0;
  write_row(out, header);
}

void XlsxWriter::end_sheet(std::string& out) {
  zip_.write(out, "</sheetData></worksheet>");
  zip_.end_entry(out);
}

void XlsxWriter::write_row(std::string& out, const std::vector<std::string>& cells,
                           const Object* object) {
  const int style = ++row_count_ == 1 ? header_style : text_style;
  std::string xml = fmt::format(R"(<row r="{}">)", row_count_);
  for (std::uint32_t column = 0; column < cells.size(); ++column) {
    const std::string& text = cells[column];
    if (text.empty()) continue;
    if (object != nullptr && table_.has_type(ipam::FieldType::date, *object, column, text) &&
        text >= first_numbered_date) {
      fmt::format_to(std::back_inserter(xml), R"(<c r="{}" s="{}"><v>{}</v></c>)",
                     cell_name({row_count_, column}), date_style, day_number_of(text));
      continue;
    }
    const bool is_figure = object != nullptr
                               ? table_.has_type(ipam::FieldType::integer, *object, column, text)
                               : column < has_figures_.size() && has_figures_[column];
    if (is_figure && row_count_ > 1 && is_exact_figure(text)) {
      fmt::format_to(std::back_inserter(xml), R"(<c r="{}" s="{}"><v>{}</v></c>)",
                     cell_name({row_count_, column}), figure_style, text);
      continue;
    }
    const bool has_spaces = text.find_first_of("\n\t") != text.npos || stripped(text) != text;
    fmt::format_to(std::back_inserter(xml),
                   R"(<c r="{}" s="{}" t="inlineStr"><is><t{}>{}</t></is></c>)",
                   cell_name({row_count_, column}), style,
                   has_spaces ? R"( xml:space="preserve")" : "", escaped(text));
  }
  xml += "</row>";
  zip_.write(out, xml);
  sheet_bytes_ += xml.size();
  unflushed_bytes_ += xml.size();
}

}  // namespace transfer::workbook
