// Resolves host names with the system's resolver. Any thread may call these functions.
#pragma once

#include <netdb.h>

#include <expected>
#include <memory>
#include <string>

#include "client/endpoint.hpp"
#include "client/wait_limits.hpp"

namespace client {

using HostAddresses = std::shared_ptr<const addrinfo>;

// Resolves the endpoint's host name. The call blocks until the resolver returns.
std::expected<HostAddresses, std::string> look_up(const Endpoint& endpoint);

// Resolves the endpoint's host name, but gives up at the deadline or interrupt of `limits`. The
// resolver cannot be interrupted, so it runs on a detached thread. That thread delays neither the
// caller nor the exit of the process.
std::expected<HostAddresses, std::string> look_up_within(const Endpoint& endpoint,
                                                         const WaitLimits& limits);

}  // namespace client
