#include "client/proxy.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "http/message.hpp"
#include "ipam/model/address.hpp"
#include "net/base64.hpp"

namespace client {

namespace {

bool no_proxy_item_matches(std::string_view item, const Endpoint& target) {
  if (item == "*") return true;
  std::string name = base::lower_case(base::trim(item, "[]"));
  if (const auto endpoint = parse_endpoint(item)) {
    if (endpoint->port != target.port) return false;
    name = base::lower_case(endpoint->host);
  }
  if (const auto address = ipam::parse_address(target.host)) {
    if (const auto single = ipam::parse_address(name)) return *single == *address;
    const auto network = ipam::parse_prefix(name);
    return network && network->contains(*address);
  }
  const std::string domain(base::trim(name, "*."));
  const std::string host = base::lower_case(base::trim(target.host, "."));
  return host == domain || host.ends_with("." + domain);
}

std::optional<Proxy> parse_proxy_url(std::string_view text) {
  constexpr std::string_view scheme = "http://";
  if (text.starts_with(scheme)) text.remove_prefix(scheme.size());
  if (text.contains("://")) return std::nullopt;
  Proxy proxy;
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    std::string credentials;
    if (!http::percent_decode(text.substr(0, at), credentials)) return std::nullopt;
    if (!credentials.contains(':')) credentials += ':';
    proxy.authorization = "Basic " + net::encode_base64(credentials);
    text.remove_prefix(at + 1);
  }
  const auto url = parse_server_url(fmt::format("{}{}", scheme, text));
  if (!url || !url->prefix.empty()) return std::nullopt;
  proxy.endpoint = url->endpoint;
  return proxy;
}

}  // namespace

std::expected<std::optional<Proxy>, std::string> choose_proxy(std::string_view https_proxy,
                                                              std::string_view no_proxy,
                                                              const Endpoint& target) {
  if (https_proxy.empty()) return std::optional<Proxy>();
  for (const std::string_view item : base::split_list(no_proxy, ", "))
    if (no_proxy_item_matches(item, target)) return std::optional<Proxy>();
  auto proxy = parse_proxy_url(base::trim(https_proxy));
  if (!proxy)
    return std::unexpected(
        std::string("HTTPS_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT"));
  return proxy;
}

std::string connect_request(const Proxy& proxy, const Endpoint& target) {
  std::string bytes = fmt::format("CONNECT {0} HTTP/1.1\r\nHost: {0}\r\n", to_string(target));
  if (!proxy.authorization.empty())
    bytes += fmt::format("Proxy-Authorization: {}\r\n", proxy.authorization);
  return bytes + "\r\n";
}

}  // namespace client
