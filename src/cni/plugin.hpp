// The entry point for container runtimes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/run.hpp"

namespace cni {

// Returns whether the process was started as a CNI plugin: either under the name ipam-cni, or as
// `ipam cni` with CNI_COMMAND set. `program` is argv[0].
bool is_plugin_call(std::string_view program, const std::vector<std::string>& arguments,
                    const cli::Environment& environment);

// Runs the CNI plugin and returns the exit code.
int run_plugin(const cli::Environment& environment, cli::Io& io);

}  // namespace cni
