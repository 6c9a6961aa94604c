#include "netbox/route.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "base/text.hpp"
#include "netbox/core/changelog_message.hpp"
#include "netbox/core/counted_walk.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/objects.hpp"
#include "netbox/route_table.hpp"

namespace netbox {
namespace {

constexpr std::string_view root = "/api";

// Returns advice for the error message if the path is read-only in this API. The advice says how to
// make the change in another way. Other paths get an empty string.
std::string_view advice_for(std::string_view path) {
  if (path.starts_with("/api/ipam/aggregates"))
    return ". To change an aggregate, use /api/ipam/prefixes/";
  if (path.starts_with("/api/extras/custom-fields"))
    return ". Custom fields need no definition: set them in custom_fields of an object. To give "
           "one a type, use /api/v1/custom-fields";
  return "";
}

http::Response without_route(const http::Request& request, const std::string& allowed) {
  if (allowed.empty())
    return api::problem(api::Problem::not_found,
                        fmt::format("no such route: {}. GET /api/ lists the endpoints of the "
                                    "NetBox-compatible API, and GET /api/v1 lists the native ones",
                                    api::quoted(request.path)));
  http::Response response = api::no_content();
  if (request.method != http::Method::options)
    response =
        api::problem(api::Problem::method_not_allowed,
                     fmt::format("only {} are allowed here{}", allowed, advice_for(request.path)));
  response.headers.push_back({"Allow", allowed});
  return response;
}

bool asks_for_other_format(const http::Request& request) {
  const auto pairs = http::parse_query(request.query);
  return pairs && std::ranges::any_of(*pairs, [](const auto& pair) {
           return pair.first == "format" && pair.second != "json";
         });
}

}  // namespace

std::span<const api::Route> route_table() { return netbox_routes().routes(); }

bool has_path(std::string_view path) {
  constexpr std::string_view versioned = "/api/v";
  if (path.starts_with(versioned) && path != versioned && base::is_digit(path[versioned.size()]))
    return false;
  return path == root || path.starts_with("/api/");
}

bool is_open(const http::Request& request) {
  return request.path == root || request.path == std::string_view("/api/");
}

api::Action route(const http::Request& request, const api::Identity& identity,
                  Bookmarks* bookmarks, bool is_strict) {
  const auto* const caller = std::get_if<api::Caller>(&identity);
  // If authentication has failed, the native router returns the error, whatever the path is.
  if (caller == nullptr) return api::route(request, identity);
  std::string_view path = std::string_view(request.path).substr(root.size());
  if (path.ends_with('/')) path.remove_suffix(1);
  const api::RouteMatch found = netbox_routes().find(request.method, path);
  if (found.route == nullptr)
    return {0, api::Answer{without_route(request, netbox_routes().allowed_methods(path))}};
  if (asks_for_other_format(request))
    return {0, api::Answer{api::invalid_parameter("format must be json")}, found.route};
  api::Action action = api::action_of(*found.route, request, *caller, found.id, {}, {}, is_strict);
  use_changelog_message(request, action.body);
  if (auto* const run = std::get_if<api::Run>(&action.body))
    if (auto* const list = run->start.target<CountedWalk::Start>()) list->cache = bookmarks;
  return action;
}

http::Response translated(http::Response response) {
  response.headers.push_back({"API-Version", api_version});
  const api::Refusal* const refusal = api::refusal_of(response);
  if (refusal == nullptr) return response;
  http::Response plain = answer(response.status == 401 ? 403 : response.status,
                                json::object{{"detail", refusal->detail}});
  plain.headers = std::move(response.headers);
  return plain;
}

}  // namespace netbox
