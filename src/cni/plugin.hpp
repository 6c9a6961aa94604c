// The entry point for container runtimes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/run.hpp"

namespace cni {

// `program` is argv[0]. It is true under the name ipam-cni, and for `ipam cni` with CNI_COMMAND.
bool is_plugin_call(std::string_view program, const std::vector<std::string>& arguments,
                    const cli::Environment& environment);

// Returns the exit code.
int run_plugin(const cli::Environment& environment, cli::Io& io);

}  // namespace cni
