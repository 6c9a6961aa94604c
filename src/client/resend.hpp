// The rules for sending a request again. What holds for a route comes from its traits in the API's
// route table. These functions are pure.
#pragma once

#include "http/message.hpp"

namespace client {

// Whether the request changes nothing on the server.
bool is_read_only(const http::Request& request);

// Whether the route applies a write only once for each Idempotency-Key. POST /tokens and the routes
// below /cluster do not. A route that is not in the table is assumed not to.
bool honors_idempotency_key(const http::Request& request);

// Whether the request may be sent again although an earlier attempt may have been applied.
bool is_safe_to_resend(const http::Request& request);

// Whether the request may have been applied although the response is an error. A proxy that lost
// its server returns 502 or 504, and ipam returns 504 if it does not know the outcome.
bool is_in_doubt(const http::Response& response);

// Whether the response rejects the sender, and so says nothing about an earlier attempt.
bool is_about_sender(const http::Response& response);

// Whether the client exceeded --requests-per-second and may send the request again in a second.
// After too many wrong tokens, the delay is a minute and the result is false.
bool is_held_up(const http::Response& response);

// Returns true if a node refused a read because no leader confirmed that it is up to date.
bool is_unconfirmed_read(const http::Response& response);

}  // namespace client
