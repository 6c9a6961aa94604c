#include "server/requests/open_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "api/core/text.hpp"
#include "base/ascii.hpp"
#include "base/shell_quoting.hpp"
#include "client/endpoint.hpp"
#include "net/loopback.hpp"
#include "server/datadir/local_token.hpp"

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

bool is_proxy_header(const http::Header& header) {
  const std::string_view name = header.name;
  return base::equal_ignoring_case(name.substr(0, 12), "X-Forwarded-") ||
         std::ranges::any_of(std::array{"Forwarded", "Via", "X-Real-IP"}, [name](const char* one) {
           return base::equal_ignoring_case(name, one);
         });
}

std::optional<ipam::Address> address_without_zone(std::string_view text) {
  return ipam::parse_address(text.substr(0, text.find('%')));
}

// A node that requires tokens rejects the peers that do not authenticate.
std::string advice_to_strangers(bool is_node, bool authenticates_peers) {
  return fmt::format(
      "Send the request to localhost on {}, or require tokens (docs/run/security.md): {}restart {} "
      "with --auth required (IPAM_AUTH=required), and run `ipam token create root --role "
      "admin{}` there, with --db if you chose the data directory",
      is_node ? "a node" : "that machine",
      is_node && !authenticates_peers ? "first turn on peer authentication, then " : "",
      is_node ? "each node" : "the server", is_node ? " --cluster" : "");
}

// REQUIRES: the route changes tokens or grants.
std::string_view command_for(const api::Route& route) {
  const bool creates = route.method == http::Method::post;
  if (route.pattern.starts_with("/grants"))
    return creates ? "grant add GROUP --role ROLE" : "grant delete ID";
  if (route.pattern.starts_with("/people")) return "token revoke --user NAME";
  return creates ? "token create root --role admin" : "token revoke NAME";
}

// A proxy on the server's machine can make any request look local, so only the file counts. The
// response names the data directory only to a request that looks local.
api::Forbidden lacks_local_token(const api::Route& route, const std::string& directory) {
  return {.why = fmt::format(
              "this server requires no tokens, so changing tokens or grants needs the file {0} "
              "from its data directory. Nothing was changed. Use the CLI with --db on the server's "
              "machine, as root or the server's user, as in `ipam {1} --db {2}`. Another client "
              "can send the contents of {0} as its token",
              local_token_name, command_for(route), directory),
          .cause = "LOCAL_TOKEN_NEEDED"};
}

}  // namespace

OpenAccess::OpenAccess(const ServerOptions& options)
    : was_chosen_(options.origins.contains("auth")),
      serves_other_machines_(
          was_chosen_ || was_told_to_listen_beyond_loopback(options) ||
          (options.cluster && !net::is_loopback(host_in(options.cluster->raft_addr)))),
      keeps_tokens_(!options.is_data_temporary),
      is_node_(options.cluster.has_value()),
      authenticates_peers_(is_node_ && options.peer_auth_required),
      // The CLI on this machine connects to the name that the server listens on.
      own_names_{base::lower_case(options.host)},
      data_dir_(std::filesystem::absolute(options.data_dir).lexically_normal()) {
  std::vector<std::string> origins = options.cors_origins;
  origins.push_back(options.public_origin);
  for (const std::string& origin : origins)
    if (const auto url = client::parse_server_url(origin))
      own_names_.push_back(base::lower_case(url->endpoint.host));
}

api::Identity OpenAccess::identify(const http::Request& request,
                                   const api::Authentication& authentication) const {
  if (was_chosen_) return api::Caller();
  const api::Route* const route = authentication.match().route;
  const auto local_origin = check_local_origin(request);
  if (keeps_tokens_ && route != nullptr && route->has(api::Trait::changes_access) &&
      (local_origin.has_value() || serves_other_machines_)) {
    if (auto local = authentication.local_caller()) return *std::move(local);
    return lacks_local_token(*route,
                             local_origin.has_value() ? base::shell_word(data_dir_) : "DIR");
  }
  if (local_origin) return api::Caller();
  if (!serves_other_machines_)
    return api::Forbidden{fmt::format(
        "this server requires no tokens, so it serves only requests from its own machine, and this "
        "one {}. {}. --auth off would give everybody full access",
        local_origin.error(), advice_to_strangers(is_node_, authenticates_peers_))};
  // What an admin does, such as adding a node, outlives the time without tokens.
  const ipam::Role needed = route != nullptr ? route->access.role.value() : ipam::Role::viewer;
  if (ipam::includes(ipam::Role::editor, needed)) return api::Caller{.role = ipam::Role::editor};
  if (authenticates_peers_ && route->has(api::Trait::guarded_by_peer_auth)) return api::Caller();
  return api::Forbidden{fmt::format(
      "this request needs the role {}. This server requires no tokens, so it gives that role only "
      "to requests from its own machine, and this one {}. {}",
      ipam::to_string(needed), local_origin.error(),
      advice_to_strangers(is_node_, authenticates_peers_))};
}

std::expected<void, std::string> OpenAccess::check_local_origin(
    const http::Request& request) const {
  const std::string& client = request.client_address;
  if (client.empty() || (client != request.server_address && !net::is_loopback(client)))
    return std::unexpected("came from " + client);
  if (std::ranges::any_of(request.headers, is_proxy_header))
    return std::unexpected("came through a proxy");
  if (request.minor_version == 0) return std::unexpected("used HTTP/1.0, as proxies do");
  const std::string* const header = request.header("Host");
  const std::string host = header != nullptr ? host_in(*header) : "";
  if (host.empty() || net::is_loopback(host)) return {};
  // A proxy or a forwarded port passes on the address that its client has used.
  if (const auto address = address_without_zone(host)) {
    if (address->value == 0 || address == address_without_zone(request.server_address)) return {};
    return std::unexpected(
        fmt::format("was sent to {} and then forwarded", ipam::to_string(*address)));
  }
  // A website can point its own name at this machine (DNS rebinding). The visitor's browser then
  // sends that name, and it never omits the header.
  if (std::ranges::contains(own_names_, host)) return {};
  return std::unexpected("was sent to the name " + api::quoted(host));
}

}  // namespace server
