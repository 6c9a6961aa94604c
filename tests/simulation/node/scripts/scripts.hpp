// A script leads a new cluster of whole nodes into one situation, without random faults. All
// invariants of the node simulator apply. The seed selects a variant, such as the disk call at
// which the power fails.
#pragma once

#include <string_view>
#include <vector>

#include "tests/simulation/simulation.hpp"

namespace simulation {

class ScriptedRun;
struct NodeSettings;

// A script reports this in place of an invariant if it did not reach its situation. The script then
// fails, but it has not killed a mutant.
inline constexpr const char* script_is_stuck = "script_is_stuck";

struct NodeScript {
  std::string_view name;
  void (*play)(ScriptedRun&) = nullptr;
  // The seeds from 1 to this number cover all variants.
  std::uint64_t variants = 1;
  std::size_t founders = 3;
  // This optional function changes the settings, which are otherwise those of production.
  void (*configure)(NodeSettings&) = nullptr;
};

// Returns the script with this name, or every script for "all". An unknown name gives none.
std::vector<NodeScript> scripts_named(std::string_view name);
Outcome run_script(const NodeScript& script, const SimulationOptions& options);

// Each of these lists is defined in the file with the same name.
std::vector<NodeScript> clock_scripts();
std::vector<NodeScript> disk_scripts();
std::vector<NodeScript> history_scripts();
std::vector<NodeScript> progress_scripts();
std::vector<NodeScript> snapshot_scripts();

}  // namespace simulation
