// The cookie that holds the secret of a session, and the settings of sessions. This code does no
// I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "http/message.hpp"

namespace api {

struct SessionRules {
  std::string origin = {};  // The origin of --public-url, or an empty string if sign-in is off.
  bool is_https = true;
  std::uint64_t session_seconds = 0;
  // The maximum lifetime of a personal token. The value 0 forbids personal tokens.
  std::uint64_t personal_token_seconds = 0;
  std::string issuer = {};  // See ipam::Issuers.
  std::string public_url = {};
  bool has_passwords = false;  // People sign in at a directory instead of an OpenID provider.

  bool is_on() const { return !origin.empty(); }
};

// Returns the value of the session cookie. If the browser sent several session cookies, the result
// matches no session, because another site may have planted one of the cookies.
std::optional<std::string_view> session_cookie(const SessionRules& rules,
                                               const http::Request& request);

http::Header set_session_cookie(const SessionRules& rules, std::string_view secret);
http::Header clear_session_cookie(const SessionRules& rules);

// Fails if the request is a write from a web page of another origin.
std::expected<void, std::string> check_session_origin(const SessionRules& rules,
                                                      const http::Request& request);

}  // namespace api
