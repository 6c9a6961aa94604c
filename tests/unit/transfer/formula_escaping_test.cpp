#include "transfer/text/formula_escaping.hpp"

#include <doctest/doctest.h>

#include <string>

#include "read.hpp"
#include "transfer/export/writer.hpp"

namespace {

using namespace transfer;

TEST_CASE("what a spreadsheet would calculate gets a mark") {
  for (const std::string text :
       {"=1+1", "=HYPERLINK(\"http://example.com\")", "+1+1", "-2+3+cmd|' /C calc'!A0", "@SUM(1+1)",
        "- spare", "-A1", "+A1", " =1", "\t=1", "\n=1", "\uff1d1+1", "@a|b", "+1-1", "-1-1",
        "-e5", "-1e-a1"}) {
    CAPTURE(text);
    CHECK(needs_text_mark(text));
    CHECK(without_text_mark("'" + text) == text);
  }
  for (const std::string text :
       {"", "web", "1+1", "a=b", "-5", "-1.5", "+5", "-1,5", "-.5", "-1e5", "-1.5E-3",
        "+49 30 1234567", "+1 (555) 010-0199", "+49-30-1234567", "@netops", "@net-ops",
        "@ops.example.com", "-", "--", "=====", "'", "'quoted'", "::1"}) {
    CAPTURE(text);
    CHECK_FALSE(needs_text_mark(text));
    CHECK(without_text_mark(text) == text);
    CHECK(without_text_mark("'" + text) == "'" + text);
  }
}

TEST_CASE("a csv brings back what has a mark, also where that was there before") {
  for (const std::string text : {"=1+1", "'=1+1", "''=1+1", "' =1", "'web", "@netops"}) {
    const VrfRow row{text, "-" + text};
    const Writer writer(ExportFormat::csv);
    std::string file;
    writer.begin(file);
    writer.write(file, row);
    CAPTURE(file);
    const Read back = read(Format::csv, file);
    REQUIRE(back.rows.size() == 1);
    CHECK(back.rows[0].object == Object(row));
  }
}

TEST_CASE("programs get a csv without marks") {
  std::string file;
  Writer(ExportFormat::csv, ForWhom::programs).write(file, VrfRow{"=1+1", "@SUM(1)"});
  CHECK(file.starts_with("vrf,=1+1,"));
  CHECK(file.find('\'') == std::string::npos);
}

}  // namespace
