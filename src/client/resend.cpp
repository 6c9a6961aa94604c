#include "client/resend.hpp"

#include <string>

#include "api/core/route_table.hpp"
#include "client/problem.hpp"

namespace client {

namespace {

bool route_has(const http::Request& request, api::Trait trait) {
  const api::Route* const route = api::find_route(request.method, request.path);
  return route != nullptr && route->has(trait);
}

}  // namespace

bool is_read_only(const http::Request& request) {
  return request.method == http::Method::get || request.method == http::Method::head ||
         route_has(request, api::Trait::reads_data);
}

bool honors_idempotency_key(const http::Request& request) {
  return route_has(request, api::Trait::keyed);
}

bool is_safe_to_resend(const http::Request& request) {
  return is_read_only(request) || route_has(request, api::Trait::repeatable) ||
         (honors_idempotency_key(request) && request.header("Idempotency-Key") != nullptr);
}

bool is_in_doubt(const http::Response& response) {
  return response.status == 502 || response.status == 504;
}

bool is_temporary(const http::Response& response) {
  return response.status == 503 || is_in_doubt(response);
}

bool is_about_sender(const http::Response& response) {
  return response.status == 401 || response.status == 403 || response.status == 429;
}

bool is_held_up(const http::Response& response) {
  const std::string* const seconds = response.header("Retry-After");
  return response.status == 429 && seconds != nullptr && *seconds == "1";
}

bool is_unconfirmed_read(const http::Response& response) {
  return response.status == 503 && read_problem(response).cause == "NO_LEADER";
}

}  // namespace client
