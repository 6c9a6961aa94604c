#include "cli/support/drawing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <string_view>

#include "cli/common/output.hpp"
#include "cli/common/wrapping.hpp"

namespace cli {

namespace {

constexpr std::size_t long_bar_cells = 20;
constexpr std::size_t short_bar_cells = 10;  // This leaves room for a figure.
constexpr std::size_t map_lines = 16;
constexpr std::size_t map_row_cells_max = 64;
constexpr std::size_t map_row_cells_min = 8;  // On a narrower terminal, the lines wrap.

// A kind of address use, with its symbol, its color and its name. The kinds are
// listed in the order in which a utilization bar shows them.
struct Kind {
  std::string_view mark;
  Tone color;
  std::string_view name;
};
constexpr std::array<Kind, 4> kinds = {{{"█", Tone::good, "allocated"},
                                        {"▒", Tone::subnets, "in networks within"},
                                        {"x", Tone::warning, "reserved"},
                                        {"·", Tone::quiet, "free"}}};

double used_of(const Use& use) { return use.allocated + use.delegated + use.kept_back; }

std::array<double, 4> parts_of(const Use& use) {
  constexpr double least = 1e-12;  // Smaller values are rounding errors.
  const double free = 1 - used_of(use);
  return {use.allocated, use.delegated, use.kept_back, free < least ? 0 : free};
}

std::string repeat(std::string_view mark, std::size_t count) {
  std::string text;
  while (count-- > 0) text += mark;
  return text;
}

// Draws a utilization bar. Each kind of use gets a proportional width, but at least one character
// if it occurs at all.
std::string bar_of(const Use& use, std::size_t bar_cells, const Canvas& canvas) {
  const auto parts = parts_of(use);
  std::array<std::size_t, 4> cells{};
  std::size_t total = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto share =
        static_cast<std::size_t>(std::lround(parts[i] * static_cast<double>(bar_cells)));
    cells[i] = parts[i] > 0 ? std::max<std::size_t>(1, share) : 0;
    total += cells[i];
  }
  for (; total > bar_cells; --total) --*std::max_element(cells.begin(), cells.end());
  for (; total < bar_cells; ++total) ++*std::max_element(cells.begin(), cells.end());
  std::string bar;
  for (std::size_t i = 0; i < cells.size(); ++i)
    bar += paint(repeat(kinds[i].mark, cells[i]), kinds[i].color, canvas);
  return bar;
}

// Formats the utilization as a percentage. The result is 0% only for an empty network, and 100%
// only for a full one.
std::string percent_of(const Use& use) {
  const double used = 100 * (parts_of(use).back() == 0 ? 1 : used_of(use));
  return used > 0 && used < 1 ? "<1%" : fmt::format("{}%", std::floor(used));
}

std::string legend(const Canvas& canvas) {
  std::string text;
  for (const Kind& kind : kinds)
    text += fmt::format("{}{} {}", text.empty() ? "" : "  ", paint(kind.mark, kind.color, canvas),
                        kind.name);
  return text + "\n";
}

// ---- maps ----

struct State {
  char letter;
  Tone color;
  std::string_view name;
};
constexpr State states[] = {
    {'a', Tone::good, "allocated"},
    {'d', Tone::subnets, "in a network within"},
    {'g', Tone::warning, "gateway"},
    {'r', Tone::warning, "reserved"},
    {'q', Tone::warning, "in quarantine"},
    {'v', Tone::warning, "vacated"},
    {'-', Tone::quiet, "not usable"},
    {'?', Tone::bad, "seen but not allocated"},
    {'.', Tone::quiet, "free"},
};

// Returns the width of the address at the start of a line. The last of the sixteen lines has the
// longest address.
std::size_t label_width(const ipam::Prefix& network) {
  const ipam::U128 size = network.last().value - network.base.value;
  const ipam::Address last{network.base.family, network.last().value - size / map_lines};
  return std::max(ipam::to_string(network.base).size(), ipam::to_string(last).size());
}

std::size_t row_cells(const ipam::Prefix& network, const Canvas& canvas) {
  if (canvas.width == 0) return map_row_cells_max;
  const std::size_t label = label_width(network) + 1;
  const std::size_t room = canvas.width > label ? canvas.width - label : 0;
  return std::bit_floor(std::clamp(room, map_row_cells_min, map_row_cells_max));
}

// Returns one of five shades that shows how full a map cell is. The lightest shade means completely
// empty, and the darkest completely full. A cell that mostly belongs to subnets is shown as "d"
// instead, because its addresses may be free within those subnets.
std::string_view shade_of(const Use& use) {
  constexpr std::array<std::string_view, 3> between = {"░", "▒", "▓"};
  const double used = used_of(use);
  if (use.delegated > 0.5) return "d";
  if (used <= 0) return "·";
  if (used >= 1) return "█";
  return between.at(static_cast<std::size_t>(used * between.size()));
}

// Returns the color of the kind of use that occupies most of the cell.
Tone color_of(const Use& use) {
  if (used_of(use) <= 0) return kinds.back().color;
  const auto parts = parts_of(use);
  const auto most = std::max_element(parts.begin(), parts.end() - 1);
  return kinds.at(static_cast<std::size_t>(most - parts.begin())).color;
}

std::string map_legend(const AddressMap& map, const Canvas& canvas) {
  std::string text;
  if (map.states.empty()) {
    text = "· free  ░ up to 1/3 in use  ▒ up to 2/3  ▓ more  █ all  d in networks within\n";
    if (std::ranges::any_of(map.cells, [](const Use& use) { return use.observed > 0; }))
      text += "? has a host that was seen but is not allocated\n";
    if (!canvas.has_colors) return text;
    text += "mostly";
    for (const Kind& kind : kinds)
      if (kind.name != "free") text += "  " + paint(kind.name, kind.color, canvas);
    return text + "\n";
  }
  std::vector<std::string> entries;
  for (const State& state : states) {
    const auto count = std::count(map.states.begin(), map.states.end(), state.letter);
    if (count == 0) continue;
    entries.push_back(fmt::format("{} {} ({}) ",
                                  paint(std::string_view(&state.letter, 1), state.color, canvas),
                                  state.name, count));
  }
  // The space that ends an entry widens the gap to the next one, but must not end a line.
  text = fill_lines("", {entries.begin(), entries.end()}, 0, canvas.width);
  for (auto end = text.find(" \n"); end != std::string::npos; end = text.find(" \n"))
    text.erase(end, 1);
  return text;
}

std::string cell_text(const AddressMap& map, std::size_t cell, const Canvas& canvas) {
  if (map.states.empty() && map.cells[cell].observed <= 0) {
    const Use& use = map.cells[cell];
    return paint(shade_of(use), color_of(use), canvas);
  }
  const char letter = map.states.empty() ? '?' : map.states[cell];
  const auto* const state = std::find_if(std::begin(states), std::end(states),
                                         [letter](const State& it) { return it.letter == letter; });
  return paint(std::string_view(&letter, 1),
               state == std::end(states) ? Tone::plain : state->color, canvas);
}

}  // namespace

