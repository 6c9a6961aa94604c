#include "oidc/url.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/address.hpp"

namespace oidc {

constexpr std::size_t url_bytes_max = 2048;

base::Result<Url, std::string> parse_url(std::string_view text) {
  if (!text.starts_with("https://") && !text.starts_with("http://"))
    return base::fail(std::string("does not begin with https://"));
  if (text.size() > url_bytes_max) return base::fail(std::string("is too long"));
  if (std::ranges::any_of(text, [](char c) { return c <= ' ' || c > '~' || c == '\\'; }))
    return base::fail(std::string("has a character that is not valid in a URL"));
  if (text.find('#') != std::string_view::npos) return base::fail(std::string("has a fragment"));
  std::string_view query = text;
  const std::string_view location = base::take_until(query, '?');
  const std::size_t path = std::min(location.find('/', location.find("//") + 2), location.size());
  if (location.find('@') < path) return base::fail(std::string("has a user name"));
  auto server = client::parse_server_url(location.substr(0, path));
  if (!server) return base::fail(std::string("has an invalid host or port"));
  server->prefix = path == location.size() ? "/" : location.substr(path);
  return Url{std::string(text), std::move(*server), std::string(query)};
}

std::string origin_of(const Url& url) {
  client::ServerUrl server = url.server;
  std::string& host = server.endpoint.host;
  const auto address = ipam::parse_address(host);
  host = address ? ipam::to_string(*address) : base::lower_case(host);
  return (server.tls ? "https://" : "http://") + client::authority_of(server);
}

}  // namespace oidc
