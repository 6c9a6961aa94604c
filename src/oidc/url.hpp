// Helpers for the absolute URLs of the identity provider and the web UI. This code does no I/O.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "client/endpoint.hpp"

namespace oidc {

using client::parse_url;
using client::Url;

// Returns the origin as a browser sends it (RFC 6454 §6.2).
std::string origin_of(const Url& url);

}  // namespace oidc
