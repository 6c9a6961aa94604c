// Visits every state of a Model breadth first, so the path to a violation is as short as possible.
#pragma once

#include <string>

#include "tests/search/steps.hpp"

namespace search {

struct Verdict {
  // This is "complete", "unfinished", or the name of the property that was violated.
  std::string result;
  std::size_t state_count = 0;
  std::string path;  // The steps to the violation, separated by commas.
};
// Throws simulation::Violation if the election that precedes the search violates a property.
Verdict explore(const Bounds& bounds);

struct Replay {
  std::string violated;  // The name of a property, or empty.
  std::string trace;     // One line for each step.
};
// Throws std::invalid_argument if a step is not possible.
Replay replay(const Bounds& bounds, std::string_view path);

}  // namespace search
