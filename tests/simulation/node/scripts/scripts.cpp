#include "scripts.hpp"

#include "scripted_run.hpp"

namespace simulation {

std::vector<NodeScript> scripts_named(std::string_view name) {
  std::vector<NodeScript> found;
  for (const auto list :
       {clock_scripts, disk_scripts, history_scripts, snapshot_scripts, progress_scripts})
    for (const NodeScript& script : list())
      if (name == script.name || name == "all") found.push_back(script);
  return found;
}

Outcome run_script(const NodeScript& script, const SimulationOptions& options) {
  NodeSettings settings = production_settings();
  settings.first_version = ipam::command_version_latest;
  settings.up_ms = hour_ms;
  if (script.configure != nullptr) script.configure(settings);
  return ScriptedRun(script, options, settings).play();
}

}  // namespace simulation
