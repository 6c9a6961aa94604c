// Who sent a request: all that a server asks of it for that is asked here, in one place. Pure; the
// state is what the node has applied, so that who is unknown may only be too new for it.
#pragma once

#include <optional>
#include <string>

#include "api/auth/proxy_sign_in.hpp"

namespace api {

struct SignInRules {
  bool is_required = false;  // --auth required; otherwise everybody may do everything
  // Of the secret in the data directory, whose reader may do everything.
  std::optional<base::Sha256> local_hash = {};
  ProxyRules proxy = {};
  std::vector<std::string> origins = {};  // whose pages are no strangers: cross_origin.hpp
};

// A Caller, or why there is none. Denial::unknown_token alone may be another answer later: that of
// a state that is up to date.
Identity identify(const SignInRules& rules, const http::Request& request,
                  const ipam::StateMachine& state,
                  const ipam::ExpiryClock& clock);

// Who counts as one client where requests are limited: a person, a token, or an address where
// nobody needs a token. Empty: nothing limits this request.
std::string counted_as(const SignInRules& rules, const http::Request& request,
                       const Caller& caller);

// Whose share of the node it takes: that of a person or of a token's name, or else of an address.
http::Sender sender_of(const SignInRules& rules, const http::Request& request,
                       const Identity& identity);
std::string client_name(std::string_view actor);

// Whether it is answered whoever sent it.
bool is_open(const http::Request& request);

}  // namespace api
