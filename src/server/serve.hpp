// `ipam server`: opens the node, serves HTTP until a signal or a failure ends it, and stops in the
// order that README.md gives.
#pragma once

#include <functional>
#include <string>

#include "server/config/options.hpp"

namespace server {

// The exit code: 0 after a signal or a removal from the cluster, 1 after a failure.
// `on_serving` may be empty. It gets the server's URL as soon as the server accepts connections.
using OnServing = std::function<void(const std::string& url)>;
int serve(const ServerOptions& options, const OnServing& on_serving = {});

}  // namespace server
