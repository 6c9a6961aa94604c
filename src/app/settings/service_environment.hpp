// Finds the environment variables that systemd will give to a node at its next start. It reads the
// unit's files, because the node may be stopped, or may still run with older variables.
#pragma once

#include <cstdint>

#include "cli/common/arguments.hpp"

namespace server {

// A variable that names a credential gets the path from which systemd copies that credential.
cli::Environment service_environment(std::uint64_t node_id);

}  // namespace server
