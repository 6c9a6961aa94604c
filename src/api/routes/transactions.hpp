// The part of POST /transactions that POST /bulk also uses. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// Reads one operation without references, such as {"op": "network.update", "id": "net-1"}. On
// failure, returns the HTTP error response.
std::expected<ipam::Operation, http::Response> read_operation(boost::json::value& value);

}  // namespace api
