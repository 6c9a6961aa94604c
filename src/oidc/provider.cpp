#include "oidc/provider.hpp"

#include <fmt/format.h>

#include <array>
#include <stdexcept>

#include "base/entropy.hpp"
#include "base/try.hpp"
#include "client/secret_file.hpp"
#include "net/base64.hpp"
#include "oidc/cached.hpp"
#include "oidc/claims.hpp"
#include "oidc/code_flow.hpp"
#include "oidc/signature.hpp"
#include "oidc/transport.hpp"

namespace oidc {

namespace {

constexpr std::chrono::minutes document_lifetime{60};
constexpr std::size_t code_bytes_max = 8192;
// RFC 7636 §4.1 sets these limits for the length of a PKCE code verifier.
constexpr std::size_t verifier_bytes_min = 43;
constexpr std::size_t verifier_bytes_max = 128;

// Returns 256 random bits as 43 characters.
std::string random_url_text() {
  const auto bytes = base::fresh_secret();
  return net::encode_base64url({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

std::int64_t unix_seconds_now() {
  const auto elapsed = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::seconds>(elapsed).count();
}

}  // namespace

class Provider::Flow {
 public:
  explicit Flow(Settings settings)
      : settings_(std::move(settings)), transport_(settings_.ca_file) {}

  Outcome<Start> start(Deadline deadline) {
    TRY(const auto discovery, discover(deadline));
    Start begun{random_url_text(), random_url_text(), ""};
    begun.url = authorization_url(settings_, *discovery, begun.state, begun.verifier);
    return begun;
  }

  Outcome<Person> finish(const std::string& code, const std::string& verifier, Deadline deadline) {
    if (code.empty() || code.size() > code_bytes_max)
      return refused(fmt::format("the code must have 1 to {} bytes", code_bytes_max));
    if (verifier.size() < verifier_bytes_min || verifier.size() > verifier_bytes_max)
      return refused(fmt::format("the verifier must have {} to {} bytes", verifier_bytes_min,
                                 verifier_bytes_max));
    TRY(const auto found, discover(deadline));
    const Discovery& discovery = *found;
    Secrets secrets;
    TRY(const auto tokens, exchange(discovery, code, verifier, secrets, deadline));
    TRY(const auto claims, verified_claims(discovery, tokens.id_token, secrets, deadline));
    TRY_VOID(check_id_claims(claims, discovery.issuer, settings_, nonce_of(verifier),
                             unix_seconds_now(), secrets));
    if (!discovery.user_info || !needs_user_info(claims, settings_))
      return person_of(claims, {}, settings_);

    // If the UserInfo request fails, the sign-in fails. Continuing without UserInfo would sign the
    // person in without their groups.
    TRY(const auto request, user_info_request(discovery, tokens));
    TRY(const auto info,
        fetch(*discovery.user_info, request, Resource::personal, secrets, deadline));
    TRY_VOID(check_user_info(info, claims));
    return person_of(claims, info, settings_);
  }

  Outcome<void> check(Deadline deadline) {
    TRY(const auto url, discovery_url(settings_));
    TRY_VOID(fetch_discovery(url, deadline));
    return {};
  }

  void stop() { transport_.stop(); }

 private:
  Outcome<boost::json::object> fetch(const Url& url, const http::Request& request,
                                     Resource resource, const Secrets& secrets, Deadline deadline) {
    TRY(const auto response, transport_.send(url, request, deadline));
    return read_object(response, url, resource, secrets);
  }

  Outcome<Discovery> fetch_discovery(const Url& url, Deadline deadline) {
    TRY(const auto document, fetch(url, {}, Resource::document, {}, deadline));
    return read_discovery(document, url, settings_);
  }

  Outcome<Cached<Discovery>::Value> discover(Deadline deadline) {
    if (transport_.is_stopped()) return provider_failed("this node is stopping");
    TRY(const auto url, discovery_url(settings_));
    const auto fetch_document = [&](Deadline until) { return fetch_discovery(url, until); };
    return discovery_.get(Deadline::clock::now(), deadline, url.text, fetch_document);
  }

  Outcome<Tokens> exchange(const Discovery& discovery, const std::string& code,
                           const std::string& verifier, Secrets& secrets, Deadline deadline) {
    const auto secret =
        client::read_secret_file("the client secret", settings_.secret_file, "--oidc-secret-file");
    if (!secret)
      return std::unexpected(Failure{.detail = secret.error(), .is_about_client_secret = true});
    const auto request = token_request(settings_, discovery, {code, verifier, *secret}, secrets);
    TRY(const auto response, fetch(discovery.token, request, Resource::tokens, secrets, deadline));
    return read_tokens(response, discovery.token, secrets);
  }

  Outcome<Claims> verified_claims(const Discovery& discovery, const std::string& id_token,
                                  const Secrets& secrets, Deadline deadline) {
    TRY(auto token, read_signed_token(id_token, secrets));
    const auto fetch_keys = [&](Deadline until) -> Outcome<KeySet> {
      TRY(const auto document, fetch(discovery.keys, {}, Resource::document, secrets, until));
      return read_key_set(document, discovery.keys);
    };
    const auto now = Deadline::clock::now();
    auto keys = keys_.get(now, deadline, discovery.keys.text, fetch_keys);
    if (!keys) return std::unexpected(keys.error());
    Verdict verdict = verify_signature(token, **keys);
    // The keys are fetched again after any failed verification, because a provider may replace a
    // key without changing the key's ID.
    if (verdict != Verdict::valid) {
      keys = keys_.renew(now, deadline, discovery.keys.text, fetch_keys);
      if (!keys) return std::unexpected(keys.error());
      verdict = verify_signature(token, **keys);
    }
    if (verdict != Verdict::valid)
      return refused(describe(verdict, token, discovery.keys, secrets));
    return std::move(token.claims);
  }

  const Settings settings_;
  Transport transport_;
  Cached<Discovery> discovery_{document_lifetime};
  Cached<KeySet> keys_{document_lifetime};
};

Provider::Provider(Settings settings) : flow_(std::make_unique<Flow>(std::move(settings))) {}

Provider::~Provider() = default;

Outcome<Start> Provider::start(Deadline deadline) { return flow_->start(deadline); }

Outcome<Person> Provider::finish(const std::string& code, const std::string& verifier,
                                 Deadline deadline) {
  return flow_->finish(code, verifier, deadline);
}

Outcome<void> Provider::check(Deadline deadline) { return flow_->check(deadline); }

void Provider::stop() { flow_->stop(); }

}  // namespace oidc
