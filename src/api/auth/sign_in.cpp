#include "api/auth/sign_in.hpp"

#include <fmt/format.h>

#include "api/auth/cross_origin.hpp"
#include "api/core/json_writer.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/text.hpp"
#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "ipam/index/access/permissions.hpp"
#include "ipam/index/access/token_table.hpp"

namespace api {

namespace {

// The maximum length of a token's secret. ipam never issues a longer secret, so longer values are
// not looked up.
constexpr std::size_t secret_bytes_max = 512;

// The actor name for a client that authenticates with the secret from the data directory.
constexpr const char* local_actor = "cli";

// Returns the hash of the secret in `Authorization: Bearer SECRET` (RFC 6750 §2.1), or in `Token
// SECRET` as NetBox's clients send it. Returns nullopt if the header is missing, repeated or of
// another form.
std::optional<base::Sha256> presented_hash(const http::Request& request) {
  const std::string* found = nullptr;
  for (const http::Header& header : request.headers) {
    if (!base::equal_ignoring_case(header.name, "Authorization")) continue;
    if (found != nullptr) return std::nullopt;
    found = &header.value;
  }
  if (found == nullptr) return std::nullopt;
  std::string_view secret = *found;
  const std::string_view scheme = secret.substr(0, secret.find(' '));
  if (!base::equal_ignoring_case(scheme, "Bearer") && !base::equal_ignoring_case(scheme, "Token"))
    return std::nullopt;
  secret.remove_prefix(scheme.size());
  while (secret.starts_with(' ')) secret.remove_prefix(1);
  if (secret.empty() || secret.size() > secret_bytes_max) return std::nullopt;
  return base::sha256(secret);
}

// Returns true if the request is a write that a browser sent for a page of another website.
bool is_of_foreign_page(const http::Request& request) {
  using http::Method;
  if (request.method == Method::get || request.method == Method::head ||
      request.method == Method::options)
    return false;
  // A request without an Origin header is not from a web page, because browsers always add that
  // header to writes.
  const std::string* const origin = request.header("Origin");
  if (origin == nullptr) return false;
  // The browser's Sec-Fetch-Site header is reliable even if a proxy has changed the Host header.
  const std::string* const site_of_page = request.header("Sec-Fetch-Site");
  if (site_of_page != nullptr && *site_of_page == "same-origin") return false;
  const std::size_t scheme_end = origin->find("://");
  const std::string_view site = scheme_end == std::string::npos
                                    ? std::string_view(*origin)
                                    : std::string_view(*origin).substr(scheme_end + 3);
  // A proxy may forward the request under another host name.
  for (const char* name : {"Host", "X-Forwarded-Host"})
    if (const std::string* const host = request.header(name);
        host != nullptr && base::equal_ignoring_case(*host, site))
      return false;
  return true;
}

// Refuses a write that another website sends in the name of a proxy user. The proxy recognizes
// users by a cookie, which the browser also adds to requests from other websites.
Identity person(const http::Request& request, Identity identity) {
  if (!std::holds_alternative<Caller>(identity) || !is_of_foreign_page(request)) return identity;
  return Forbidden{fmt::format("a web page from {} may not make changes as the user {}. If the "
                               "page is this server's own web UI, configure the proxy to forward "
                               "the Host header, including the port",
                               quoted(*request.header("Origin")),
                               quoted(std::get<Caller>(identity).actor))};
}

}  // namespace

Authentication::Authentication(const SignInRules& rules, const http::Request& request)
    : rules_(rules),
      request_(request),
      match_(match_native_route(request.method, request.path)),
      peer_(peer_of(rules.proxy, request)) {
  const Route* const route = match_.route;
  is_open_ = route != nullptr && !route->access.role;
  // A node that is catching up may begin to require authentication while the request waits.
  secret_hash_ = presented_hash(request);
  if (!rules.is_required) return;
  if (is_open_ || !rules.sessions.is_on() || request.header("Authorization") != nullptr) return;
  if (peer_.is_trusted_proxy && rules.proxy.is_on())
    if (const std::string* const user = request.header(rules.proxy.user_header);
        user != nullptr && !user->empty())
      return;
  const auto cookie = session_cookie(rules.sessions, request);
  if (!cookie) return;
  has_cookie_ = true;
  is_sign_out_ = route != nullptr && route->pattern == "/sign-out";
  secret_hash_ = base::sha256(*cookie);
}

Identity Authentication::anybody(Caller caller) const {
  ASSERT(!rules_.is_required);
  if (!is_of_foreign_page(request_) || is_of_named_origin(rules_.origins, request_)) return caller;
  return Forbidden{fmt::format("a web page from {} may not make changes while authentication is "
                               "off. Start the server with --auth required, list the origin in "
                               "--cors-origins, or omit the Origin header",
                               quoted(*request_.header("Origin")))};
}

Identity Authentication::identify(const ipam::StateMachine& state,
                                  const ipam::ExpiryClock& clock) const {
  if (!rules_.is_required) return anybody({});
  if (is_open_) return Caller{"nobody", ipam::Role::viewer};
  // The proxy's user header takes precedence over a token, because some proxies also send their own
  // token.
  if (peer_.is_trusted_proxy)
    if (auto identity = signed_in_by_proxy(rules_.proxy, request_, state, clock))
      return person(request_, *std::move(identity));
  if (!secret_hash_)
    return rules_.proxy.is_on() && request_.header(rules_.proxy.user_header) != nullptr
               ? Denial::untrusted_proxy
               : Denial::no_token;
  const ipam::Token* const token = state.token_of(*secret_hash_);
  if (has_cookie_) {
    if (token == nullptr || !token->is_session() || clock.has_expired(*token))
      return Denial::unknown_session;
    if (auto checked = check_session_origin(rules_.sessions, request_); !checked)
      return Forbidden{checked.error()};
    return identify_owner(*token, state);
  }
  if (auto local = local_caller()) return *std::move(local);
  if (token == nullptr || token->is_session()) return Denial::unknown_token;
  if (clock.has_expired(*token)) return Denial::expired_token;
  if (token->owner) return identify_owner(*token, state);
  Caller caller{token->name, token->role, token->vrfs, token->id};
  if (ipam::needs_permissions(*token)) caller.take_permissions(state);
  return caller;
}

std::optional<Caller> Authentication::local_caller() const {
  if (!rules_.local_hash || !secret_hash_ ||
      !base::equal_in_constant_time(*rules_.local_hash, *secret_hash_))
    return std::nullopt;
  return Caller{.actor = local_actor};
}

Identity Authentication::identify_owner(const ipam::Token& token,
                                        const ipam::StateMachine& state) const {
  const ipam::TokenOwner& owner = *token.owner;
  if (!ipam::issuers_of(rules_.sessions.issuer, state.counters()).accept(owner))
    return Denial::other_issuer;
  if (token.is_suspended()) return Denial::suspended;
  Caller caller{.actor = owner.name,
                .token = token.id,
                .is_person = true,
                .identity = owner.identity,
                .is_session = owner.is_session,
                .is_read_only = owner.is_read_only,
                .personal_token_seconds = rules_.sessions.personal_token_seconds};
  if (caller.take_permissions(state)) return caller;
  // Allow /whoami and signing out, even though the person has lost all grants.
  const Route* const route = has_cookie_ ? match_.route : nullptr;
  const bool asks_who = route != nullptr && route->pattern == "/whoami" && request_.query.empty();
  // Clear `has_grants`, so that the later check of grants does not refuse the request.
  caller.has_grants = false;
  // Set the role explicitly. Otherwise the empty set of VRFs would make the person an editor.
  caller.role = ipam::Role::viewer;
  if (asks_who || is_sign_out_) return caller;
  return Forbidden{fmt::format("none of the groups of {} has a grant any more. Ask an "
                               "administrator for one, and then sign in again",
                               quoted(owner.name)),
                   true};
}

void Authentication::complete(http::Response& response) const {
  if (!rules_.sessions.is_on()) return;
  const Refusal* const refusal = response.status == 401 ? refusal_of(response) : nullptr;
  if (refusal != nullptr) {
    const auto offer_sign_in = [&sessions = rules_.sessions](JsonWriter& json) {
      if (!sessions.has_passwords) json.boolean("sign_in", true);
      json.text(sessions.has_passwords ? "password_sign_in_url" : "sign_in_url",
                sessions.public_url);
    };
    response.deferred_body = problem(*refusal, offer_sign_in).deferred_body;
    response.body.clear();
  }
  if (!has_cookie_) return;
  if (response.status == 401 || (is_sign_out_ && response.status == 204))
    response.headers.push_back(clear_session_cookie(rules_.sessions));
  std::erase_if(response.headers,
                [](const http::Header& header) { return header.name == "Cache-Control"; });
  response.headers.push_back({"Cache-Control", "no-store"});
}

std::string Authentication::counted_as(const Caller& caller) const {
  if (is_open_) return "";
  if (caller.is_person)
    return "person " + (caller.identity.empty() ? caller.actor : caller.identity);
  if (caller.token) return ipam::to_string(caller.token);
  return rules_.is_required ? "" : source();
}

// Requests that need no authentication get a queue of their own. A load balancer's health check
// therefore never waits behind other requests from the same address.
http::Sender Authentication::sender(const Identity& identity) const {
  if (is_open_) return {"check of " + source(), true};
  const auto* const caller = std::get_if<Caller>(&identity);
  if (caller == nullptr) return {"stranger at " + source(), true};
  if (!rules_.is_required) return {source()};
  return {client_name(caller->identity.empty() ? caller->actor : caller->identity)};
}

std::string client_name(std::string_view actor) { return std::string("@").append(actor); }

}  // namespace api
