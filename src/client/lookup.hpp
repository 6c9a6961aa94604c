// Resolves host names with the system's resolver. Any thread may call these functions.
#pragma once

#include <netdb.h>

#include <memory>
#include <string>

#include "base/result.hpp"
#include "client/endpoint.hpp"
#include "client/wait_limits.hpp"

namespace client {

using HostAddresses = std::shared_ptr<const addrinfo>;

// Blocks for as long as the resolver takes.
base::Result<HostAddresses, std::string> look_up(const Endpoint& endpoint);

// Returns as soon as `limits` are reached. The resolver cannot be interrupted, so it runs on a
// detached thread, for which neither the caller nor the end of the process waits.
base::Result<HostAddresses, std::string> look_up_within(const Endpoint& endpoint,
                                                        const WaitLimits& limits);

}  // namespace client
