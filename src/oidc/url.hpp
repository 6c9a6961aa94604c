// Parses the absolute URLs of the provider and of the web UI. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "client/endpoint.hpp"

namespace oidc {

struct Url {
  std::string text;          // The complete URL, as it was given.
  client::ServerUrl server;  // Its prefix is the complete path, which is still percent-encoded.
  std::string query;
};

// Accepts http:// and https:// URLs without a user and a fragment. The error is a predicate, such
// as "has no host".
base::Result<Url, std::string> parse_url(std::string_view text);

// Returns the origin as a browser sends it (RFC 6454 §6.2).
std::string origin_of(const Url& url);

}  // namespace oidc
