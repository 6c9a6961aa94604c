#include "cli/common/card.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/common/wrapping.hpp"

#include <doctest/doctest.h>

using cli::Card;

TEST_CASE("a card begins with its subject and what needs attention, and omits what is empty") {
  Card card({.subject = "10.0.0.5", .name = "printer", .state = "allocated", .id = "alloc-1"});
  card.fact("Network", "10.0.0.0/24");
  card.fact("Description", "");
  card.fact("MAC", "02:00:00:00:00:05");
  card.gap();
  card.gap();
  card.fact("Comments", "first\nsecond");
  card.table("Earlier holders:", {{.title = "ID", .text = cli::field("id")}}, {});
  card.alert("Another host responded.");
  CHECK(card.render({80}) ==
        "10.0.0.5  printer  allocated (alloc-1)\n"
        "Another host responded.\n"
        "\n"
        "Network  10.0.0.0/24\n"
        "MAC      02:00:00:00:00:05\n"
        "\n"
        "Comments  first\n"
        "          second\n");
}

TEST_CASE("a narrow card splits neither an address nor a command") {
  Card card({.subject = "2001:db8::/64", .name = "The second floor of the annex", .state = "ok"});
  card.fact("Gateway", "2001:db8:1111:2222:3333::1");
  card.fact("Note", "one two three four five six seven");
  card.note("Now run `ipam network list --where site=Leeds` again.", "ipam undo 12 --db a b c d e");
  CHECK(card.render({28}) ==
        "2001:db8::/64  ok\n"
        "The second floor of the\n"
        "  annex\n"
        "\n"
        "Gateway\n"
        "  2001:db8:1111:2222:3333::1\n"
        "Note     one two three four\n"
        "         five six seven\n"
        "\n"
        "Now run\n"
        "`ipam network list --where site=Leeds`\n"
        "again.\n"
        "  ipam undo 12 --db a b c d e\n");
}

TEST_CASE("a card shows no control character of its texts, and colors do not move its words") {
  const std::string text = "a\x1b[31m b\x07 and some more words";
  Card card({text, text, text, text});
  card.alert(text);
  card.fact(text, text, cli::Tone::bad);
  card.note(text, text);
  card.table(text, {{.title = text, .text = cli::field("t")}}, {{{"t", text}}});
  for (const std::size_t width : {0U, 20U, 80U}) {
    const std::string plain = card.render({width});
    CHECK(plain.find_first_of("\x1b\x07") == std::string::npos);
    std::string colored = card.render({width, true});
    CHECK(colored != plain);
    for (auto at = colored.find('\x1b'); at != std::string::npos; at = colored.find('\x1b'))
      colored.erase(at, colored.find('m', at) + 1 - at);
    CHECK(colored == plain);
  }
}

TEST_CASE("suggested options stay on one line") {
  CHECK(cli::wrapped("", "To fix it, add --column 'LAN IP=ip' --strict and retry.", 0, {20}) ==
        "To fix it, add\n--column 'LAN IP=ip' --strict and\nretry.\n");
  CHECK(cli::wrapped("", "Use --force (`ipam allocate net-4 --force`) now.", 0, {20}) ==
        "Use\n--force (`ipam allocate net-4 --force`)\nnow.\n");
}

TEST_CASE("entered text is wrapped at every space, and its later lines are indented") {
  Card card({.subject = "10.0.0.5", .name = "Run --user O'Brien `as the admin` now\nWarning: x"});
  card.fact("Comments", "  --a b --c d --e f");
  CHECK(card.render({20}) ==
        "10.0.0.5\nRun --user O'Brien\n  `as the admin` now\n  Warning: x\n\n"
        "Comments    --a b\n          --c d --e\n          f\n");
  CHECK(cli::wrapped("", R"(The name "a --b c --d e" is taken.)", 0, {16}) ==
        "The name \"a --b\nc --d e\" is\ntaken.\n");
  CHECK(cli::wrapped("", "Added --user O'Brien to the list", 0, {20}) ==
        "Added --user O'Brien\nto the list\n");
}

TEST_CASE("a terminal counts columns and escapes directions, and a pipe does neither") {
  const std::string reversing = "\xe2\x80\xae";  // NOLINT(misc-misleading-bidirectional)
  const std::vector<cli::Column> columns = {{"Name", cli::field("n")}, {"ID", cli::field("i")}};
  const boost::json::array rows = {{{"n", "東京都"}, {"i", "1"}},
                                   {{"n", "e\u0301"}, {"i", "2"}},
                                   {{"n", reversing}, {"i", "3"}}};
  CHECK(cli::render_table(columns, rows, {80}) ==
        "Name    ID\n東京都  1\ne\u0301       2\n\\u202e  3\n");
  CHECK(cli::render_table(columns, rows) ==
        "Name  ID\n東京都   1\ne\u0301    2\n" + reversing + "     3\n");
  CHECK(cli::width_of("কলকাতা", {80}) == 6);
  CHECK(cli::width_of("\u1109\u1165\u110b\u116e\u11af", {80}) == cli::width_of("서울", {80}));
  CHECK(cli::cut("東京都港区", 6) == "東京…");
  CHECK(cli::cut("e\u0301e\u0301e\u0301", 2) == "e\u0301…");
  CHECK(cli::wrapped("", "東京 大阪 🙂", 0, {9}) == "東京 大阪\n🙂\n");
}

TEST_CASE("a time for people has no milliseconds") {
  CHECK(cli::shown_time("2026-01-15T10:30:07.123Z") == "2026-01-15 10:30 UTC");
  CHECK(cli::shown_time("2026-01-15T10:30:07Z", cli::TimeDetail::second) ==
        "2026-01-15 10:30:07 UTC");
  CHECK(cli::shown_time("2026-01-15T10:30:07Z", cli::TimeDetail::day) == "2026-01-15");
  CHECK(cli::shown_time("never") == "never");
}

TEST_CASE("an extra column cuts no other column, and is not reported as missing") {
  const std::vector<cli::Column> columns = {
      {.title = "IP", .text = cli::field("ip")},
      {.title = "MAC", .text = cli::field("mac"), .is_secondary = true, .is_extra = true},
      {.title = "Description", .text = cli::field("text"), .shrinks = true}};
  const std::string text = "The printer on the second floor by the window";
  boost::json::array rows;
  rows.emplace_back(
      boost::json::object{{"ip", "10.9.2.6"}, {"mac", "02:00:00:00:00:02"}, {"text", text}});
  CHECK(cli::render_table(columns, rows, {74}).ends_with("02:00:00:00:00:02  " + text + "\n"));
  CHECK(cli::render_table(columns, rows, {73}).ends_with("10.9.2.6  " + text + "\n"));
}
