// Finds the route of a request in the native API, and returns an error response if there is no such
// route.
#include <fmt/format.h>

#include <optional>
#include <string>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/router/table.hpp"

namespace api {
namespace {

// Returns the part of the path after /api/v1, or nullopt if the path is outside the API.
std::optional<std::string_view> below_prefix(std::string_view path) {
  if (path == "/") return "";
  if (path.ends_with('/')) path.remove_suffix(1);
  if (path == "/metrics") return path;  // Prometheus scrapes this path by default.
  if (!path.starts_with(api_prefix)) return std::nullopt;
  return path.substr(api_prefix.size());
}

http::Response no_such_route(std::string_view path) {
  std::string hint = "GET /api/v1 lists the routes";
  if (!below_prefix(path) && !native_routes().allowed_methods(path).empty())
    hint = fmt::format("did you mean {}?", quoted(fmt::format("{}{}", api_prefix, path)));
  return problem(Problem::not_found, fmt::format("no such route: {}; {}", quoted(path), hint));
}

http::Response refuse_method(http::Method method, std::string_view path, std::string_view allowed) {
  std::string detail =
      fmt::format("{} is not allowed here; allowed: {}", http::to_string(method), allowed);
  if (method == http::Method::delete_ &&
      (path.starts_with("/allocations/") || path.starts_with("/addresses/")))
    detail += ". To release an address, use POST /api/v1/allocations/{id}/release";
  return problem(Problem::method_not_allowed, detail);
}

http::Response response_without_route(const http::Request& request) {
  const auto path = below_prefix(request.path);
  const std::string allowed = path ? native_routes().allowed_methods(*path) : "";
  if (allowed.empty()) return no_such_route(request.path);
  http::Response response;
  if (request.method == http::Method::options)
    response = no_content();
  else if (request.method == http::Method::other)
    response = problem(
        Problem::not_implemented,
        fmt::format("this server does not support the HTTP method; it allows {} here", allowed));
  else
    response = refuse_method(request.method, path.value_or(""), allowed);
  response.headers.push_back({"Allow", allowed});
  return response;
}

// OPTIONS * describes the whole server (RFC 9110 §9.3.7).
http::Response server_options() {
  http::Response response = no_content();
  response.headers.push_back({"Allow", "GET, HEAD, POST, PATCH, DELETE, OPTIONS"});
  return response;
}

}  // namespace

RouteMatch match_native_route(http::Method method, std::string_view path) {
  const auto relative = below_prefix(path);
  return relative ? native_routes().find(method, *relative) : RouteMatch();
}

const Route* find_route(http::Method method, std::string_view path) {
  return match_native_route(method, path).route;
}

const Route* find_route(const http::Request& request) {
  return find_route(request.method, request.path);
}

Action route(const http::Request& request, const Identity& identity,
             std::optional<ipam::TimeMs> now) {
  return route_matched(match_native_route(request.method, request.path), request, identity, now);
}

Action route_matched(const RouteMatch& found, const http::Request& request,
                     const Identity& identity, std::optional<ipam::TimeMs> now) {
  // Report a failed authentication first, even if the route does not exist.
  if (const auto* const denial = std::get_if<Denial>(&identity))
    return {0, Answer{denied(*denial)}, found.route};
  if (const auto* const forbidden = std::get_if<Forbidden>(&identity))
    return {
        0,
        Answer{problem(
            {.problem = Problem::forbidden, .detail = forbidden->why, .cause = forbidden->cause})},
        found.route};
  if (found.route == nullptr)
    return {0, Answer{request.path == "*" ? server_options() : response_without_route(request)}};
  return action_of(*found.route, request, std::get<Caller>(identity), found.id, found.inner_id,
                   now);
}

}  // namespace api
