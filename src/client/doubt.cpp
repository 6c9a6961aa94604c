#include "client/doubt.hpp"

#include "client/json.hpp"
#include "client/resend.hpp"

namespace client {

namespace {

bool is_dry_run_request(const http::Request& request) {
  return ('&' + request.query + '&').contains("&dry_run=true&") ||
         member(parse_or_null(request.body), "dry_run") == boost::json::value(true);
}

// The detail of a refusal says that nothing was changed, which is true only of that one attempt.
std::string cause_without_effect(const Problem& problem) {
  if (problem.status == 500) return problem.detail;
  return problem.title.empty() ? std::string(http::reason_phrase(problem.status)) : problem.title;
}

}  // namespace

std::optional<std::string> describe_doubt(
    const http::Request& request, const std::expected<http::Response, ConnectionError>& result) {
  const bool is_open = result ? result->status == 500 || is_in_doubt(*result)
                              : result.error().kind == ConnectionError::Kind::no_answer;
  if (!is_open || is_read_only(request) || is_dry_run_request(request)) return std::nullopt;
  ConnectionError error = result ? ConnectionError() : result.error();
  if (result) error.failures.push_back({"the server", "", read_problem(*result)});
  return "the change may or may not have been made: " + describe(error, cause_without_effect);
}

}  // namespace client
