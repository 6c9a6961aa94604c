// Checks a new cluster.json and the files that it names as a start would, and then installs them.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <vector>

#include "cli/common/command_error.hpp"
#include "server/config/cluster_config.hpp"

namespace server {

struct ConfigChange {
  std::string file;
  ClusterConfig config;
  // For each of these keys, the file at this path is copied to the name that `config` has for it.
  std::map<std::string, std::string> sources = {};
};

// Changes nothing unless all checks pass, and returns their warnings. `environment` is that of the
// node. REQUIRES: no other process is changing the same file.
std::expected<std::vector<std::string>, cli::CommandError> apply_config_change(
    const ConfigChange& change, const cli::Environment& environment);

}  // namespace server
