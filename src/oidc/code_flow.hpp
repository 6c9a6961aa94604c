// The messages of the authorization code flow (OpenID Connect Core §3.1) with PKCE (RFC 7636). The
// requests are built without a path, because the path comes from the Url to which they are sent.
// This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "oidc/discovery.hpp"
#include "oidc/settings.hpp"

namespace oidc {

// Derives the nonce from the PKCE verifier. A stolen authorization code is then useless without the
// verifier, even if the provider ignores PKCE (RFC 9700 §2.1.1).
std::string nonce_of(std::string_view verifier);

std::string authorization_url(const Settings& settings, const Discovery& discovery,
                              std::string_view state, std::string_view verifier);

struct CodeGrant {
  std::string code;
  std::string verifier;
  std::string client_secret;
};

// Builds the request that exchanges the code for tokens, and adds every confidential value in that
// request to `secrets`.
http::Request token_request(const Settings& settings, const Discovery& discovery,
                            const CodeGrant& grant, Secrets& secrets);

struct Tokens {
  std::string id_token;
  std::string access_token;
};

// Reads the tokens from the provider's response, and adds them to `secrets`.
Outcome<Tokens> read_tokens(const boost::json::object& response, const Url& source,
                            Secrets& secrets);

Outcome<http::Request> user_info_request(const Discovery& discovery, const Tokens& tokens);

}  // namespace oidc
