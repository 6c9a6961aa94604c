#include "netbox/route_table.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "api/core/forwarded.hpp"
#include "api/core/render.hpp"
#include "ipam/model/catalog/label.hpp"
#include "netbox/addresses/address_filters.hpp"
#include "netbox/addresses/aggregates.hpp"
#include "netbox/addresses/custom_fields.hpp"
#include "netbox/addresses/ranges.hpp"
#include "netbox/catalog/catalog_filters.hpp"
#include "netbox/catalog/catalog_handlers.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/objects.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/range_fields.hpp"

namespace netbox {
namespace {

using http::Method;
using ParameterNames = std::vector<std::string_view>;

api::Body get_root(const api::Call& call) {
  json::object links;
  for (const char* path :
       {"status", "ipam/prefixes", "ipam/ip-addresses", "ipam/ip-ranges", "ipam/aggregates",
        "ipam/vrfs", "ipam/vlans", "ipam/vlan-groups", "ipam/roles", "dcim/sites",
        "tenancy/tenants", "extras/tags", "extras/custom-fields"})
    links[path] = fmt::format("{}/api/{}/", api::base_url(call.request), path);
  return api::Answer{answer(200, links)};
}

api::Body get_status(const api::Call&) {
  return api::Answer{
      answer(200, {{"netbox-version", netbox_version}, {"ipam-version", IPAM_VERSION}})};
}

// Describes the valid choices of a field for an OPTIONS response. Ansible sends OPTIONS to look up
// a status or a role before using it.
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

api::Route read_route(std::string pattern, api::Handler* handler, ParameterNames parameters) {
  return {Method::get,      std::move(pattern),     handler,
          api::for_viewers, api::Trait::reads_data, std::move(parameters)};
}

api::Route object_route(std::string pattern, api::Handler* handler) {
  return read_route(std::move(pattern), handler, {"brief", "fields", "omit"});
}

api::Route available_route(std::string pattern, api::Handler* handler) {
  return read_route(std::move(pattern), handler, {"limit"});
}

api::Route list_route(std::string pattern, api::Handler* handler, const ParameterNames& filters) {
  api::Route list = read_route(std::move(pattern), handler,
                               {"limit", "offset", "start", "brief", "fields", "omit"});
  list.parameters.append_range(filters);
  list.filters = filters;
  return list;
}

// Recognizes filters on custom fields such as cf_rack, and lookups such as name__ic.
bool is_lookup_or_custom_filter(const api::Route& list, std::string_view name) {
  const std::string_view field = without_lookup(name);
  return field.starts_with(custom_filter_prefix) || api::is_among(field, list.filters);
}

api::Route filtered_route(std::string pattern, api::Handler* handler, FilterTable table) {
  ParameterNames filters;
  for (const FilterRow& row : table) filters.push_back(row.name);
  api::Route list = list_route(std::move(pattern), handler, filters);
  list.is_other_filter = is_lookup_or_custom_filter;
  return list;
}

// Returns a route for a write, whose body is one object or an array. The route has no dry run,
// because NetBox has none.
api::Route write_route(Method method, std::string pattern, api::Handler* handler,
                       api::Access access = api::for_editors) {
  return {method, std::move(pattern), handler, access, api::Trait::keyed | api::Trait::own_body};
}

// Adds the routes for sites, tenants, roles, VLAN groups, VLANs and tags. These models have the
// same routes, and differ only in their filters.
void add_catalog_routes(api::Routes& routes) {
  constexpr api::Access editors = api::for_editors_of_all_vrfs;
  for (const CatalogModel& model : catalog_models()) {
    const std::string list = "/" + std::string(model.path);
    routes.push_back(filtered_route(list, list_catalog, filters_of(model)));
    routes.push_back({Method::options, list, describe_catalog, api::for_viewers});
    for (const Method method : {Method::post, Method::put, Method::patch, Method::delete_})
      routes.push_back(write_route(method, list, write_catalog, editors));
    const std::string object = list + "/{id}";
    routes.push_back(object_route(object, get_from_catalog));
    for (const Method method : {Method::put, Method::patch, Method::delete_})
      routes.push_back(write_route(method, object, write_catalog, editors));
    if (list != "/ipam/vlan-groups") continue;
    const std::string available = object + "/available-vlans";
    routes.push_back(available_route(available, list_available_vlans));
    // VRF-limited tokens are refused, because the free VIDs would reveal which VIDs other VRFs use.
    routes.back().access = api::for_viewers_of_all_vrfs;
    routes.push_back(write_route(Method::post, available, take_available_vlans, editors));
  }
}

api::Routes all_netbox_routes() {
  api::Routes routes = {
      {Method::get, "", get_root, api::for_everybody},
      {Method::get, "/status", get_status, api::for_viewers},
      filtered_route("/ipam/prefixes", list_prefixes, filters_of(Listed::prefixes)),
      {Method::options, "/ipam/prefixes", describe_prefixes, api::for_viewers},
      write_route(Method::post, "/ipam/prefixes", create_prefixes),
      write_route(Method::patch, "/ipam/prefixes", update_prefixes),
      write_route(Method::delete_, "/ipam/prefixes", delete_prefixes),
      object_route("/ipam/prefixes/{id}", get_prefix),
      write_route(Method::put, "/ipam/prefixes/{id}", update_prefixes),
      write_route(Method::patch, "/ipam/prefixes/{id}", update_prefixes),
      write_route(Method::delete_, "/ipam/prefixes/{id}", delete_prefixes),
      available_route("/ipam/prefixes/{id}/available-ips", list_available_ips),
      write_route(Method::post, "/ipam/prefixes/{id}/available-ips", take_available_ips,
                  api::for_allocators),
      available_route("/ipam/prefixes/{id}/available-prefixes", list_available_prefixes),
      write_route(Method::post, "/ipam/prefixes/{id}/available-prefixes", take_available_prefixes),
      filtered_route("/ipam/ip-addresses", list_addresses, filters_of(Listed::addresses)),
      {Method::options, "/ipam/ip-addresses", describe_addresses, api::for_viewers},
      write_route(Method::post, "/ipam/ip-addresses", create_addresses, api::for_allocators),
      write_route(Method::patch, "/ipam/ip-addresses", update_addresses, api::for_allocators),
      write_route(Method::delete_, "/ipam/ip-addresses", delete_addresses, api::for_allocators),
      object_route("/ipam/ip-addresses/{id}", get_address),
      write_route(Method::put, "/ipam/ip-addresses/{id}", update_addresses, api::for_allocators),
      write_route(Method::patch, "/ipam/ip-addresses/{id}", update_addresses, api::for_allocators),
      write_route(Method::delete_, "/ipam/ip-addresses/{id}", delete_addresses,
                  api::for_allocators),
      filtered_route("/ipam/ip-ranges", list_ranges, filters_of(Listed::ranges)),
      {Method::options, "/ipam/ip-ranges", describe_ranges, api::for_viewers},
      write_route(Method::post, "/ipam/ip-ranges", create_ranges),
      write_route(Method::patch, "/ipam/ip-ranges", update_ranges),
      write_route(Method::delete_, "/ipam/ip-ranges", delete_ranges),
      object_route("/ipam/ip-ranges/{id}", get_range),
      write_route(Method::put, "/ipam/ip-ranges/{id}", update_ranges),
      write_route(Method::patch, "/ipam/ip-ranges/{id}", update_ranges),
      write_route(Method::delete_, "/ipam/ip-ranges/{id}", delete_ranges),
      available_route("/ipam/ip-ranges/{id}/available-ips", list_range_ips),
      write_route(Method::post, "/ipam/ip-ranges/{id}/available-ips", take_range_ips),
      filtered_route("/ipam/aggregates", list_aggregates, filters_of(Listed::aggregates)),
      object_route("/ipam/aggregates/{id}", get_aggregate),
      list_route("/extras/custom-fields", list_custom_fields, {"name", "object_type"}),
      object_route("/extras/custom-fields/{id}", get_custom_field),
      filtered_route("/ipam/vrfs", list_vrfs, filters_of(Listed::vrfs)),
      write_route(Method::post, "/ipam/vrfs", create_vrfs, api::for_editors_of_all_vrfs),
      write_route(Method::patch, "/ipam/vrfs", update_vrfs, api::for_editors_of_all_vrfs),
      write_route(Method::delete_, "/ipam/vrfs", delete_vrfs, api::for_editors_of_all_vrfs),
      write_route(Method::put, "/ipam/vrfs/{id}", update_vrfs, api::for_editors_of_all_vrfs),
      write_route(Method::patch, "/ipam/vrfs/{id}", update_vrfs, api::for_editors_of_all_vrfs),
      write_route(Method::delete_, "/ipam/vrfs/{id}", delete_vrfs, api::for_editors_of_all_vrfs),
      object_route("/ipam/vrfs/{id}", get_vrf),
  };
  add_catalog_routes(routes);
  // Neither changes a response. NetBox can exclude only the `config_context` of a device.
  for (api::Route& one : routes) one.parameters.insert(one.parameters.end(), {"format", "exclude"});
  return routes;
}

// Returns whether the path segment can be an object's id. For tags a slug is accepted too, because
// a tag that is not stored yet uses its slug in place of an id.
bool is_netbox_id(const api::Route& route, std::string_view segment) {
  return api::parse_whole_number(segment) ||
         (route.pattern.starts_with("/extras/tags/") && ipam::is_slug(segment));
}

}  // namespace

const api::RouteMatcher& netbox_routes() {
  static const api::RouteMatcher matcher(all_netbox_routes(), is_netbox_id);
  return matcher;
}

}  // namespace netbox
