// Detects changes to environment variables that apply only on the first start of a node, such as
// those in a Compose file, so that the operator is warned that the change has no effect.
#pragma once

#include <string>
#include <vector>

#include "cli/common/arguments.hpp"
#include "server/config/cluster_config.hpp"

namespace server {

// Returns one warning for each variable that contradicts `config`, which was read from `file`.
std::vector<std::string> ignored_variables(const ClusterConfig& config, const std::string& file,
                                           const cli::Environment& environment);

}  // namespace server