bool wants_colors(const Environment& environment) {
  return !environment.get("NO_COLOR") && environment.get("TERM").value_or("dumb") != "dumb";
}

void TreeDrawing::measure(const TreeRow& row) {
  name_width_ = std::max(name_width_, branch_width * row.depth + row.name.size());
  figure_width_ = std::max(figure_width_, row.figure.size());
  narrow_figure_width_ = std::max(narrow_figure_width_, row.narrow_figure.size());
  if (row.use) text_width_ = std::max(text_width_, width_of(printable(row.text, canvas_), canvas_));
  if (row.depth < path_.size()) has_next_sibling_[path_[row.depth]] = true;
  path_.resize(row.depth);
  path_.push_back(has_next_sibling_.size());
  has_next_sibling_.push_back(false);
}

void TreeDrawing::append_row(std::string& out, const TreeRow& row) {
  path_.resize(row.depth);
  path_.push_back(drawn_++);
  for (std::size_t outer = 1; outer < row.depth; ++outer)
    out += has_next_sibling_[path_[outer]] ? "│  " : "   ";
  if (row.depth > 0) out += has_next_sibling_[path_.back()] ? "├─ " : "└─ ";
  if (row.name.empty()) {
    out += paint(printable(row.text, canvas_), Tone::quiet, canvas_) + '\n';
    return;
  }
  out += printable(row.name, canvas_);
  std::size_t width = branch_width * row.depth + row.name.size();
  if (row.use || !row.text.empty()) {
    out.append(name_width_ - width + 2, ' ');
    width = name_width_ + 2;
  }
  if (row.use && figure_width_ > 0) {
    width += short_bar_cells + 3;
    const bool is_narrow = canvas_.width > 0 && width + figure_width_ + text_width_ > canvas_.width;
    const std::size_t figure_width = is_narrow ? narrow_figure_width_ : figure_width_;
    out += fmt::format("{} {:<{}}  ", bar_of(*row.use, short_bar_cells, canvas_),
                       is_narrow ? row.narrow_figure : row.figure, figure_width);
    width += figure_width;
  } else if (row.use) {
    out += fmt::format("{} {:>4}  ", bar_of(*row.use, long_bar_cells, canvas_),
                       percent_of(*row.use));
    width += long_bar_cells + 7;
  }
  const std::string text = printable(row.text, canvas_);
  if (canvas_.width == 0)
    out += text;
  else if (canvas_.width > width)
    out += cut(text, canvas_.width - width);
  out.erase(out.find_last_not_of(' ') + 1);
  out.push_back('\n');
}

void TreeDrawing::append_legend(std::string& out) const {
  const auto mark = [this](const Kind& kind) { return paint(kind.mark, kind.color, canvas_); };
  if (figure_width_ == 0)
    out += "\n" + legend(canvas_);
  else
    out += fmt::format("\n{} hosts  {} subnets  {} free\n", mark(kinds[0]), mark(kinds[1]),
                       mark(kinds.back()));
}

std::size_t map_cells(const ipam::Prefix& network, const Canvas& canvas) {
  return map_lines * row_cells(network, canvas);
}

std::string draw_map(const AddressMap& map, const Canvas& canvas) {
  const std::size_t count = map.states.empty() ? map.cells.size() : map.states.size();
  const std::size_t in_row = row_cells(map.network, canvas);
  const int bits = map.network.base.family == ipam::Family::ipv4 ? 32 : 128;
  const int cell_length = map.network.length + std::bit_width(count) - 1;
  std::string out = ipam::to_string(map.network);
  out += cell_length == bits ? ": each character is an address\n"
                             : fmt::format(": each character is a /{}\n", cell_length);
  for (std::size_t cell = 0; cell < count; ++cell) {
    if (cell % in_row == 0) {
      ipam::Address first = map.network.base;
      first.value += ipam::U128{cell} << (bits - cell_length);
      out += fmt::format("{}{:<{}} ", cell == 0 ? "" : "\n", ipam::to_string(first),
                         label_width(map.network));
    }
    out += cell_text(map, cell, canvas);
  }
  return out + "\n" + map_legend(map, canvas);
}

}  // namespace cli
