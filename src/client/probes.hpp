// Chooses the node that gets a request, by racing GET /health at the candidates. A race of TCP
// connections would not do, because a frozen process and a node without a quorum still accept them.
// A race of the request itself could apply a write twice.
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "client/http_connection.hpp"

namespace client {

// The next probe starts after this time, or as soon as the previous one has failed. This is the
// delay that a silent node causes.
inline constexpr std::chrono::milliseconds probe_head_start{150};

// Returns the index of the first node that turns out to be ready. If none does within `limits`, it
// prefers a node that responded, because a request waits there for an election. Otherwise, it
// returns 0. Each probe runs on a thread of its own, which ends before the call returns.
// REQUIRES: `limits` has a deadline.
std::size_t race_probes(std::vector<HttpConnection> nodes, const WaitLimits& limits);

}  // namespace client
