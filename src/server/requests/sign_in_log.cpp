#include "server/requests/sign_in_log.hpp"

#include <fmt/format.h>

#include <utility>

#include "api/core/refusal.hpp"
#include "client/secrets.hpp"

namespace server {

void SignInLog::note_response(const http::Response& response, std::string_view source,
                              std::int64_t now_ms, const SignInCause& cause) {
  const std::string kind =
      cause.is_about_client_secret ? "secret" : std::to_string(response.status);
  if (const api::Refusal* const refusal = api::refusal_of(response)) {
    const std::string& detail = cause.hidden_detail.empty() ? refusal->detail : cause.hidden_detail;
    write(kind, fmt::format("a sign-in from {} failed: {}", source, detail), now_ms);
  } else if (const std::string* const warning = response.header("Warning")) {
    const std::string text = warning->substr(warning->find('"'));
    write(kind, fmt::format("a sign-in from {} succeeded with the warning {}", source, text),
          now_ms);
  }
}

void SignInLog::note_redirect(std::string_view query, std::string_view source,
                              std::int64_t now_ms) {
  const auto pairs = http::parse_query(query);
  if (!pairs) return;
  std::map<std::string, std::string> values(pairs->begin(), pairs->end());
  if (!values.contains("error")) return;
  client::Secrets secrets;
  secrets.add(values["code"]);
  std::string line = fmt::format(
      "a sign-in from {} failed: according to the browser, the provider returned the error {}",
      source, secrets.quote(values["error"]));
  if (const std::string& description = values["error_description"]; !description.empty())
    line += ": " + secrets.quote(description);
  write("redirect", std::move(line), now_ms);
}

void SignInLog::write(const std::string& kind, std::string line, std::int64_t now_ms) {
  std::uint64_t& omitted = omitted_[kind];
  if (!rate_.admit(kind, now_ms)) {
    ++omitted;
    return;
  }
  if (omitted > 0) line += fmt::format(" (similar lines omitted: {})", std::exchange(omitted, 0));
  logger_.warning(component_, "{}", line);
}

}  // namespace server
