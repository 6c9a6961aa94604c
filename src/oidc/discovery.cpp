#include "oidc/discovery.hpp"

#include <fmt/format.h>

#include "base/try.hpp"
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

Outcome<void> check_named_issuer(std::string_view named, const Url& source,
                                 const Settings& settings) {
  if (settings.discovery_url.empty()) {
    if (named == settings.issuer) return {};
    return provider_failed(
        fmt::format("{} names the issuer {}, but --oidc-issuer is '{}'; they must be identical",
                    source.text, Secrets().quote(named), settings.issuer));
  }
  if (const auto url = parse_url(named); url && origin_of(*url) == origin_of(source)) return {};
  return provider_failed(fmt::format("{} names the issuer {}, which must be a URL at {}",
                                     source.text, Secrets().quote(named), origin_of(source)));
}

}  // namespace

Outcome<Url> discovery_url(const Settings& settings) {
  std::string_view issuer = settings.issuer;
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  const std::string usual = fmt::format("{}{}", issuer, discovery_path);
  return parse_https_url(settings.discovery_url.empty() ? usual : settings.discovery_url,
                         "the address of the discovery document");
}

Outcome<Discovery> read_discovery(const boost::json::object& document, const Url& source,
                                  const Settings& settings) {
  Discovery discovery;
  discovery.issuer = client::view_of(client::member(document, "issuer"));
  TRY_VOID(check_named_issuer(discovery.issuer, source, settings));
  std::vector<std::pair<std::string_view, Url*>> endpoints = {
      {"authorization_endpoint", &discovery.authorization},
      {"token_endpoint", &discovery.token},
      {"jwks_uri", &discovery.keys}};
  // AD FS identifies itself by this member. Its UserInfo adds no claim, and it refuses the access
  // tokens of ordinary applications.
  const bool is_ad_fs = document.contains("access_token_issuer");
  if (!is_ad_fs && !client::member(document, "userinfo_endpoint").is_null())
    endpoints.emplace_back("userinfo_endpoint", &discovery.user_info.emplace(Url{}));
  for (const auto& [key, place] : endpoints) {
    TRY(auto url, parse_https_url(client::view_of(client::member(document, key)),
                                  fmt::format("{} in {}", key, source.text)));
    *place = std::move(url);
  }
  discovery.takes_secret_in_body = lists(
      client::member(document, "token_endpoint_auth_methods_supported"), "client_secret_post");
  discovery.has_groups_scope = lists(client::member(document, "scopes_supported"), "groups");
  return discovery;
}

}  // namespace oidc
