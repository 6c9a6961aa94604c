// `ipam server`: opens the node, serves HTTP until a signal or a failure ends it, and stops in the
// order that README.md gives.
#pragma once

#include "server/config/options.hpp"

namespace server {

// The exit code: 0 after a signal or a removal from the cluster, 1 after a failure.
int serve(const ServerOptions& options);

}  // namespace server
