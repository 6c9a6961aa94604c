// Chooses the HTTP proxy through which a TLS connection is tunneled (RFC 9110 §9.3.6). This code
// does no I/O.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "client/endpoint.hpp"

namespace client {

struct Proxy {
  Endpoint endpoint;
  std::string authorization;  // The value of Proxy-Authorization, or empty.
};

// Returns the proxy to use for `target`, or nullopt for a direct connection. `https_proxy` is the
// value of HTTPS_PROXY and has the form [http://][user:password@]host:port. `no_proxy` is the value
// of NO_PROXY. Each of its entries is a domain (including its subdomains), an address, a network, a
// host:port pair or "*". Errors do not quote either value, because it may contain a password.
std::expected<std::optional<Proxy>, std::string> choose_proxy(std::string_view https_proxy,
                                                              std::string_view no_proxy,
                                                              const Endpoint& target);

// Returns the bytes of the CONNECT request.
std::string connect_request(const Proxy& proxy, const Endpoint& target);

}  // namespace client
