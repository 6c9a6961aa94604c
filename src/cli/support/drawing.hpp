// Renders the network tree with utilization bars, and the address map of one network. These pure
// functions turn an API response and the capabilities of the terminal into text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/arguments.hpp"
#include "ipam/model/address.hpp"

namespace cli {

struct Canvas {
  std::size_t width = 0;  // characters in a line; 0: as many as it takes
  bool has_colors = false;
};

// Whether whoever sits at this terminal wants colours: no NO_COLOR, and no terminal without them.
bool wants_colors(const Environment& environment);

// Which parts of some addresses are in use, each from 0 to 1; the rest is free.
struct Use {
  double allocated = 0;
  double delegated = 0;  // to networks within
  double kept_back = 0;  // reservations, quarantine, what is never handed out
};

struct TreeRow {
  std::size_t depth = 0;  // at most one more than that of the row before
  std::string name;
  std::optional<Use> use = {};  // its bar; none: there is only the text
  std::string text = {};        // cut where the line is too long
};

// Draws a tree in two passes and keeps one bit per row between them. Call measure() for every row,
// then append_row() for the same rows, and then append_legend().
class TreeDrawing {
 public:
  explicit TreeDrawing(const Canvas& canvas) : canvas_(canvas) {}
  void measure(const TreeRow& row);
  void append_row(std::string& out, const TreeRow& row);
  void append_legend(std::string& out) const;

 private:
  const Canvas canvas_;
  std::size_t name_width_ = 0;
  std::vector<bool> has_next_sibling_;  // It is indexed by row.
  std::vector<std::size_t> path_;       // The current row and its ancestors, indexed by depth.
  std::size_t drawn_ = 0;
};

struct AddressMap {
  ipam::Prefix network;
  std::string states = {};      // of each address a letter, as the API has them; or else
  std::vector<Use> cells = {};  // as many equal parts, a power of two
};

// How many cells a map of some sixteen lines has there; a power of two.
std::size_t map_cells(const ipam::Prefix& network, const Canvas& canvas);

std::string draw_map(const AddressMap& map, const Canvas& canvas);

}  // namespace cli
