// Selects one of the mutants that plant.py has put into the copies of the sources (README.md).
// The selection is global, because a process simulates one mutant at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace mutants {

// The list that defines a mutant, and thus the test that must detect it.
enum class Level : std::uint8_t { core, search, node };

struct Row {
  std::string_view name;
  Level level;
};

// plant.py generates the definition.
extern const std::vector<Row> table;

// A row of the table, counted from 1.
using Number = std::size_t;
inline constexpr Number none = 0;
inline Number active = none;

// Returns `none` if the level has no such mutant.
inline Number number_of(std::string_view name, Level level) {
  for (std::size_t row = 0; row < table.size(); ++row)
    if (table[row].name == name && table[row].level == level) return row + 1;
  return none;
}

}  // namespace mutants
