// Decides whether a failed write may have been applied, and words the error for that case. Every
// program that writes passes its results through describe_doubt(). This code does no I/O.
#pragma once

#include <optional>
#include <string>

#include "client/connection.hpp"

namespace client {

// If the request may have changed something although it did not succeed, returns a message that
// begins with that fact and then gives the causes. The caller adds what to do, and must add nothing
// that denies a change.
std::optional<std::string> describe_doubt(
    const http::Request& request, const std::expected<http::Response, ConnectionError>& result);

}  // namespace client
