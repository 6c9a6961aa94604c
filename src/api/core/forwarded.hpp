// Builds the URL that a client used from the proxy headers X-Forwarded-Proto, -Host and -Prefix.
// Any client may send these headers, because they affect only the links in its own response. This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "http/message.hpp"

namespace api {

// Returns the prefix that a proxy removed from the path, such as "/ipam". The result is empty if
// there is no prefix or if it is not a plain path.
std::string_view forwarded_prefix(const http::Request& request);
// Adds the prefix to the paths in the Location and Link headers.
void prefix_links(const http::Request& request, http::Response& response);
// Returns the part of the URL before /api, such as "https://example.com:8443/ipam".
std::string base_url(const http::Request& request);
// Returns the raw query string without the parameter `name`, for use in a link. Each remaining
// parameter is followed by '&'.
std::string query_without(std::string_view query, std::string_view name);

}  // namespace api
