// Builds the URL that a client used from the proxy headers X-Forwarded-Proto, -Host and -Prefix.
// Any client may send these headers, because they affect only the links in its own response. Pure.
#pragma once

#include <string>
#include <string_view>

#include "http/message.hpp"

namespace api {

// "/ipam", which a proxy has taken off the path; empty where there is none, or it is no plain path.
std::string_view forwarded_prefix(const http::Request& request);
// Puts it before the paths in Location and Link.
void prefix_links(const http::Request& request, http::Response& response);
// "https://example.com:8443/ipam": what stands before /api.
std::string base_url(const http::Request& request);
// A raw query without one parameter, as it may stand in a link; each pair ends with '&'.
std::string query_without(std::string_view query, std::string_view name);

}  // namespace api
