// Evaluates the coverage counters of base/coverage.hpp after a range of seeds.
#pragma once

#include <string>

#include "base/coverage.hpp"

namespace simulation {

inline bool is_required(const base::coverage::Row& row, bool whole_nodes) {
  return whole_nodes || row.level == base::coverage::Level::both;
}

// Returns the names of the coverage situations that this simulator must reach but did not,
// separated by spaces.
inline std::string unreached(const base::coverage::Counts& counts, bool whole_nodes) {
  std::string names;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const base::coverage::Row& row = base::coverage::table[i];
    if (counts[i] > 0 || !is_required(row, whole_nodes)) continue;
    if (!names.empty()) names += ' ';
    names += row.name;
  }
  return names;
}

}  // namespace simulation
