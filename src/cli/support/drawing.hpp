// Renders the network tree with utilization bars, and the address map of one network. The functions
// turn an API response into text that fits the terminal. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/arguments.hpp"
#include "cli/common/canvas.hpp"
#include "ipam/model/address.hpp"

namespace cli {

// Returns true if the terminal supports colors and NO_COLOR is not set.
bool wants_colors(const Environment& environment);

// Holds the shares of a range that are in use, each from 0 to 1. The rest is free.
struct Use {
  double allocated = 0;
  double delegated = 0;  // the share that belongs to subnets
  double kept_back = 0;  // reserved, quarantined and unusable addresses
  double observed = 0;   // the share that is free, but where hosts were recently seen
};

inline constexpr std::size_t branch_width = 3;  // Each level of a tree is indented by this much.

struct TreeRow {
  std::size_t depth = 0;  // at most one more than the depth of the previous row
  std::string name;       // A row without a name is a remark, whose text is never cut.
  std::optional<Use> use = {};  // If this is empty, the row has no utilization bar.
  // The row's descriptive text. It is truncated if the line is too long.
  std::string text = {};
  std::string figure = {};  // If any row has one, figures replace the percentages.
  std::string narrow_figure = {};  // It replaces `figure` if any row's text would be cut.
};

// Draws a tree in two passes. Call measure() for every row, then append_row() for the same rows,
// and then append_legend(). The object stores only one bit per row between the passes.
class TreeDrawing {
 public:
  explicit TreeDrawing(const Canvas& canvas) : canvas_(canvas) {}
  void measure(const TreeRow& row);
  void append_row(std::string& out, const TreeRow& row);
  void append_legend(std::string& out) const;

 private:
  const Canvas canvas_;
  std::size_t name_width_ = 0;
  std::size_t figure_width_ = 0;
  std::size_t narrow_figure_width_ = 0;
  std::size_t text_width_ = 0;
  std::vector<bool> has_next_sibling_;  // One flag for each row.
  std::vector<std::size_t> path_;       // The current row and its ancestors, indexed by depth.
  std::size_t drawn_ = 0;
};

struct AddressMap {
  ipam::Prefix network;
  std::string states = {};      // one letter for each address, as the API returns it
  // If `states` is empty, the map shows these cells, which divide the network into 2^n equal parts.
  std::vector<Use> cells = {};
};

// Returns the number of cells in a map of about sixteen lines on this terminal. It is a power of
// two.
std::size_t map_cells(const ipam::Prefix& network, const Canvas& canvas);

std::string draw_map(const AddressMap& map, const Canvas& canvas);

}  // namespace cli
