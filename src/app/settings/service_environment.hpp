// Finds the environment variables that systemd will give to a node at its next start. It reads the
// unit's files, because the node may be stopped, or may still run with older variables.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "cli/common/arguments.hpp"

namespace server {

// A variable that names a credential gets the path from which systemd copies that credential.
// The ID 0 stands for the standalone server.
cli::Environment service_environment(std::uint64_t node_id);

// Returns the variables for `ipam server ARGS`. If that only inspects the settings of a unit's data
// directory, the unit supplies the variables that `own` lacks, and a line in `notes` says so.
cli::Environment server_environment(const std::vector<std::string>& args,
                                    const cli::Environment& own, std::ostream& notes);

}  // namespace server
