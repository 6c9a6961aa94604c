#include <doctest/doctest.h>

#include "cli/common/output.hpp"
#include "cli/common/wrapping.hpp"

using cli::Column;
using cli::field;
using cli::render_table;
using cli::Shown;

namespace {

boost::json::array rows(std::string_view text) { return boost::json::parse(text).as_array(); }

}  // namespace

TEST_CASE("a table aligns its columns") {
  const std::vector<Column> columns = {
      {.title = "ID", .text = field("id")},
      {.title = "Count", .text = field("n"), .right_aligned = true},
      {.title = "Text", .text = field("t")}};
  const boost::json::array two = rows(R"([{"id":"net-1","n":5,"t":"é"},{"id":"n","n":1234567}])");
  CHECK(render_table(columns, two, {80}) ==
        "ID       Count  Text\n"
        "net-1        5  é\n"
        "n      1234567\n");
  CHECK(render_table(columns, {}, {80}) == "ID  Count  Text\n");
}

TEST_CASE("shrinking columns give way until the table fits") {
  const std::vector<Column> columns = {{.title = "ID", .text = field("id")},
                                       {.title = "A", .text = field("a"), .shrinks = true},
                                       {.title = "B", .text = field("b"), .shrinks = true}};
  const std::string wide = R"([{"id":"12345","a":")" + std::string(50, 'x') + R"(","b":")" +
                           std::string(40, 'y') + R"("}])";
  const std::string fitted = render_table(columns, rows(wide), {60});
  const std::string line = fitted.substr(fitted.find('\n') + 1);
  CHECK(line == "12345  " + std::string(24, 'x') + "…  " + std::string(25, 'y') + "…\n");
  SUBCASE("width 0 is no limit") {
    CHECK(render_table(columns, rows(wide), {0}).find(std::string(50, 'x')) != std::string::npos);
  }
  SUBCASE("a cut falls between characters") {
    const std::string accents = R"([{"id":"1","a":"éééééééééééééééé"}])";
    CHECK(render_table({columns[0], columns[1]}, rows(accents), {16}) ==
          "ID  A\n1   ééééééééééé…\n");
  }
}

TEST_CASE("a line below a table names the columns that do not fit") {
  const std::vector<Column> columns = {{.title = "ID", .text = field("id")},
                                       {.title = "Name", .text = field("name"), .shrinks = true},
                                       cli::secondary({.title = "Site", .text = field("site")}),
                                       {.title = "Empty", .text = field("none")},
                                       {.title = "Address", .text = field("ip")}};
  const std::string name(28, 'n');
  const std::string site(30, 's');
  const boost::json::array one = {
      {{"id", "1"}, {"name", name}, {"site", site}, {"ip", "2001:db8::1"}}};
  CHECK(render_table(cli::without_empty_columns(columns), one, {70}) ==
        "ID  Name" + std::string(26, ' ') + "Address\n1   " + name + "  2001:db8::1\n" +
            "No room for Site. For all, add `-o wide | less -S`.\n");
  CHECK(render_table(columns, one, {20}).ends_with("\nNo room for 2 more columns.\n"));
  CHECK(render_table(columns, one, {}).find(site) != std::string::npos);
}

TEST_CASE("a list in a cell is cut only between its items, and a required column stays") {
  const std::vector<Column> columns = {{.title = "ID", .text = field("id")},
                                       {.title = "CIDRs", .text = field("all"), .is_list = true},
                                       cli::required({.title = "VRF", .text = field("vrf")})};
  const auto one = rows(R"([{"id":1,"all":"2001:db8:1::/64, 10.0.0.0/24, 10.1.0.0/24","vrf":2}])");
  CHECK(render_table(columns, one, {45}).ends_with(" 2001:db8:1::/64, 10.0.0.0/24, …       2\n"));
  CHECK(render_table(columns, one, {10}).ends_with(" 2001:db8:1::/64, … 2\n"));
}

TEST_CASE("a column that may be hidden is shown once a row has it") {
  const std::vector<Column> columns = {{.title = "A", .text = field("a")},
                                       {.title = "B", .text = field("b"), .hidden_if_empty = true}};
  CHECK(render_table(columns, rows(R"([{"a":1},{"a":2,"b":""}])"), {80}) == "A\n1\n2\n");
  CHECK(render_table(columns, rows(R"([{"a":1},{"a":2,"b":3}])"), {80}) == "A  B\n1\n2  3\n");
  CHECK(render_csv(columns, rows(R"([{"a":1}])")) == "A,B\r\n1,\r\n");
}

TEST_CASE("csv quotes as RFC 4180 says and knows columns that tables leave out") {
  const std::vector<Column> columns = {
      {.title = "ID", .text = field("id")},
      {.title = "Only table", .text = field("id"), .shown = Shown::table_only},
      {.title = "Text, long", .text = field("t"), .shown = Shown::csv_only, .shrinks = true},
      {.title = "Tags", .text = field("tags")}};
  CHECK(render_csv(columns, rows(R"([{"id":1,"t":"say \"hi\"","tags":["a","b"]},
                                     {"id":2,"t":"two\nlines"},{"id":3,"t":null,"tags":[]}])")) ==
        "ID,\"Text, long\",Tags\r\n"
        "1,\"say \"\"hi\"\"\",\"a,b\"\r\n"
        "2,\"two\nlines\",\r\n"
        "3,,\r\n");
}

TEST_CASE("control characters do not reach the terminal") {
  const std::vector<Column> columns = {{.title = "T", .text = field("t")}};
  CHECK(render_table(columns, rows(R"([{"t":"a\u001b[31mb\u0007\u009bc\u007f\n"}])"), {80}) ==
        "T\na?[31mb??c??\n");
}

TEST_CASE("fields are shown as users read them") {
  const boost::json::object object =
      boost::json::parse(R"({"s":"x","n":null,"i":-5,"d":17.7,"b":true,"l":[1,"b"]})").as_object();
  CHECK(cli::text_of(object, "s") == "x");
  CHECK(cli::text_of(object, "n") == "");
  CHECK(cli::text_of(object, "missing") == "");
  CHECK(cli::text_of(object, "i") == "-5");
  CHECK(cli::text_of(object, "d") == "17.7");
  CHECK(cli::text_of(object, "b") == "true");
  CHECK(cli::text_of(object, "l") == "1,b");
}

TEST_CASE("an address is never cut") {
  CHECK(cli::cut("Released 10.10.20.21 for web", 19) == "Released …");
  CHECK(cli::cut("Released 10.10.20.21 for web", 21) == "Released 10.10.20.21…");
  const std::vector<Column> columns = {{.title = "A", .text = field("a"), .shrinks = true},
                                       {.title = "B", .text = field("b"), .shrinks = true}};
  const auto one = rows(R"([{"a":"2001:db8:1234:5678::/64","b":"A long description of it"}])");
  CHECK(render_table(columns, one, {37}).ends_with("\n2001:db8:1234:5678::/64  A long desc…\n"));
}

TEST_CASE("a paragraph is wrapped again only if it is too wide, and a command never") {
  const std::string text =
      "Kept: one two three\n      four\nThen run:\n  ipam server --port 8080\n";
  CHECK(cli::reflowed(text, {}) == text);
  CHECK(cli::reflowed(text, {19}) == text);
  CHECK(cli::reflowed(text, {17}) ==
        "Kept: one two\n      three four\nThen run:\n  ipam server --port 8080\n");
  CHECK(cli::wrapped("", "see 'ipam list --help' now", 0, {10}) ==
        "see\n'ipam list --help'\nnow\n");
}
