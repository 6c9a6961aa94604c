#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <string>

#include "base/random.hpp"
#include "tests/unit/rounds.hpp"
#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/workbook_reader.hpp"
#include "transfer/workbook/xlsx_writer.hpp"

using namespace transfer;
using namespace transfer::workbook;

namespace {

using Parts = std::map<std::string, std::string>;

std::string zipped(const Parts& parts, std::uint64_t zip64_offset = UINT32_MAX) {
  std::string bytes;
  ZipWriter zip(zip64_offset);
  for (const auto& [name, content] : parts) zip.add_entry(bytes, name, content);
  zip.end(bytes);
  return bytes;
}

// Returns the files of an .xlsx workbook with one sheet. `sheet` is the sheet's XML content.
Parts xlsx_parts(const std::string& sheet) {
  return {{"xl/workbook.xml",
           R"(<workbook><sheets><sheet name="A" r:id="1"/></sheets></workbook>)"},
          {"xl/_rels/workbook.xml.rels",
           R"(<Relationships><Relationship Id="1" Type="x/worksheet" Target="a.xml"/>)"
           R"(<Relationship Id="2" Type="x/styles" Target="/xl/styles.xml"/>)"
           R"(<Relationship Id="3" Type="x/sharedStrings" Target="../xl/Strings.xml"/>)"
           R"(</Relationships>)"},
          {"xl/a.xml", "<worksheet>" + sheet + "</worksheet>"}};
}

Parts xlsx_row(const std::string& cells) {
  return xlsx_parts("<sheetData><row>" + cells + "</row></sheetData>");
}

std::string inline_cell(std::string_view name, std::string_view text) {
  return fmt::format(R"(<c r="{}" t="inlineStr"><is><t>{}</t></is></c>)", name, text);
}

Parts ods_parts(const std::string& rows) {
  return {{"content.xml", R"(<d><o:spreadsheet><t:table t:name="A">)" + rows +
                              "</t:table></o:spreadsheet></d>"}};
}

Parts ods_row(const std::string& cells) {
  return ods_parts("<t:table-row>" + cells + "</t:table-row>");
}

std::string ods_cell(std::string_view attributes, std::string_view text) {
  return fmt::format("<t:table-cell {}><x:p>{}</x:p></t:table-cell>", attributes, text);
}

struct ShownRows final : RowSink {
  std::string text;

