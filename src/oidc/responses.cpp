#include "oidc/responses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/unicode.hpp"
#include "client/json.hpp"

namespace oidc {

namespace {

// The standard error codes of RFC 6749 §5.2 and RFC 6750 §3.1. They cannot contain a secret, so
// they are safe to quote.
constexpr std::array<std::string_view, 8> standard_errors = {
    "invalid_request", "invalid_client",         "invalid_grant", "unauthorized_client",
    "invalid_scope",   "unsupported_grant_type", "invalid_token", "insufficient_scope"};

// Describes the OAuth error in the body. Returns an empty string if the body is not such an error.
std::string describe_oauth_error(const boost::json::value& body, const Secrets& secrets) {
  const std::string_view error = client::view_of(client::member(body, "error"));
  if (error.empty()) return {};
  const bool is_standard = std::ranges::contains(standard_errors, error);
  std::string text = " with the error " + (is_standard ? std::string(error) : secrets.quote(error));
  const std::string_view description = client::view_of(client::member(body, "error_description"));
  if (!description.empty()) text += ": " + secrets.quote(description);
  return text;
}

// Returns whether a refusal of the token endpoint concerns ipam's credentials, and not the code. A
// refusal without an error code has the status 401, which means the same (RFC 6749 §5.2).
bool refuses_client(const boost::json::value& body) {
  const std::string_view error = client::view_of(client::member(body, "error"));
  return error.empty() || error == "invalid_client" || error == "unauthorized_client";
}

}  // namespace

std::unexpected<Failure> provider_failed(std::string detail) {
  return std::unexpected(Failure{Failure::Kind::provider_failed, std::move(detail)});
}

std::unexpected<Failure> refused(std::string detail) {
  return std::unexpected(Failure{Failure::Kind::refused, std::move(detail)});
}

Outcome<boost::json::object> read_object(const http::Response& response, const Url& url,
                                         Resource resource, const Secrets& secrets) {
  const int status = response.status;
  if (status >= 300 && status < 400)
    return provider_failed(fmt::format("{} returned a redirect ({}), and ipam follows no redirects",
                                       url.text, status));
  boost::json::value body = client::parse_or_null(base::without_byte_order_mark(response.body));
  const std::string error = describe_oauth_error(body, secrets);
  if (status != 200 || !error.empty()) {
    std::string detail = fmt::format("{} returned status {}{}", url.text, status, error);
    // UserInfo names its cause in this header (RFC 6750 §3).
    if (const std::string* const challenge = response.header("WWW-Authenticate");
        challenge != nullptr && error.empty())
      detail += " with WWW-Authenticate: " + secrets.quote(*challenge);
    const bool is_refusal = status < 500 && status != 429 && (!error.empty() || status == 401);
    if (resource == Resource::document || !is_refusal) return provider_failed(std::move(detail));
    if (resource != Resource::tokens || !refuses_client(body)) return refused(std::move(detail));
    return std::unexpected(Failure{
        .kind = Failure::Kind::refused,
        .detail = detail + ". An admin must check --oidc-client-id, and whether the secret in "
                           "--oidc-secret-file is wrong or has expired",
        .is_about_client_secret = true});
  }
  if (!body.is_object())
    return provider_failed(
        fmt::format("the response of {} is not a JSON object; its Content-Type is {}", url.text,
                    secrets.quote(response.content_type)));
  return std::move(body.get_object());
}

bool lists(const boost::json::value& list, std::string_view item) {
  return std::ranges::any_of(client::elements_of(list), [item](const boost::json::value& element) {
    return element.is_string() && client::view_of(element) == item;
  });
}

}  // namespace oidc
