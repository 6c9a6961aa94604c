// Attaches the Idempotency-Key of a request to its command. This code does no I/O.
#pragma once

#include "api/core/route_table.hpp"

namespace api {

// Copies the key into the command. If the key is invalid or the request creates a token, the action
// is replaced by an error. Dry runs and other routes without Trait::keyed ignore the key.
void set_idempotency_key(const Route& route, const http::Request& request, const Caller& caller,
                         Body& body);

}  // namespace api
