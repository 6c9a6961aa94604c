// Checks the output of `ipam tree` and `ipam map` character by character.
#include <doctest/doctest.h>

#include "cli/common/output.hpp"
#include "cli/support/drawing.hpp"

using cli::Canvas;
using cli::Use;

namespace {

ipam::Prefix prefix(const char* text) { return *ipam::parse_prefix(text); }

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = text.find('\n', at);
    lines.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return lines;
}

std::string draw_tree(const std::vector<cli::TreeRow>& rows, const Canvas& canvas) {
  cli::TreeDrawing drawing(canvas);
  for (const cli::TreeRow& row : rows) drawing.measure(row);
  std::string out;
  for (const cli::TreeRow& row : rows) drawing.append_row(out, row);
  drawing.append_legend(out);
  return out;
}

const std::vector<cli::TreeRow> some_rows = {
    {0, "10.0.0.0/8", Use{0.001, 0.5, 0}, "Backbone of all that there is\x1b[2J"},
    {1, "10.0.0.0/9", Use{0, 1, 0}, ""},
    {2, "10.0.0.0/16", Use{1, 0, 0}, "full"},
    {2, "10.1.0.0/16", std::nullopt, "free"},
    {1, "10.128.0.0/9", std::nullopt, "free"},
    {0, "2001:db8::/64", Use{1e-19, 0, 0.25}, ""},
};

}  // namespace

TEST_CASE("a tree has a bar for each network, and lines to what it lies in") {
  CHECK(draw_tree(some_rows, {}) ==
        "10.0.0.0/8         █▒▒▒▒▒▒▒▒▒··········  50%  Backbone of all that there is?[2J\n"
        "├─ 10.0.0.0/9      ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒ 100%\n"
        "│  ├─ 10.0.0.0/16  ████████████████████ 100%  full\n"
        "│  └─ 10.1.0.0/16  free\n"
        "└─ 10.128.0.0/9    free\n"
        "2001:db8::/64      █xxxxx··············  25%\n"
        "\n"
        "█ allocated  ▒ in networks within  x reserved  · free\n");
}

TEST_CASE("no line of a tree is wider than the terminal, where its names leave room") {
  for (const std::size_t width : {46u, 50u, 60u, 80u}) {
    CAPTURE(width);
    const auto lines = lines_of(draw_tree(some_rows, {width, false}));
    for (std::size_t i = 0; i < some_rows.size(); ++i) CHECK(cli::width_of(lines[i]) <= width);
  }
}

TEST_CASE("colours change nothing but colours") {
  std::string colored = draw_tree(some_rows, {0, true});
  CHECK(colored.find("\x1b[32m█\x1b[0m\x1b[34m▒▒▒▒▒▒▒▒▒\x1b[0m") != std::string::npos);
  for (std::size_t at = 0; (at = colored.find('\x1b', at)) != std::string::npos;)
    colored.erase(at, colored.find('m', at) - at + 1);
  CHECK(colored == draw_tree(some_rows, {}));
}

TEST_CASE("a map of single addresses has a letter for each, and says what they mean") {
  std::string states(64, '.');
  states.replace(0, 4, "-gaa");
  states.replace(40, 2, "rq");
  states.back() = '-';
  CHECK(cli::draw_map({prefix("192.168.1.64/26"), states}, {50, false}) ==
        "192.168.1.64/26: each character is an address\n"
        "192.168.1.64  -gaa............................\n"
        "192.168.1.96  ........rq.....................-\n"
        "a allocated (2)  g gateway (1)  r reserved (1)\n"
        "q in quarantine (1)  - not usable (2)\n"
        ". free (57)\n");
  CHECK(cli::draw_map({prefix("10.0.0.1/32"), "a"}, {}) ==
        "10.0.0.1/32: each character is an address\n10.0.0.1 a\na allocated (1)\n");
}

TEST_CASE("a map of parts has a shade for each") {
  const std::vector<Use> cells = {{},           {0.001, 0, 0},   {0.2, 0.2, 0}, {0, 0.7, 0.2},
                                  {0.5, 0.5, 0}, {0, 0, 0.001}, {0, 1, 0},     {0.999, 0, 0}};
  CHECK(cli::draw_map({prefix("2001:db8::/32"), "", cells}, {}) ==
        "2001:db8::/32: each character is a /35\n"
        "2001:db8::      ·░▒d█░d▓\n"
        "· free  ░ up to 1/3 in use  ▒ up to 2/3  ▓ more  █ all  d in networks within\n");
}

TEST_CASE("a map has sixteen lines that fit, for networks of any size") {
  for (const char* network : {"0.0.0.0/0", "10.0.0.0/8", "192.168.100.0/22", "::/0",
                              "2001:db8::/32", "2001:db8:1111:2222::/64",
                              "2001:db8:1111:2222:3333:4444:5500:0/104"})
    for (const std::size_t width : {0u, 60u, 80u, 200u}) {
      CAPTURE(network);
      CAPTURE(width);
      const Canvas canvas{width, false};
      const std::size_t cells = cli::map_cells(prefix(network), canvas);
      CHECK(cells <= 4096);
      const auto lines =
          lines_of(cli::draw_map({prefix(network), "", std::vector<Use>(cells)}, canvas));
      REQUIRE(lines.size() == 18);
      for (std::size_t i = 1; i <= 16; ++i)
        CHECK(cli::width_of(lines[i]) <= (width == 0 ? 110 : width));
    }
}

TEST_CASE("colours are for terminals that have them, and for who wants them") {
  const auto wants = [](std::vector<std::pair<std::string, std::string>> variables) {
    return cli::wants_colors({[&variables](const std::string& name) -> std::optional<std::string> {
      for (const auto& [variable, value] : variables)
        if (variable == name) return value;
      return std::nullopt;
    }});
  };
  CHECK(wants({{"TERM", "xterm-256color"}}));
  CHECK(wants({{"TERM", "xterm"}, {"NO_COLOR", ""}}));
  CHECK_FALSE(wants({{"TERM", "xterm"}, {"NO_COLOR", "1"}}));
  CHECK_FALSE(wants({{"TERM", "dumb"}}));
  CHECK_FALSE(wants({}));
}
