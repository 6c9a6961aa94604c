#include "client/endpoint.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "ipam/model/address.hpp"

namespace client {

namespace {

constexpr std::size_t host_bytes_max = 253;  // RFC 1035 §2.3.4 as text
constexpr std::size_t url_bytes_max = 2048;

bool is_host_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '.' || c == '_';
}

// Takes "[v6]" or "name" from the front; what stays in `text` is "" or ":port".
std::expected<std::string, std::string> take_host(std::string_view& text) {
  std::string host;
  if (text.starts_with('[')) {
    const std::size_t close = text.find(']');
    if (close == std::string_view::npos) return std::unexpected(std::string("has no closing ']'"));
    host = text.substr(1, close - 1);
    text.remove_prefix(close + 1);
    const auto address = ipam::parse_address(host);
    if (!address || address->family != ipam::Family::ipv6)
      return std::unexpected(std::string("has no IPv6 address in its brackets"));
    if (!text.empty() && !text.starts_with(':'))
      return std::unexpected(std::string("has something other than ':' after ']'"));
    return host;
  }
  const std::size_t colon = std::min(text.find(':'), text.size());
  host = text.substr(0, colon);
  text.remove_prefix(colon);
  if (std::count(text.begin(), text.end(), ':') > 1)
    return std::unexpected(std::string("has an IPv6 address without brackets"));
  if (host.empty()) return std::unexpected(std::string("has no host"));
  if (host.size() > host_bytes_max)
    return std::unexpected(std::string("has a host name that is too long"));
  if (!std::all_of(host.begin(), host.end(), is_host_character))
    return std::unexpected(std::string("has a character that is not valid in a host name"));
  return host;
}

std::expected<std::uint16_t, std::string> parse_port(std::string_view text, PortZero zero) {
  const auto port = base::parse_integer<std::uint16_t>(text);
  if (!port || (*port == 0 && zero == PortZero::refused))
    return std::unexpected(fmt::format("has a bad port '{}'", text));
  return *port;
}

}  // namespace

std::expected<Endpoint, std::string> parse_endpoint(std::string_view text, PortZero zero) {
  if (text.empty()) return std::unexpected(std::string("is empty"));
  auto host = take_host(text);
  if (!host) return std::unexpected(host.error());
  if (text.empty() || text == ":") return std::unexpected(std::string("has no port"));
  auto port = parse_port(text.substr(1), zero);
  if (!port) return std::unexpected(port.error());
  return Endpoint{std::move(*host), *port};
}

std::string to_string(const Endpoint& endpoint) {
  const bool ipv6 = endpoint.host.find(':') != std::string::npos;
  return ipv6 ? fmt::format("[{}]:{}", endpoint.host, endpoint.port)
              : fmt::format("{}:{}", endpoint.host, endpoint.port);
}

std::expected<ServerUrl, std::string> parse_server_url(std::string_view text) {
  constexpr std::string_view plain_scheme = "http://";
  constexpr std::string_view tls_scheme = "https://";
  const auto begins_with = [text](std::string_view scheme) {
    return base::equal_ignoring_case(text.substr(0, scheme.size()), scheme);
  };
  const bool tls = begins_with(tls_scheme);
  const bool has_scheme = tls || begins_with(plain_scheme);
  if (has_scheme) text.remove_prefix(tls ? tls_scheme.size() : plain_scheme.size());
  if (!has_scheme && text.find("://") != std::string_view::npos)
    return std::unexpected(std::string("has a scheme other than http and https"));

  const std::size_t slash = std::min(text.find('/'), text.size());
  std::string prefix(text.substr(slash));
  while (prefix.ends_with('/')) prefix.pop_back();
  const bool is_clean = std::all_of(prefix.begin(), prefix.end(), [](char c) {
    return is_host_character(c) || c == '/' || c == '~';
  });
  if (!is_clean) return std::unexpected(std::string("has an invalid path"));

  std::string_view authority = text.substr(0, slash);
  std::string_view rest = authority;
  auto host = take_host(rest);
  if (!host) return std::unexpected(host.error());
  if (rest.empty() && has_scheme) {
    const std::uint16_t port = tls ? 443 : 80;
    return ServerUrl{{std::move(*host), port}, std::move(prefix), tls};
  }
  auto endpoint = parse_endpoint(authority);
  if (!endpoint) return std::unexpected(endpoint.error());
  return ServerUrl{std::move(*endpoint), std::move(prefix), tls};
}

std::string to_string(const ServerUrl& url) {
  return (url.tls ? "https://" : "http://") + to_string(url.endpoint) + url.prefix;
}

std::string authority_of(const ServerUrl& url) {
  std::string text = to_string(url.endpoint);
  if (url.endpoint.port == (url.tls ? 443 : 80)) text.erase(text.rfind(':'));
  return text;
}

std::expected<Url, std::string> parse_url(std::string_view text) {
  if (!text.starts_with("https://") && !text.starts_with("http://"))
    return std::unexpected(std::string("does not begin with https://"));
  if (text.size() > url_bytes_max) return std::unexpected(std::string("is too long"));
  if (std::ranges::any_of(text, [](char c) { return c <= ' ' || c > '~' || c == '\\'; }))
    return std::unexpected(std::string("has a character that is not valid in a URL"));
  if (text.find('#') != std::string_view::npos)
    return std::unexpected(std::string("has a fragment"));
  std::string_view query = text;
  const std::string_view location = base::take_until(query, '?');
  const std::size_t path = std::min(location.find('/', location.find("//") + 2), location.size());
  if (location.find('@') < path) return std::unexpected(std::string("has a user name"));
  auto server = parse_server_url(location.substr(0, path));
  if (!server) return std::unexpected(std::string("has an invalid host or port"));
  server->prefix = path == location.size() ? "/" : location.substr(path);
  return Url{std::string(text), std::move(*server), std::string(query)};
}

std::string local_url(const Endpoint& listen, bool tls) {
  Endpoint endpoint = listen;
  // A server on :: also accepts IPv4, and ::1 does not exist where IPv6 is turned off.
  if (endpoint.host == "0.0.0.0" || endpoint.host == "::") endpoint.host = "127.0.0.1";
  return to_string(ServerUrl{endpoint, "", tls});
}

std::string percent_encode(std::string_view text, std::string_view keep) {
  const boost::urls::grammar::lut_chars kept(std::string(keep).c_str());
  return boost::urls::encode({text.data(), text.size()}, boost::urls::unreserved_chars + kept);
}

}  // namespace client
