// Implements CORS (the Fetch standard, §3.2), which lets web pages from the origins in
// --cors-origins use the API. These pages must send a token if authentication is on. They cannot
// authenticate through a proxy, because cookies are not allowed. This code does no I/O.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "http/message.hpp"

namespace api {

using Origins = std::span<const std::string>;  // for example, "https://portal.example.com:8443"

bool is_of_named_origin(Origins origins, const http::Request& request);
// Returns the response if the request is a CORS preflight. A preflight has no token, so the
// response reveals nothing about routes. The browser gets permission only if the caller also passes
// the response to allow_origin().
std::optional<http::Response> answer_preflight(Origins origins, const http::Request& request);
// Lets the requesting page read the response if its origin is listed.
void allow_origin(Origins origins, const http::Request& request, http::Response& response);

}  // namespace api
