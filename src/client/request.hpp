// Builds requests for ipam's API. These functions do no I/O.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "http/message.hpp"

namespace client {

// Query parameters as pairs of name and value, not yet percent-encoded. A name may occur several
// times.
using Query = std::vector<std::pair<std::string, std::string>>;

// Encodes the pairs as a query string. The result is also valid as the body of an HTML form
// submission.
std::string encode_query(const Query& query);

// Builds an API request. `path` is the part after /api/v1, without percent-encoding.
http::Request api_request(http::Method method, std::string_view path, const Query& query = {});

http::Request with_body(http::Request request, std::string_view content_type, std::string body);

// Adds the Authorization header for the token. Does nothing if the token is empty.
void add_token(http::Request& request, std::string_view token);
// Adds a header with the message that the server's history records for a write. Does nothing if the
// message is empty.
void add_message(http::Request& request, std::string_view message);

// Returns the `cursor` parameter for the next page of a list, or an empty string on the last page.
std::string next_cursor(const http::Response& response);

}  // namespace client
