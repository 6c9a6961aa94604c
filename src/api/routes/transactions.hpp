// The part of POST /transactions that bulk changes share. Pure.
#pragma once

#include "api/core/handlers.hpp"

namespace api {

// Reads one operation without references, such as {"op": "network.update", "id": "net-1"}. The
// error is the response.
base::Result<ipam::Operation, http::Response> read_operation(boost::json::value& value);

}  // namespace api
