// Authenticates a request. Tokens are looked up in the state that this node has applied, so an
// unknown token may be a new one that has not been replicated to this node yet. This code does no
// I/O.
#pragma once

#include <optional>
#include <string>

#include "api/auth/proxy_sign_in.hpp"
#include "api/auth/session_cookie.hpp"
#include "api/core/route_table.hpp"

namespace api {

struct SignInRules {
  bool is_required = false;  // If this is false, no client needs a token.
  // This is the hash of the secret in the data directory, which gives full access.
  std::optional<base::Sha256> local_hash = {};
  ProxyRules proxy = {};
  std::vector<std::string> origins = {};  // the origins that may send changes; see cross_origin.hpp
  SessionRules sessions = {};
};

// The client address and credentials of one request, which are read from its headers once.
class Authentication {
 public:
  // REQUIRES: `rules` and `request` outlive this object.
  Authentication(const SignInRules& rules, const http::Request& request);

  // Returns the Caller that the credentials identify in this state, or the reason why
  // authentication failed.
  Identity identify(const ipam::StateMachine& state, const ipam::ExpiryClock& clock) const;
  // Admits the caller while authentication is off. Writes from other websites are refused,
  // because a web page could otherwise attack any server that its visitor can reach.
  Identity anybody(Caller caller) const;
  // Returns the caller who has presented the secret in the data directory, if there is one.
  std::optional<Caller> local_caller() const;
  // Returns the key under which the request counts for rate limits. The key names the user or the
  // token, or the client's address if authentication is off. It is empty if the request is not
  // limited.
  std::string counted_as(const Caller& caller) const;
  // Returns the name under which the request is queued for fair scheduling: the name of the user or
  // token, or else the client's address.
  http::Sender sender(const Identity& identity) const;
  const std::string& source() const { return peer_.source; }
  const RouteMatch& match() const { return match_; }  // Returns the route in the native API.
  bool is_open() const { return is_open_; }  // Returns true if the route needs no authentication.
  // Adds session headers to the response where needed. These headers offer sign-in, delete the
  // session cookie, or forbid caching of a person's data.
  void complete(http::Response& response) const;

 private:
  Identity identify_owner(const ipam::Token& token, const ipam::StateMachine& state) const;

  const SignInRules& rules_;
  const http::Request& request_;
  RouteMatch match_;
  Peer peer_;
  std::optional<base::Sha256> secret_hash_;
  bool is_open_ = false;
  bool has_cookie_ = false;  // If true, `secret_hash_` is the hash of the session cookie.
  bool is_sign_out_ = false;
};

std::string client_name(std::string_view actor);

}  // namespace api
