#include "api/auth/session_cookie.hpp"

#include <fmt/format.h>

#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "base/ascii.hpp"
#include "base/text.hpp"

namespace api {
namespace {

// Returns the name of the session cookie. The prefix __Host- makes a browser accept the cookie only
// from this host and only over HTTPS.
std::string_view session_cookie_name(const SessionRules& rules) {
  return rules.is_https ? "__Host-ipam-session" : "ipam-session";
}

http::Header session_cookie_header(const SessionRules& rules, std::string_view value,
                                   std::uint64_t seconds) {
  return {"Set-Cookie", fmt::format("{}={}; Path=/; Max-Age={}; HttpOnly; SameSite=Lax{}",
                                    session_cookie_name(rules), value, seconds,
                                    rules.is_https ? "; Secure" : "")};
}

}  // namespace

std::optional<std::string_view> session_cookie(const SessionRules& rules,
                                               const http::Request& request) {
  if (!rules.is_on()) return std::nullopt;
  const std::string_view name = session_cookie_name(rules);
  std::optional<std::string_view> found;
  for (const http::Header& header : request.headers) {
    if (!base::equal_ignoring_case(header.name, "Cookie")) continue;
    for (const std::string_view pair : base::split_list(header.value, ";")) {
      if (!pair.starts_with(name) || !pair.substr(name.size()).starts_with('=')) continue;
      found = found ? std::string_view() : pair.substr(name.size() + 1);
    }
  }
  return found;
}

http::Header set_session_cookie(const SessionRules& rules, std::string_view secret) {
  return session_cookie_header(rules, secret, rules.session_seconds);
}

http::Header clear_session_cookie(const SessionRules& rules) {
  return session_cookie_header(rules, "", 0);
}

std::expected<void, std::string> check_session_origin(const SessionRules& rules,
                                                      const http::Request& request) {
  using http::Method;
  if (request.method == Method::get || request.method == Method::head ||
      request.method == Method::options)
    return {};
  // Browsers always send Origin with a write, so a request without it is not from a web page.
  const std::string* const origin = request.header("Origin");
  if (origin == nullptr || base::equal_ignoring_case(*origin, rules.origin)) return {};
  return std::unexpected(fmt::format(
      "nothing was changed, because a web page from {} may not sign in or use a session. Open "
      "the web UI at {}, which is this server's --public-url",
      quoted(*origin), rules.origin));
}

}  // namespace api
