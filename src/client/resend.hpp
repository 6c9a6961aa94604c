// Decides whether a request may be sent again. The properties of each route come from the API's
// route table. These functions do no I/O.
#pragma once

#include "http/message.hpp"

namespace client {

// Returns whether the request changes nothing on the server.
bool is_read_only(const http::Request& request);

// Returns whether the request's route applies a write only once for each Idempotency-Key. Returns
// false for POST /tokens, for the routes below /cluster, and for routes that are not in the route
// table.
bool honors_idempotency_key(const http::Request& request);

// Returns whether the request may be sent again although an earlier attempt may have been applied.
bool is_safe_to_resend(const http::Request& request);

// Returns whether the request may have been applied although the response is an error. A proxy that
// lost its server returns 502 or 504, and ipam returns 504 if it does not know the outcome.
bool is_in_doubt(const http::Response& response);

// Returns whether the same request may succeed soon, for example after an election.
bool is_temporary(const http::Response& response);

// Returns whether the response rejects the client itself, for example because of its credentials.
// Such a response does not reveal whether an earlier attempt was applied.
bool is_about_sender(const http::Response& response);

// Returns whether the response says that the client exceeded the server's --requests-per-second
// limit. The client may then retry after one second. Returns false for the one-minute lockout that
// follows too many wrong tokens.
bool is_held_up(const http::Response& response);

// Returns true if a node refused a read because no leader confirmed that the node's data is up to
// date.
bool is_unconfirmed_read(const http::Response& response);

}  // namespace client