  void begin_sheet(const std::string& name) override { text += "[" + name + "]"; }
  void add(CsvRecord record) override {
    text += fmt::format(" {}:{}", record.line, fmt::join(record.cells, "|"));
  }
  void end_sheet() override {}
};

// Returns the rows, followed by the warnings and the errors.
std::string shown_bytes(std::string_view bytes, std::size_t bytes_max = upload_unpacked_bytes_max) {
  Findings findings(0);
  findings.options().workbook.unpacked_bytes_max = bytes_max;
  ShownRows rows;
  read_rows(bytes, rows, findings);
  for (const ReadError& warning : findings.warnings()) rows.text += " warning: " + warning.text;
  for (const ReadError& error : findings.errors()) rows.text += " error: " + error.text;
  return rows.text;
}

std::string shown_parts(const Parts& parts) { return shown_bytes(zipped(parts)); }

void check_mentions(const std::string& text, std::string_view part) {
  const std::string end = text.substr(text.size() > 500 ? text.size() - 500 : 0);
  CHECK_MESSAGE(text.find(part) != text.npos, end);
}

std::string repeated_text(std::string_view text, std::size_t count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

TEST_CASE("xlsx: shared, inline and rich strings are read without phonetic runs") {
  Parts parts = xlsx_row(R"(<c t="s"><v>1</v></c><c t="s"><v>0</v></c><c t="b"><v>1</v></c>)" +
                         inline_cell("E1", " a_x000D_\nb_x005F_x000D__xD83D__xDE00_ _x000D_") +
                         R"(<c t="str"><f>A1</f><v>web</v></c><c t="str"><f>""</f><v/></c>)");
  parts["xl/strings.xml"] = "<sst><si><t>東京</t><rPh><t>トウキョウ</t></rPh></si>\n"
                            "<si><r><t>a </t></r>\n<r><rPr><b/></rPr><t>&amp; b</t></r></si></sst>";
  CHECK(shown_parts(parts) == "[A] 1:a & b|東京|TRUE||a\nb_x000D_😀|web");
  parts["xl/strings.xml"] = "<sst/>";
  check_mentions(shown_parts(parts), "the text of cell A1 is missing");
}

TEST_CASE("workbooks: a number is read as its format shows it") {
  const auto text = [](double number, std::string_view code, bool is_1904 = false) {
    return number_text(number, parse_number_format(code), is_1904);
  };
  CHECK(text(120, "General") == "120");
  CHECK(text(120, "0.00") == "120");
  CHECK(text(0, "#,###") == "0");
  CHECK(text(0.1 + 0.2, "General") == "0.3");
  CHECK(text(1000, "0.00E+00") == "1000");
  CHECK(text(1024, "#,##0;[Red]-#,##0") == "1024");
  CHECK(text(0.07, "0%") == "7%");
  CHECK(text(7, "000") == "007");
  CHECK(text(24, R"(\/0)") == "/24");
  CHECK(text(17, R"("10.0.0."General)") == "10.0.0.17");
  CHECK(text(254, R"([Blue]0" hosts")") == "254 hosts");
  CHECK(text(192168100200, R"(000\.000\.000\.000)") == "192.168.100.200");
  CHECK(text(47514, R"([$-407]dd\.mm\.yyyy;@)") == "2030-01-31");
  CHECK(text(47514.5, "m/d/yy h:mm") == "2030-01-31 12:00:00");
  CHECK(text(46052, "yyyy-mm-dd", true) == "2030-01-31");
  CHECK(text(59, "d-mmm") == "1900-02-28");
  CHECK(text(0.75, "h:mm AM/PM") == "18:00:00");
  CHECK(text(1.5, "[h]:mm") == "36:00:00");
}

TEST_CASE("xlsx: styles, the date system and strict dates apply to cells") {
  Parts parts = xlsx_row(R"(<c><v>1E3</v></c><c s="1"><v>46052</v></c><c s="2"><v>7</v></c>)"
                         R"(<c t="d"><v>2030-01-31T00:00:00</v></c><c s="9"><v>120.0</v></c>)");
  parts["xl/styles.xml"] =
      R"(<s><numFmts><numFmt numFmtId="164" formatCode="00"/></numFmts><cellStyleXfs><xf/>)"
      R"(</cellStyleXfs><cellXfs><xf/><xf numFmtId="14"/><xf numFmtId="164"/></cellXfs></s>)";
  parts["xl/workbook.xml"].insert(10, R"(<workbookPr date1904="true"/>)");
  CHECK(shown_parts(parts) == "[A] 1:1000|2030-01-31|07|2030-01-31|120");
}

TEST_CASE("workbooks: an address that became a number is recovered with a warning") {
  Parts parts = xlsx_row(R"(<c s="1"><v>192168100200</v></c><c s="1"><v>4294967296</v></c>)"
                         R"(<c s="1"><v>10000000000</v></c><c><v>192168100200</v></c>)");
  parts["xl/styles.xml"] = R"(<s><cellXfs><xf/><xf numFmtId="3"/></cellXfs></s>)";
  check_mentions(shown_parts(parts), "1:192.168.100.200|4294967296|10000000000|192168100200 "
                                     "warning: cell A1 is a number with thousands separators");
  check_mentions(shown_parts(ods_row(ods_cell(R"(o:value-type="float" o:value="10100100200")",
                                              "10,100,100,200"))),
                 "1:10.100.100.200 warning: cell A1");
}

TEST_CASE("workbooks: errors and formulas without a result name their cell") {
  check_mentions(shown_parts(xlsx_row(R"(<c/><c t="e"><f>1/0</f><v>#DIV/0!</v></c>)")),
                 "warning: cell B1 contains the error \"#DIV/0!\"");
  check_mentions(shown_parts(xlsx_row(R"(<c r="AB1"><f>A1</f><v/></c><c><f>A1</f></c>)")),
                 "error: cell AB1 (and 1 more like it) has a formula whose result is not stored");
  Parts placeholder = xlsx_row("<c><f>A2</f><v>0</v></c>");
  CHECK(shown_parts(placeholder) == "[A] 1:0");
  placeholder["xl/workbook.xml"].insert(10, R"(<calcPr fullCalcOnLoad="1"/>)");
  check_mentions(shown_parts(placeholder), "error: cell A1 has a formula");
  check_mentions(shown_parts(ods_row(R"(<t:table-cell t:formula="of:=1"/>)")),
                 "error: cell A1 has a formula");
  check_mentions(shown_parts(ods_row(
                     ods_cell(R"(o:value-type="string" calcext:value-type="error")", "#REF!"))),
                 "warning: cell A1 contains the error \"#REF!\"");
}

TEST_CASE("xlsx: merged cells are filled down, and a merged title stays one cell") {
  const std::string rows =
      "<x:sheetData><x:row>" + inline_cell("A1", "mergeCells") + inline_cell("B1", "covered") +
      "</x:row><x:row>" + inline_cell("A4", "net") + inline_cell("B4", "a") + "</x:row><x:row>" +
      inline_cell("B5", "b") + "</x:row><x:row>" + inline_cell("B6", "c") +
      "</x:row></x:sheetData>";
  const std::string merges =
      R"(<x:mergeCells><x:mergeCell ref="A4:A5"/><x:mergeCell ref="A1:XFD2"/></x:mergeCells><y/>)";
  // The list of merged cells must also be found if its XML tag is split between two decompressed
  // pieces.
  for (std::size_t at = 65'520; at < 65'540; ++at)
    CHECK(shown_parts(xlsx_parts(rows + std::string(at - rows.size() - 11, ' ') + merges)) ==
          "[A] 1:mergeCells| 4:net|a 5:net|b 6:|c");
}

TEST_CASE("workbooks: hidden sheets are skipped with a warning") {
  Parts parts = xlsx_row(inline_cell("A1", "x"));
  parts["xl/workbook.xml"].insert(18, R"(<sheet name="Old" state="hidden" r:id="1"/>)");
  check_mentions(shown_parts(parts), "[A] 1:x warning: the sheet \"Old\" is hidden");
  const Parts ods = {{"content.xml",
                      R"(<d><s:style s:name="h"><s:table-properties t:display="false"/></s:style>)"
                      R"(<o:spreadsheet><t:table t:name="Old" t:style-name="h"><t:table-row>)" +
                          ods_cell("", "x") + "</t:table-row></t:table></o:spreadsheet></d>"}};
  CHECK(shown_parts(ods).starts_with(" warning: the sheet \"Old\" is hidden"));
}

TEST_CASE("ods: values, paragraphs and spaces are read without comments and drawings") {
  CHECK(shown_parts(ods_row(
            "<t:table-cell><o:annotation><x:p>note</x:p></o:annotation>\n"
            R"(<x:p>a<x:s x:c="2"/><x:a>b</x:a></x:p><x:p>c</x:p><d:frame><x:p>d</x:p></d:frame>)"
            "</t:table-cell>" +
            ods_cell(R"(o:value-type="float" o:value="1024")", "1.024,00") +
            ods_cell(R"(o:value-type="float" o:value="7")", "10.0.0.7") +
            ods_cell(R"(o:value-type="percentage" o:value="0.8")", "80,00 %") +
            ods_cell(R"(o:value-type="boolean" o:boolean-value="true")", "WAHR") +
            ods_cell(R"(o:value-type="date" o:date-value="2030-01-31T12:00:00")", "31.01.30"))) ==
        "[A] 1:a  b\nc|1024|10.0.0.7|80%|TRUE|2030-01-31 12:00:00");
}

TEST_CASE("ods: repeated and merged cells keep their places") {
  const auto row = [](int count, const std::string& cells) {
    return fmt::format(R"(<t:table-row t:number-rows-repeated="{}">{})"
                       R"(<t:table-cell t:number-columns-repeated="16000"/></t:table-row>)",
                       count, cells);
  };
  CHECK(shown_parts(ods_parts(
            row(1'000'000, "") +
            row(1, ods_cell(R"(t:number-rows-spanned="3")", "net") + ods_cell("", "a")) +
            row(3, "<t:covered-table-cell><x:p>covered</x:p></t:covered-table-cell>" +
                       ods_cell(R"(t:number-columns-repeated="2")", "b")))) ==
        "[A] 1000001:net|a 1000002:net|b|b 1000003:net|b|b 1000004:|b|b");
}

TEST_CASE("workbooks: oversized and deeply nested content is refused") {
  check_mentions(shown_parts(xlsx_parts(std::string(5u << 20, ' '))), "unpacks to more than 4 MiB");
  check_mentions(shown_parts(xlsx_parts(repeated_text("<a>", 200))), "nested more than 100");
  check_mentions(shown_parts(xlsx_parts("<a b='" + std::string(2u << 20, 'x') + "'/>")),
                 "an XML tag is longer than 1 MiB");
  check_mentions(shown_parts(xlsx_row(inline_cell("C1", std::string(70'000, 'x')))),
                 "cell C1 is longer than 64 KiB");
  check_mentions(shown_parts(xlsx_row(inline_cell("XFD1", "x"))), "cell XFD1 is beyond the limit");
  Parts parts = xlsx_row(repeated_text(R"(<c t="s"><v>0</v></c>)", 100));
  parts["xl/strings.xml"] = "<sst><si><t>" + std::string(60'000, 'x') + "</t></si></sst>";
  check_mentions(shown_parts(parts), "its cells take more than 4 MiB");
  parts["xl/strings.xml"] = "<!DOCTYPE sst [<!ENTITY a 'b'>]><sst/>";
  check_mentions(shown_parts(parts), "declares an entity");
  const Parts tall = ods_parts(R"(<t:table-row t:number-rows-repeated="99999999999">)" +
                               ods_cell("", "x") + "</t:table-row>");
  check_mentions(shown_bytes(zipped(tall), 10'000), "the workbook is too large");
}

TEST_CASE("workbooks: other and damaged archives are refused with the cause") {
  check_mentions(shown_parts({{"a.csv", "cidr"}}), "this ZIP archive is not an .xlsx or .ods");
  check_mentions(shown_parts({{"content.xml", "<text/>"}}), "is not a spreadsheet");
  check_mentions(shown_parts({{"content.xml", "?"},
                              {"META-INF/manifest.xml", "<m><m:encryption-data/></m>"}}),
                 "protected by a password");
  const Parts parts = ods_row(ods_cell("", "x"));
  CHECK(shown_bytes(zipped(parts, 0)) == "[A] 1:x");
  std::string bytes = zipped(parts);
  check_mentions(shown_bytes(bytes.substr(0, bytes.size() - 30)), "incomplete or damaged");
  constexpr std::size_t unpacked_size_at = 24;
  --bytes[bytes.rfind("PK\1\2") + unpacked_size_at];
  check_mentions(shown_bytes(bytes), "its part \"content.xml\" is damaged");
}

Findings imported_workbook(std::string_view bytes) {
  Findings findings(SIZE_MAX);
  WorkbookReader reader;
  reader.feed(bytes, findings);
  reader.finish(findings);
  return findings;
}

TEST_CASE("a workbook without any table is refused") {
  const Findings findings = imported_workbook(zipped(xlsx_row(inline_cell("A1", "Notes"))));
  REQUIRE(findings.errors().size() == 1);
  check_mentions(findings.errors().front().text, "no visible sheet");
}

TEST_CASE("an xlsx export continues on further sheets and reads back the same") {
  constexpr std::string_view pieces[] = {" ", "\t", "\n", "\r", "\x01", "'",      "=",     "x",
                                         "<", "&",  "_",  "ä",  "007",  "_x000D", "\uffff"};
  base::Random random(20261226);
  for (int round = 0; round < unit::rounds(100); ++round) {
    std::vector<Object> objects;
    std::string bytes;
    XlsxWriter writer(3);
    writer.begin(bytes);
    for (int i = 0; i < 5; ++i) {
      NetworkRow row{.prefix = *ipam::parse_prefix(fmt::format("10.{}.0.0/16", i))};
      for (int n = 0; n < 4; ++n) row.comments += pieces[random.below(std::size(pieces))];
      row.comments.insert(random.below(2) * row.comments.size(), "y");
      writer.write(bytes, objects.emplace_back(row));
      if (random.below(2) == 0) writer.flush(bytes);
    }
    writer.end(bytes);
    check_mentions(shown_bytes(bytes), "[Address plan (3)] 1:type|");
    const Findings findings = imported_workbook(bytes);
    REQUIRE(findings.errors().empty());
    REQUIRE(findings.rows().size() == objects.size());
    for (std::size_t i = 0; i < objects.size(); ++i) {
      CAPTURE(fmt::format("{:?}", std::get<NetworkRow>(objects[i]).comments));
      CHECK(findings.rows()[i].object == objects[i]);
    }
  }
}

}  // namespace
