#include "api/auth/cross_origin.hpp"

#include "api/core/render.hpp"
#include "base/ascii.hpp"

namespace api {

bool is_of_named_origin(Origins origins, const http::Request& request) {
  if (const std::string* const origin = request.header("Origin"))
    for (const std::string& named : origins)
      if (base::equal_ignoring_case(named, *origin)) return true;
  return false;
}

std::optional<http::Response> answer_preflight(Origins origins, const http::Request& request) {
  if (request.method != http::Method::options || !request.header("Origin") ||
      !request.header("Access-Control-Request-Method"))
    return std::nullopt;
  http::Response response = no_content();
  if (is_of_named_origin(origins, request))
    response.headers = {
        {"Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"},
        // The allowed headers are listed individually, because a web page must not be able to send
        // the headers in which a proxy names the signed-in user.
        {"Access-Control-Allow-Headers",
         "Authorization, Cache-Control, Content-Type, Idempotency-Key, If-Match, If-None-Match, "
         "Last-Event-ID, X-Ipam-Message, X-Ipam-Min-Revision, X-Requested-With"},
        {"Access-Control-Max-Age", "600"}};
  return response;
}

void allow_origin(Origins origins, const http::Request& request, http::Response& response) {
  if (origins.empty()) return;
  response.headers.push_back({"Vary", "Origin"});
  if (!is_of_named_origin(origins, request)) return;
  response.headers.push_back({"Access-Control-Allow-Origin", *request.header("Origin")});
  response.headers.push_back({"Access-Control-Expose-Headers", "*"});
}

}  // namespace api
