// Chooses the HTTP proxy through which a TLS connection is tunneled (RFC 9110 §9.3.6). This code
// does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "client/endpoint.hpp"

namespace client {

struct Proxy {
  Endpoint endpoint;
  std::string authorization;  // The value of Proxy-Authorization, or empty.
};

// Takes the values of HTTPS_PROXY and NO_PROXY, and returns nothing for a direct connection.
// `https_proxy` has the form [http://][user:password@]host:port. `no_proxy` lists domains, which
// include their subdomains, addresses, networks, host:port pairs or "*". An error does not quote
// the values, because they may contain a password.
base::Result<std::optional<Proxy>, std::string> choose_proxy(std::string_view https_proxy,
                                                             std::string_view no_proxy,
                                                             const Endpoint& target);

// Returns the bytes of the CONNECT request.
std::string connect_request(const Proxy& proxy, const Endpoint& target);

}  // namespace client
