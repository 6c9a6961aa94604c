#include "client/problem.hpp"

#include <utility>

#include "client/json.hpp"

namespace client {

namespace {

Problem parse_problem(int status, std::string_view text) {
  const boost::json::value document = parse_or_null(text);
  Problem problem{.status = status,
                  .reason = string_of(member(document, "reason")),
                  .title = string_of(member(document, "title")),
                  .field = string_of(member(document, "field")),
                  .summary = string_of(member(document, "summary")),
                  .cause = string_of(member(document, "cause")),
                  .holder = string_of(member(document, "holder")),
                  .last_expired_event = string_of(member(document, "last_expired_event")),
                  .can_force = member(document, "can_force") == boost::json::value(true)};
  for (const std::string_view key : {"error", "detail", "title"})
    if (problem.detail.empty()) problem.detail = view_of(member(document, key));
  problem.is_about_item = !member(document, "operation").is_null() ||
                          !member(document, "position").is_null();
  return problem;
}

}  // namespace

Problem read_problem(const http::Response& response) {
  return parse_problem(response.status, response.body);
}

std::string reason_of_error_event(std::string_view data) {
  Problem problem = parse_problem(0, data);
  return problem.detail.empty() ? "the server ended the watch" : std::move(problem.detail);
}

}  // namespace client
