#include "client/resend.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace client {

bool is_read_only(const http::Request& request) {
  return request.method == http::Method::get || request.method == http::Method::head ||
         (request.method == http::Method::post && request.path == "/api/v1/cluster/backup");
}

bool honors_idempotency_key(const http::Request& request) {
  constexpr std::string_view prefix = "/api/v1/";
  constexpr std::array<std::string_view, 9> collections{
      "allocations", "bulk",         "import", "labels", "networks",
      "revisions",   "transactions", "vlans",  "vrfs"};
  std::string_view path = request.path;
  if (is_read_only(request) || !path.starts_with(prefix)) return false;
  path.remove_prefix(prefix.size());
  const std::string_view collection = path.substr(0, path.find('/'));
  if (collection == "tokens" || collection == "observations")
    return request.method == http::Method::delete_;
  return std::ranges::count(collections, collection) > 0;
}

bool is_safe_to_resend(const http::Request& request) {
  // A repeated report of observed hosts changes nothing.
  const bool is_report =
      request.method == http::Method::post && request.path == "/api/v1/observations";
  return is_read_only(request) || is_report ||
         (honors_idempotency_key(request) && request.header("Idempotency-Key") != nullptr);
}

bool is_in_doubt(const http::Response& response) {
  return response.status == 502 || response.status == 504;
}

bool is_about_sender(const http::Response& response) {
  return response.status == 401 || response.status == 403 || response.status == 429;
}

bool is_held_up(const http::Response& response) {
  const std::string* const seconds = response.header("Retry-After");
  return response.status == 429 && seconds != nullptr && *seconds == "1";
}

bool is_unconfirmed_read(const http::Response& response) {
  return response.status == 503 && response.body.find("consistency=stale") != std::string::npos;
}

}  // namespace client
