// Attaches the Idempotency-Key of a request to its command. Pure.
#pragma once

#include "api/core/route_table.hpp"

namespace api {

// Replaces the action by a refusal if the key is invalid, or if a token is being created. A dry run
// and the other routes without Trait::keyed ignore the key.
void set_idempotency_key(const Route& route, const http::Request& request, const Caller& caller,
                         Body& body);

}  // namespace api
