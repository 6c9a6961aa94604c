// How a connection reaches its host. The default is a direct connection.
#pragma once

#include <optional>

#include "client/proxy.hpp"

namespace client {

struct Dialing {
  std::optional<Proxy> proxy = {};  // The proxy resolves the host's name.
  // The WaitLimits also end a DNS lookup, which then needs a thread of its own.
  bool limits_lookup = false;
};

}  // namespace client
