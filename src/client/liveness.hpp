// Detects that the machine at the other end of a TCP connection has lost its power or its network.
// The kernel of a running machine acknowledges packets even if its server is slow or reads nothing.
//
// TCP keepalive covers a connection whose send queue is empty, and wait_while_alive() covers the
// others. TCP_USER_TIMEOUT would not do, because it also ends an upload that a running server does
// not read.
//
// REQUIRES: `socket` is connected, and `limits` has no grace period.
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>

#include "client/wait_limits.hpp"

namespace client {

// If a new connection may reach another machine, a connection fails after nothing is acknowledged
// for this long. A client then has five more seconds to resume, because we promise ten in all.
inline constexpr int unacknowledged_seconds_max = 5;
// Otherwise, giving up gains nothing, so a client waits this long for the network to return.
inline constexpr int outage_seconds_max = 60;

// Prepares the socket for the following functions. A later call replaces the limit.
void enable_liveness_checks(int socket, int silent_seconds_max);

// Returns for how long the machine has been silent, or nullopt if it appears to be reachable. This
// also works after the connection has failed.
std::optional<std::chrono::milliseconds> measure_outage(int socket);

// Works like WaitLimits::wait(), but also fails if the machine no longer acknowledges our data.
IoResult<> wait_while_alive(int socket, short events, const WaitLimits& limits,
                            WaitLimits::Clock::time_point until);

// Waits until the peer's receive window has room, and returns how many bytes may be sent. If more
// were queued, the kernel would replace keepalive with window probes, whose interval grows to two
// minutes.
IoResult<std::size_t> wait_for_window(int socket, const WaitLimits& limits,
                                      WaitLimits::Clock::time_point until);

}  // namespace client
