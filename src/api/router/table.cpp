// Combines the routes that the handler files declare into the route table of the native API.
#include "api/router/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "api/core/render.hpp"

namespace api {

// Each of these functions is defined next to its handlers, and is called only here. They have no
// header, so that adding such a function does not recompile the other files.
using ListRoutes = Routes();
ListRoutes address_routes, allocation_change_routes, allocation_creation_routes,
    allocation_list_routes, allocation_read_routes, audit_routes, backup_routes, bulk_routes,
    export_routes, field_routes, fullest_routes, grant_routes, history_routes, import_routes,
    label_routes, network_map_routes, network_routes, network_stats_routes, observation_read_routes,
    observation_write_routes, openapi_routes, people_routes, reservation_routes, reshape_routes,
    search_routes, service_routes, subnet_routes, system_routes, token_routes, transaction_routes,
    undo_routes, vlan_group_routes, vlan_routes, vrf_routes, watch_routes;
ListRoutes client_routes, dhcp_option_routes;
ListRoutes address_list_routes, label_merge_routes, sample_plan_routes, table_workbook_routes,
    totals_routes, custom_field_routes, placement_routes, vacated_routes, nat_routes;

namespace {

Body get_index(const Call&) {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.text("service", "ipam");
  json.text("version", IPAM_VERSION);
  json.key("routes");
  json.begin_array();
  for (const Route& route : route_table())
    json.text(fmt::format("{} {}{}", http::to_string(route.method), api_prefix, route.pattern));
  json.end_array();
  json.end_object();
  return Answer{json_response(200, std::move(body))};
}

// Returns all routes. GET /api/v1 and the Allow header list the routes in this order.
Routes all_native_routes() {
  Routes all = {{.method = http::Method::get,
                 .pattern = "",
                 .handler = get_index,
                 .access = for_viewers,
                 .group = "server",
                 .summary = "List the routes of this server",
                 .returns = "Index"}};
  for (ListRoutes* const list : {openapi_routes,
                                 vrf_routes,
                                 network_routes,
                                 network_map_routes,
                                 subnet_routes,
                                 reservation_routes,
                                 reshape_routes,
                                 network_stats_routes,
                                 vlan_routes,
                                 vlan_group_routes,
                                 placement_routes,
                                 label_routes,
                                 label_merge_routes,
                                 fullest_routes,
                                 totals_routes,
                                 allocation_list_routes,
                                 allocation_creation_routes,
                                 allocation_read_routes,
                                 allocation_change_routes,
                                 custom_field_routes,
                                 transaction_routes,
                                 bulk_routes,
                                 address_routes,
                                 observation_write_routes,
                                 observation_read_routes,
                                 vacated_routes,
                                 client_routes,
                                 dhcp_option_routes,
                                 nat_routes,
                                 address_list_routes,
                                 search_routes,
                                 field_routes,
                                 import_routes,
                                 export_routes,
                                 table_workbook_routes,
                                 sample_plan_routes,
                                 audit_routes,
                                 history_routes,
                                 undo_routes,
                                 watch_routes,
                                 token_routes,
                                 grant_routes,
                                 people_routes,
                                 service_routes,
                                 system_routes,
                                 backup_routes}) {
    Routes rows = list();
    std::ranges::move(rows, std::back_inserter(all));
  }
  return all;
}

}  // namespace

const RouteMatcher& native_routes() {
  static const RouteMatcher matcher(all_native_routes());
  return matcher;
}

std::span<const Route> route_table() { return native_routes().routes(); }

}  // namespace api
