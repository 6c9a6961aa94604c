// Variables that make a node on its first start and never count again, such as those of a Compose
// file: whoever changes one there has to be told, or would believe it.
#pragma once

#include <string>
#include <vector>

#include "cli/common/arguments.hpp"
#include "server/config/cluster_config.hpp"

namespace server {

// A sentence for each that says something else than `config`, which was read from `file`.
std::vector<std::string> ignored_variables(const ClusterConfig& config, const std::string& file,
                                           const cli::Environment& environment);

}  // namespace server
