#include "server/requests/open_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "api/core/text.hpp"
#include "base/ascii.hpp"
#include "client/endpoint.hpp"
#include "net/loopback.hpp"

namespace server {
namespace {

// Removes the port, the brackets of an IPv6 address and the final dot of a name.
std::string host_in(std::string_view authority) {
  if (authority.starts_with('[')) return std::string(authority.substr(1, authority.find(']') - 1));
  authority = authority.substr(0, authority.find(':'));
  if (authority.ends_with('.')) authority.remove_suffix(1);
  return base::lower_case(authority);
}

bool was_told_to_listen_beyond_loopback(const ServerOptions& options) {
  const auto origin = options.origins.find("host");
  if (origin == options.origins.end() || net::is_loopback(options.host)) return false;
  return origin->second.source != Origin::Source::file ||
         options.cluster.value().api_addr != ClusterConfig().api_addr;
}

}  // namespace

OpenAccess::OpenAccess(const ServerOptions& options)
    : was_chosen_(options.origins.contains("auth")),
      serves_other_machines_(
          was_chosen_ || was_told_to_listen_beyond_loopback(options) ||
          (options.cluster && !net::is_loopback(host_in(options.cluster->raft_addr)))),
      // The CLI on this machine connects to the name that the server listens on.
      own_names_{base::lower_case(options.host)} {
  std::vector<std::string> origins = options.cors_origins;
  origins.push_back(options.public_origin);
  for (const std::string& origin : origins)
    if (const auto url = client::parse_server_url(origin))
      own_names_.push_back(base::lower_case(url->endpoint.host));
}

std::optional<std::string> OpenAccess::refuse(const http::Request& request,
                                              const api::Route* route) const {
  // Tokens and grants outlive the time in which the server is open.
  if (was_chosen_ || (serves_other_machines_ && !creates_token_or_grant(route))) return {};
  const auto why = why_not_local(request);
  if (!why) return {};
  return fmt::format(
      "this server requires no tokens, so it {} requests from its own machine, and this one {}. "
      "Send the request to localhost on that machine, or restart the server with --auth required "
      "(IPAM_AUTH=required) and run `ipam token create` there. --auth off would give everybody "
      "full access (see docs/run/security.md)",
      serves_other_machines_ ? "creates tokens and grants only for" : "serves only", *why);
}

std::optional<std::string> OpenAccess::why_not_local(const http::Request& request) const {
  if (!request.is_from_own_machine) return "came from " + request.client_address;
  for (const char* const name : {"Forwarded", "X-Forwarded-For", "X-Real-IP"})
    if (request.header(name) != nullptr) return "came through a proxy";
  // A website can point its own name at this machine (DNS rebinding). The visitor's browser then
  // sends that name, and it never omits the header.
  const std::string* const header = request.header("Host");
  const std::string host = header != nullptr ? host_in(*header) : "";
  if (host.empty() || net::is_loopback(host) || ipam::parse_address(host) ||
      std::ranges::count(own_names_, host) > 0)
    return {};
  return "was sent to the name " + api::quoted(host);
}

bool creates_token_or_grant(const api::Route* route) {
  if (route == nullptr || route->method != http::Method::post) return false;
  const std::string_view pattern = route->pattern;
  return pattern == "/tokens" || pattern == "/grants";
}

}  // namespace server
