#include "oidc/code_flow.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "base/sha256.hpp"
#include "client/json.hpp"
#include "client/request.hpp"
#include "net/base64.hpp"

namespace oidc {

namespace {

std::string url_safe_hash(std::string_view text) {
  const base::Sha256 hash = base::sha256(text);
  return net::encode_base64url({reinterpret_cast<const char*>(hash.data()), hash.size()});
}

std::vector<std::string> requested_scopes(const Settings& settings, const Discovery& discovery) {
  std::vector<std::string> scopes = settings.scopes;
  if (scopes.empty()) {
    scopes = {"profile", "email"};
    if (discovery.has_groups_scope) scopes.emplace_back("groups");
  }
  if (!std::ranges::contains(scopes, "openid")) scopes.insert(scopes.begin(), "openid");
  return scopes;
}

}  // namespace

std::string nonce_of(std::string_view verifier) {
  return url_safe_hash(fmt::format("nonce:{}", verifier));
}

std::string authorization_url(const Settings& settings, const Discovery& discovery,
                              std::string_view state, std::string_view verifier) {
  const client::Query query = {
      {"response_type", "code"},
      {"client_id", settings.client_id},
      {"redirect_uri", settings.redirect_uri},
      {"scope", fmt::format("{}", fmt::join(requested_scopes(settings, discovery), " "))},
      {"state", std::string(state)},
      {"nonce", nonce_of(verifier)},
      {"code_challenge", url_safe_hash(verifier)},
      {"code_challenge_method", "S256"}};
  const std::string& endpoint = discovery.authorization.text;
  const char separator = !endpoint.contains('?') ? '?' : '&';
  return endpoint + separator + client::encode_query(query);
}

http::Request token_request(const Settings& settings, const Discovery& discovery,
                            const CodeGrant& grant, Secrets& secrets) {
  secrets.add(grant.code);
  secrets.add(grant.verifier);
  secrets.add(grant.client_secret);
  http::Request request;
  request.method = http::Method::post;
  client::Query form = {{"grant_type", "authorization_code"},
                        {"code", grant.code},
                        {"redirect_uri", settings.redirect_uri},
                        {"code_verifier", grant.verifier}};
  if (discovery.takes_secret_in_body) {
    form.emplace_back("client_id", settings.client_id);
    form.emplace_back("client_secret", grant.client_secret);
  } else {
    // RFC 6749 §2.3.1 requires the client ID and the secret to be form-encoded before Base64
    // encoding.
    const std::string credentials =
        net::encode_base64(client::percent_encode(settings.client_id) + ":" +
                           client::percent_encode(grant.client_secret));
    secrets.add(credentials);
    request.headers.push_back({"Authorization", "Basic " + credentials});
  }
  return client::with_body(std::move(request), "application/x-www-form-urlencoded",
                           client::encode_query(form));
}

Outcome<Tokens> read_tokens(const boost::json::object& response, const Url& source,
                            Secrets& secrets) {
  Tokens tokens{client::string_of(client::member(response, "id_token")),
                client::string_of(client::member(response, "access_token"))};
  secrets.add(tokens.id_token);
  secrets.add(tokens.access_token);
  secrets.add(client::view_of(client::member(response, "refresh_token")));
  // RFC 6749 §7.1 forbids the use of an access token whose type the client does not know.
  const std::string_view type = client::view_of(client::member(response, "token_type"));
  if (!type.empty() && !base::equal_ignoring_case(type, "Bearer")) tokens.access_token.clear();
  if (tokens.id_token.empty())
    return provider_failed(fmt::format(
        "{} returned no ID token; check that the client may use the scope openid", source.text));
  return tokens;
}

Outcome<http::Request> user_info_request(const Discovery& discovery, const Tokens& tokens) {
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (tokens.access_token.empty() || !std::ranges::all_of(tokens.access_token, is_visible))
    return provider_failed(
        fmt::format("{} returned no valid Bearer access token for UserInfo", discovery.token.text));
  http::Request request;
  client::add_token(request, tokens.access_token);
  return request;
}

}  // namespace oidc
