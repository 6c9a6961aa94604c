#include "oidc/discovery.hpp"

#include <fmt/format.h>

#include "client/json.hpp"

namespace oidc {

namespace {

// Parses a URL that must use HTTPS. `what` names the URL in error messages.
Outcome<Url> parse_https_url(std::string_view text, std::string_view what) {
  if (text.empty()) return provider_failed(fmt::format("{} is missing", what));
  auto url = parse_url(text);
  if (url && url->server.tls) return std::move(*url);
  return provider_failed(fmt::format("{} must be an HTTPS URL, but {} {}", what,
                                     Secrets().quote(text), url ? "uses HTTP" : url.error()));
}

}  // namespace

Outcome<Url> discovery_url(std::string_view issuer) {
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  return parse_https_url(fmt::format("{}/.well-known/openid-configuration", issuer),
                         "the address of the discovery document");
}

Outcome<Discovery> read_discovery(const boost::json::object& document, const Url& source,
                                  std::string_view issuer) {
  const std::string_view named = client::view_of(client::member(document, "issuer"));
  if (named != issuer)
    return provider_failed(
        fmt::format("{} names the issuer {}, but --oidc-issuer is '{}'; they must be identical",
                    source.text, Secrets().quote(named), issuer));
  Discovery discovery;
  std::vector<std::pair<std::string_view, Url*>> endpoints = {
      {"authorization_endpoint", &discovery.authorization},
      {"token_endpoint", &discovery.token},
      {"jwks_uri", &discovery.keys}};
  if (!client::member(document, "userinfo_endpoint").is_null())
    endpoints.emplace_back("userinfo_endpoint", &discovery.user_info.emplace(Url{}));
  for (const auto& [key, place] : endpoints) {
    auto url = parse_https_url(client::view_of(client::member(document, key)),
                               fmt::format("{} in {}", key, source.text));
    if (!url) return base::fail(url.error());
    *place = std::move(*url);
  }
  discovery.takes_secret_in_body = lists(
      client::member(document, "token_endpoint_auth_methods_supported"), "client_secret_post");
  discovery.has_groups_scope = lists(client::member(document, "scopes_supported"), "groups");
  return discovery;
}

}  // namespace oidc
