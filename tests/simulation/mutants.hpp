// All mutants by name: those of the host (host.hpp), and those of the core and of whole nodes
// (tests/mutants).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "simulation.hpp"
#include "tests/mutants/selection.hpp"

namespace simulation {

inline std::vector<std::string> mutants_of(mutants::Level level) {
  std::vector<std::string> names;
  for (const mutants::Row& row : mutants::table)
    if (row.level == level) names.emplace_back(row.name);
  return names;
}

inline std::vector<std::string> every_mutant() {
  std::vector<std::string> names = mutants_of(mutants::Level::core);
  for (const Mutant mutant : all_mutants()) names.emplace_back(name_of(mutant));
  return names;
}

// Those that only whole nodes show.
inline std::vector<std::string> every_node_mutant() { return mutants_of(mutants::Level::node); }

inline bool is_node_mutant(std::string_view name) {
  return mutants::number_of(name, mutants::Level::node) != mutants::none;
}

// Makes the run one of that mutant. The core's is of the whole process. False: no such mutant.
inline bool put_in(std::string_view name, SimulationOptions& options) {
  options.mutant = mutant_named(name).value_or(Mutant::none);
  options.has_node_mutant = is_node_mutant(name);
  const auto level = options.has_node_mutant ? mutants::Level::node : mutants::Level::core;
  mutants::active = mutants::number_of(name, level);
  return mutants::active != mutants::none || options.mutant != Mutant::none;
}

}  // namespace simulation
