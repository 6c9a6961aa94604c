// CORS (the Fetch standard, §3.2) lets web pages from the origins in --cors-origins use the API.
// They must send a token if authentication is on. Cookies are not allowed, so they cannot use
// authentication by a proxy. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "http/message.hpp"

namespace api {

using Origins = std::span<const std::string>;  // as "https://portal.example.com:8443"

bool is_of_named_origin(Origins origins, const http::Request& request);
// Where the request is a browser's question before another one. It has no token, and is told
// nothing of routes. Without allow_origin() the answer allows nothing.
std::optional<http::Response> answer_preflight(Origins origins, const http::Request& request);
// Lets the page that asked read the answer, if its origin is named.
void allow_origin(Origins origins, const http::Request& request, http::Response& response);

}  // namespace api
