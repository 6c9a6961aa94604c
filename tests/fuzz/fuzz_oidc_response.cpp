// Fuzzes the parsers for all responses of an OpenID Connect provider. No error message may reveal
// the secret.
#include <cstdint>

#include "base/assert.hpp"
#include "net/base64.hpp"
#include "oidc/claims.hpp"
#include "oidc/code_flow.hpp"
#include "oidc/signature.hpp"

namespace {

constexpr std::string_view client_secret = "hunter22";

template <class T>
bool passed(const oidc::Outcome<T>& outcome) {
  if (!outcome) ASSERT(outcome.error().detail.find(client_secret) == std::string::npos);
  return outcome.has_value();
}

void read_as_claims(const oidc::Claims& claims, oidc::Settings settings,
                    const client::Secrets& secrets) {
  settings.groups_claims = {"groups", "email", "a.b"};
  if (!passed(oidc::check_id_claims(claims, settings.issuer, settings, "n", 1000, secrets))) return;
  ASSERT(passed(oidc::check_user_info(claims, claims)));
  const bool needs_more = oidc::needs_user_info(claims, settings);
  const oidc::Person person =
      oidc::person_of(claims, needs_more ? claims : oidc::Claims(), settings);
  ASSERT(!person.subject.empty() && !person.name.empty());
}

void read_as_token(std::string_view text, const oidc::KeySet& keys, const oidc::Url& url,
                   const client::Secrets& secrets) {
  const auto token = oidc::read_signed_token(text, secrets);
  if (!passed(token)) return;
  const oidc::Verdict verdict = oidc::verify_signature(*token, keys);
  if (verdict == oidc::Verdict::valid)
    ASSERT(!keys.empty() && !token->signature.empty());
  else
    ASSERT(!oidc::describe(verdict, *token, url, secrets).contains(client_secret));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  oidc::Settings settings;
  settings.issuer = "https://login.test";
  settings.client_id = "ipam";
  const oidc::Url url = *oidc::discovery_url(settings);
  client::Secrets secrets;
  secrets.add(client_secret);
  http::Response response;
  response.body.assign(reinterpret_cast<const char*>(data), size);

  const std::string part = net::encode_base64url(response.body);
  ASSERT(net::decode_base64url(part) == response.body);
  read_as_token(part + "." + part + ".AA", {}, url, secrets);
  response.status = 400;
  ASSERT(!passed(oidc::read_object(response, url, oidc::Resource::tokens, secrets)));
  response.status = 200;
  const auto object = oidc::read_object(response, url, oidc::Resource::personal, secrets);
  if (!passed(object)) return 0;

  if (const auto discovery = oidc::read_discovery(*object, url, settings)) {
    ASSERT(discovery->token.server.tls && discovery->keys.server.tls);
    ASSERT(oidc::authorization_url(settings, *discovery, "s", "v").starts_with("https://"));
  }
  read_as_claims(*object, settings, secrets);
  const auto keys = oidc::read_key_set(*object, url);
  const auto tokens = oidc::read_tokens(*object, url, secrets);
  if (passed(tokens))
    read_as_token(tokens->id_token, passed(keys) ? *keys : oidc::KeySet(), url, secrets);
  return 0;
}
