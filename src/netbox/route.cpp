#include "netbox/route.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>

#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "ipam/model/label.hpp"
#include "netbox/addresses/aggregates.hpp"
#include "netbox/addresses/custom_fields.hpp"
#include "netbox/addresses/ranges.hpp"
#include "netbox/catalog/catalog_handlers.hpp"
#include "netbox/core/filter.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/objects.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/range_fields.hpp"

namespace netbox {
namespace {

using http::Method;

constexpr std::string_view root = "/api";
// The release whose API this is. Terraform's provider warns of one that it does not know.
constexpr const char* api_version = "4.6";
constexpr const char* netbox_version = "4.6.5";

api::Body get_root(const api::Call& call) {
  json::object links;
  for (const char* path : {"status", "ipam/prefixes", "ipam/ip-addresses", "ipam/ip-ranges",
                           "ipam/aggregates", "ipam/vrfs", "ipam/vlans", "ipam/vlan-groups",
                           "ipam/roles", "dcim/sites", "tenancy/tenants", "extras/tags",
                           "extras/custom-fields"})
    links[path] = fmt::format("{}/api/{}/", api::base_url(call.request), path);
  return api::Answer{answer(200, links)};
}

api::Body get_status(const api::Call&) {
  return api::Answer{
      answer(200, {{"netbox-version", netbox_version}, {"ipam-version", IPAM_VERSION}})};
}

// OPTIONS: Ansible looks a status or a role up there before it sends one.
json::object described(Choices choices) {
  json::array all;
  for (const Choice& choice : choices)
    all.push_back(json::object{{"value", choice.value}, {"display_name", choice.label}});
  return {{"type", "choice"}, {"choices", all}};
}

api::Body describe(const json::object& fields) {
  return api::Answer{answer(200, json::object{{"actions", json::object{{"POST", fields}}}})};
}

api::Body describe_prefixes(const api::Call&) {
  return describe({{"status", described(prefix_statuses)}});
}

api::Body describe_addresses(const api::Call&) {
  return describe({{"status", described(address_statuses)}, {"role", described(address_roles)}});
}

api::Body describe_ranges(const api::Call&) {
  return describe({{"status", described(range_statuses)}});
}

constexpr api::Access vrf_editors{ipam::Role::editor, false};
constexpr api::Access viewers{ipam::Role::viewer, true};
constexpr api::Access editors{ipam::Role::editor, true};
constexpr api::Access catalog_editors{ipam::Role::editor, false};

constexpr api::Route object_route(std::string_view pattern, api::Handler* handler) {
  return {Method::get, pattern, handler, viewers, true, {"brief", "fields", "omit"}};
}

constexpr api::Route list_route(std::string_view pattern, api::Handler* handler,
                                const decltype(api::Route::filters)& filters) {
  api::Route list{Method::get, pattern, handler, viewers, true, {}, filters};
  std::size_t count = 0;
  for (const char* name : {"limit", "offset", "start", "brief", "fields", "omit"})
    list.parameters[count++] = name;
  for (const std::string_view& name : filters) list.parameters[count++] = name;
  return list;
}

// A route with this as its only repeatable parameter also takes filters on custom fields and
// lookups such as name__ic, whose names cannot be listed. Its handler must check them.
constexpr std::string_view any_custom_filter = "cf_NAME";

constexpr api::Route filtered_route(std::string_view pattern, api::Handler* handler,
                                    std::initializer_list<std::string_view> filters) {
  api::Route list = list_route(pattern, handler, {});
  list.filters.front() = any_custom_filter;
  std::size_t count = 0;
  while (!list.parameters.at(count).empty()) ++count;
  for (const std::string_view name : filters) list.parameters.at(count++) = name;
  return list;
}

constexpr api::Route routes[] = {
    {Method::get, "", get_root, {std::nullopt, true}},
    {Method::get, "/status", get_status, viewers},
    filtered_route("/ipam/prefixes", list_prefixes,
                   {"prefix", "within", "within_include", "contains", "family", "mask_length",
                    "vrf_id", "status", "tag", "description", "q", "id", "site", "site_id",
                    "tenant", "tenant_id", "role", "role_id", "vlan_id", "vlan_vid", "vlan_group",
                    "vlan_group_id", "scope_type", "scope_id", "is_pool", "mark_utilized"}),
    {Method::options, "/ipam/prefixes", describe_prefixes, viewers},
    {Method::post, "/ipam/prefixes", create_prefixes, editors},
    {Method::patch, "/ipam/prefixes", update_prefixes, editors},
    {Method::delete_, "/ipam/prefixes", delete_prefixes, editors},
    object_route("/ipam/prefixes/{id}", get_prefix),
    {Method::put, "/ipam/prefixes/{id}", update_prefixes, editors},
    {Method::patch, "/ipam/prefixes/{id}", update_prefixes, editors},
    {Method::delete_, "/ipam/prefixes/{id}", delete_prefixes, editors},
    {Method::get, "/ipam/prefixes/{id}/available-ips", list_available_ips, viewers, true,
     {"limit"}},
    {Method::post, "/ipam/prefixes/{id}/available-ips", take_available_ips, editors},
    {Method::get, "/ipam/prefixes/{id}/available-prefixes", list_available_prefixes, viewers, true,
     {"limit"}},
    {Method::post, "/ipam/prefixes/{id}/available-prefixes", take_available_prefixes, editors},
    filtered_route("/ipam/ip-addresses", list_addresses,
                   {"address", "parent", "family", "mask_length", "vrf_id", "dns_name", "status",
                    "role", "tag", "description", "q", "id", "tenant", "tenant_id"}),
    {Method::options, "/ipam/ip-addresses", describe_addresses, viewers},
    {Method::post, "/ipam/ip-addresses", create_addresses, editors},
    {Method::patch, "/ipam/ip-addresses", update_addresses, editors},
    {Method::delete_, "/ipam/ip-addresses", delete_addresses, editors},
    object_route("/ipam/ip-addresses/{id}", get_address),
    {Method::put, "/ipam/ip-addresses/{id}", update_addresses, editors},
    {Method::patch, "/ipam/ip-addresses/{id}", update_addresses, editors},
    {Method::delete_, "/ipam/ip-addresses/{id}", delete_addresses, editors},
    filtered_route("/ipam/ip-ranges", list_ranges,
                   {"start_address", "end_address", "contains", "parent", "family", "vrf_id",
                    "status", "tag", "description", "q", "id", "tenant", "tenant_id", "role",
                    "role_id", "mark_populated", "mark_utilized"}),
    {Method::options, "/ipam/ip-ranges", describe_ranges, viewers},
    {Method::post, "/ipam/ip-ranges", create_ranges, editors},
    {Method::patch, "/ipam/ip-ranges", update_ranges, editors},
    {Method::delete_, "/ipam/ip-ranges", delete_ranges, editors},
    object_route("/ipam/ip-ranges/{id}", get_range),
    {Method::put, "/ipam/ip-ranges/{id}", update_ranges, editors},
    {Method::patch, "/ipam/ip-ranges/{id}", update_ranges, editors},
    {Method::delete_, "/ipam/ip-ranges/{id}", delete_ranges, editors},
    {Method::get, "/ipam/ip-ranges/{id}/available-ips", list_range_ips, viewers, true, {"limit"}},
    {Method::post, "/ipam/ip-ranges/{id}/available-ips", take_range_ips, editors},
    filtered_route("/ipam/aggregates", list_aggregates,
                   {"prefix", "family", "tag", "description", "q", "id", "tenant", "tenant_id"}),
    object_route("/ipam/aggregates/{id}", get_aggregate),
    list_route("/extras/custom-fields", list_custom_fields, {"name"}),
    object_route("/extras/custom-fields/{id}", get_custom_field),
    filtered_route("/ipam/vrfs", list_vrfs, {"name", "description", "q", "id"}),
    {Method::post, "/ipam/vrfs", create_vrfs, vrf_editors},
    {Method::patch, "/ipam/vrfs", update_vrfs, vrf_editors},
    {Method::delete_, "/ipam/vrfs", delete_vrfs, vrf_editors},
    {Method::put, "/ipam/vrfs/{id}", update_vrfs, vrf_editors},
    {Method::patch, "/ipam/vrfs/{id}", update_vrfs, vrf_editors},
    {Method::delete_, "/ipam/vrfs/{id}", delete_vrfs, vrf_editors},
    object_route("/ipam/vrfs/{id}", get_vrf),
    filtered_route("/dcim/sites", list_catalog,
                   {"id", "name", "description", "q", "slug", "tag", "status", "facility", "tenant",
                    "tenant_id"}),
    {Method::options, "/dcim/sites", describe_catalog, viewers},
    {Method::post, "/dcim/sites", write_catalog, catalog_editors},
    {Method::put, "/dcim/sites", write_catalog, catalog_editors},
    {Method::patch, "/dcim/sites", write_catalog, catalog_editors},
    {Method::delete_, "/dcim/sites", write_catalog, catalog_editors},
    object_route("/dcim/sites/{id}", get_from_catalog),
    {Method::put, "/dcim/sites/{id}", write_catalog, catalog_editors},
    {Method::patch, "/dcim/sites/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/dcim/sites/{id}", write_catalog, catalog_editors},
    filtered_route("/tenancy/tenants", list_catalog,
                   {"id", "name", "description", "q", "slug", "tag"}),
    {Method::options, "/tenancy/tenants", describe_catalog, viewers},
    {Method::post, "/tenancy/tenants", write_catalog, catalog_editors},
    {Method::put, "/tenancy/tenants", write_catalog, catalog_editors},
    {Method::patch, "/tenancy/tenants", write_catalog, catalog_editors},
    {Method::delete_, "/tenancy/tenants", write_catalog, catalog_editors},
    object_route("/tenancy/tenants/{id}", get_from_catalog),
    {Method::put, "/tenancy/tenants/{id}", write_catalog, catalog_editors},
    {Method::patch, "/tenancy/tenants/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/tenancy/tenants/{id}", write_catalog, catalog_editors},
    filtered_route("/ipam/roles", list_catalog,
                   {"id", "name", "description", "q", "slug", "tag", "weight"}),
    {Method::options, "/ipam/roles", describe_catalog, viewers},
    {Method::post, "/ipam/roles", write_catalog, catalog_editors},
    {Method::put, "/ipam/roles", write_catalog, catalog_editors},
    {Method::patch, "/ipam/roles", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/roles", write_catalog, catalog_editors},
    object_route("/ipam/roles/{id}", get_from_catalog),
    {Method::put, "/ipam/roles/{id}", write_catalog, catalog_editors},
    {Method::patch, "/ipam/roles/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/roles/{id}", write_catalog, catalog_editors},
    filtered_route("/ipam/vlan-groups", list_catalog,
                   {"id", "name", "description", "q", "slug", "tag", "site", "site_id", "scope",
                    "scope_type", "scope_id", "tenant", "tenant_id", "contains_vid"}),
    {Method::options, "/ipam/vlan-groups", describe_catalog, viewers},
    {Method::post, "/ipam/vlan-groups", write_catalog, catalog_editors},
    {Method::put, "/ipam/vlan-groups", write_catalog, catalog_editors},
    {Method::patch, "/ipam/vlan-groups", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/vlan-groups", write_catalog, catalog_editors},
    object_route("/ipam/vlan-groups/{id}", get_from_catalog),
    {Method::put, "/ipam/vlan-groups/{id}", write_catalog, catalog_editors},
    {Method::patch, "/ipam/vlan-groups/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/vlan-groups/{id}", write_catalog, catalog_editors},
    {Method::get, "/ipam/vlan-groups/{id}/available-vlans", list_available_vlans, viewers, true,
     {"limit"}},
    {Method::post, "/ipam/vlan-groups/{id}/available-vlans", take_available_vlans, catalog_editors},
    filtered_route("/ipam/vlans", list_catalog,
                   {"id", "name", "description", "q", "vid", "tag", "status", "site", "site_id",
                    "group", "group_id", "tenant", "tenant_id", "role", "role_id"}),
    {Method::options, "/ipam/vlans", describe_catalog, viewers},
    {Method::post, "/ipam/vlans", write_catalog, catalog_editors},
    {Method::put, "/ipam/vlans", write_catalog, catalog_editors},
    {Method::patch, "/ipam/vlans", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/vlans", write_catalog, catalog_editors},
    object_route("/ipam/vlans/{id}", get_from_catalog),
    {Method::put, "/ipam/vlans/{id}", write_catalog, catalog_editors},
    {Method::patch, "/ipam/vlans/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/ipam/vlans/{id}", write_catalog, catalog_editors},
    filtered_route("/extras/tags", list_catalog,
                   {"id", "name", "description", "q", "slug", "color"}),
    {Method::options, "/extras/tags", describe_catalog, viewers},
    {Method::post, "/extras/tags", write_catalog, catalog_editors},
    {Method::put, "/extras/tags", write_catalog, catalog_editors},
    {Method::patch, "/extras/tags", write_catalog, catalog_editors},
    {Method::delete_, "/extras/tags", write_catalog, catalog_editors},
    object_route("/extras/tags/{id}", get_from_catalog),
    {Method::put, "/extras/tags/{id}", write_catalog, catalog_editors},
    {Method::patch, "/extras/tags/{id}", write_catalog, catalog_editors},
    {Method::delete_, "/extras/tags/{id}", write_catalog, catalog_editors},
};

// Returns a copy of a filtered_route() that accepts the custom fields and lookups of this query.
api::Route with_filters_of(std::string_view query, const api::Route& listed,
                           std::vector<std::string>& names) {
  for (const auto& pair : http::parse_query(query).value_or(api::Query::Pairs())) {
    const std::string_view field = without_lookup(pair.first);
    const bool is_known = field.starts_with(custom_filter_prefix) ||
                          (!field.empty() && api::is_among(field, listed.parameters));
    if (is_known && !is_page_parameter(field) && names.size() < listed.filters.size() &&
        std::ranges::find(names, pair.first) == names.end())
      names.push_back(pair.first);
  }
  api::Route copy = listed;
  std::ranges::copy(names, copy.filters.begin());
  // A new name replaces the last one that the query does not use.
  auto slot = copy.parameters.rbegin();
  for (const std::string& name : names) {
    if (api::is_among(name, listed.parameters)) continue;
    while (std::ranges::find(names, *slot) != names.end()) ++slot;
    *slot = name;
  }
  return copy;
}

api::Action action_of_list(const api::Route& listed, const http::Request& request,
                           const api::Caller& caller, Bookmarks* bookmarks) {
  std::vector<std::string> names;
  api::Action action =
      api::action_of(with_filters_of(request.query, listed, names), request, caller, "");
  action.route = &listed;
  if (bookmarks != nullptr) use_bookmarks(action.body, *bookmarks);
  return action;
}

// What stands for {id}, "" where the pattern has none; nullopt where the path is another.
std::optional<std::string_view> match(std::string_view pattern, std::string_view path) {
  const std::size_t brace = pattern.find('{');
  if (brace == std::string_view::npos)
    return pattern == path ? std::optional(std::string_view()) : std::nullopt;
  if (!path.starts_with(pattern.substr(0, brace))) return std::nullopt;
  path.remove_prefix(brace);
  const std::string_view id = path.substr(0, path.find('/'));
  // A tag that is not stored yet has its slug in place of an id.
  const bool is_tag_slug = pattern.starts_with("/extras/tags/") && ipam::is_slug(id);
  if (!api::parse_whole_number(id) && !is_tag_slug) return std::nullopt;
  if (path.substr(id.size()) != pattern.substr(pattern.find('}') + 1)) return std::nullopt;
  return id;
}

// Tells the client how to change objects that are read-only in this API.
std::string_view advice_for(std::string_view path) {
  if (path.starts_with("/api/ipam/aggregates"))
    return ". To change an aggregate, use /api/ipam/prefixes/";
  if (path.starts_with("/api/extras/custom-fields"))
    return ". Custom fields need no definition: set them in custom_fields of an object";
  return "";
}

http::Response without_route(const http::Request& request, const std::string& allowed) {
  if (allowed.empty())
    return api::problem(api::Problem::not_found,
                        fmt::format("no such route: {}. GET /api/ lists the endpoints of the "
                                    "NetBox-compatible API, and GET /api/v1 lists the native ones",
                                    api::quoted(request.path)));
  http::Response response = api::no_content();
  if (request.method != Method::options)
    response = api::problem(api::Problem::method_not_allowed,
                            fmt::format("only {}OPTIONS are allowed here{}", allowed,
                                        advice_for(request.path)));
  response.headers.push_back({"Allow", allowed + "OPTIONS"});
  return response;
}

}  // namespace

std::span<const api::Route> route_table() { return routes; }

bool has_path(std::string_view path) {
  constexpr std::string_view versioned = "/api/v";
  if (path.starts_with(versioned) && api::parse_whole_number(path.substr(versioned.size(), 1)))
    return false;
  return path == root || path.starts_with("/api/");
}

bool is_open(const http::Request& request) {
  return request.path == root || request.path == std::string_view("/api/");
}

api::Action route(const http::Request& request, const api::Identity& identity,
                  Bookmarks* bookmarks) {
  const auto* const caller = std::get_if<api::Caller>(&identity);
  if (caller == nullptr) return api::route(request, identity);  // refuses, whatever the path
  std::string_view path = std::string_view(request.path).substr(root.size());
  if (path.ends_with('/')) path.remove_suffix(1);
  const Method method = request.method == Method::head ? Method::get : request.method;
  std::string allowed;
  for (const api::Route& one : routes) {
    const auto id = match(one.pattern, path);
    if (!id) continue;
    if (one.method == method && one.filters.front() == any_custom_filter)
      return action_of_list(one, request, *caller, bookmarks);
    if (one.method == method) return api::action_of(one, request, *caller, *id);
    if (one.method == Method::options) continue;
    allowed += http::to_string(one.method);
    allowed += one.method == Method::get ? ", HEAD, " : ", ";
  }
  return {0, api::Answer{without_route(request, allowed)}};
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
