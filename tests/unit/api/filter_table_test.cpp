// Sends each filter to each list that accepts it, in both APIs. Each row of the test table names
// all matching objects of every kind, so a filter must mean the same in every list. The lists and
// filters are taken from the route tables.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "api/filter/filter_names.hpp"
#include "base/text.hpp"
#include "both_apis.hpp"

using namespace api_test;

namespace {

using ObjectIds = std::set<std::string>;

ObjectIds id_set(std::string_view words) {
  const auto ids = base::split_list(words, " ");
  return {ids.begin(), ids.end()};
}

// Returns a World with objects of every kind. The first object of each kind has all fields set, and
// the last object has no optional field set.
World filter_fixture() {
  World world;
  const auto add = [&world](const char* target, const char* body) {
    succeed(world, post(target, body));
  };
  add("vrfs", R"({"name":"Évry","description":"Süd"})");
  add("labels", R"({"kind":"tenant","name":"Ørsted","slug":"orsted"})");
  add("labels", R"({"kind":"tag","name":"grün","slug":"green","metadata":{"color":"00ff00"}})");
  add("labels", R"({"kind":"site","name":"Évry","slug":"evry","description":"Süd","metadata":{
    "facility":"Hall","tenant":"Ørsted","tags":"grün","rack":"7","status":"planned"}})");
  add("labels", R"({"kind":"role","name":"Büro","slug":"office","metadata":{"weight":"5"}})");
  add("labels", R"({"kind":"vlan_group","name":"Campus","slug":"campus",
    "metadata":{"site":"Évry","vid_ranges":"10-30"}})");
  add("labels", R"({"kind":"site","name":"Oslo","slug":"oslo"})");
  add("vlans", R"({"group":"Campus","vid":20,"name":"Évry","description":"Süd","tags":["grün"],
    "metadata":{"site":"Évry","tenant":"Ørsted","role":"Büro","rack":"7"}})");
  add("vlans", R"({"vid":30,"name":"plain","status":"reserved"})");
  add("networks", R"({"cidr":"10.0.1.0/24","vrf":"Évry","description":"Süd","tags":["grün"],
    "metadata":{"site":"Évry","tenant":"Ørsted","role":"Büro","vlan":"020","vlan_group":"Campus",
    "rack":"7","mark_utilized":"true"}})");
  add("networks", R"({"cidr":"10.0.2.0/24"})");
  add("networks", R"({"cidr":"2001:db8::/64","status":"container","pool":true})");
  add("allocations", R"({"network_id":"net-1","ip":"10.0.1.5","hostname":"Web.example",
    "owner":"team/Zoë","name":"Évry","description":"Süd","tags":["grün"],
    "metadata":{"mac":"001C.C478.EC46","rack":"7","tenant":"Ørsted","role":"vip"}})");
  add("allocations", R"({"network_id":"net-1","ip":"10.0.1.6","metadata":{"site":"Oslo"}})");
  add("allocations", R"({"network_id":"net-2","ip":"10.0.2.5"})");
  add("networks/net-1/reservations", R"({"start":"10.0.1.200","end":"10.0.1.210","reason":"Süd",
    "tags":["grün"],"metadata":{"rack":"7","tenant":"Ørsted","role":"Büro",
    "mark_populated":"true","mark_utilized":"true"}})");
  add("networks/net-2/reservations", R"({"start":"10.0.2.200"})");
  add("observations", R"({"vrf":"Évry","hosts":[{"ip":"10.0.1.5"}]})");
  return world;
}

constexpr std::string_view every_network = "net-1 net-2 net-3";
constexpr std::string_view every_allocation = "alloc-1 alloc-2 alloc-3";
constexpr std::string_view every_reservation = "res-1 res-2";
constexpr std::string_view every_label = "label-1 label-2 label-3 label-4 label-5 label-6";
constexpr std::string_view refused = "refused";

struct FilterCase {
  std::string_view name;
  std::string_view value;
  // The matching objects, or `refused` if every list must refuse the value.
  std::string_view matches;
  // These lists refuse the value, because their objects cannot have it.
  std::string_view refusing_lists = {};
};

constexpr FilterCase native_cases[] = {
    {"filter", "site=ÉVRY", "net-1 alloc-1 res-1 vlan-1 label-5"},
    {"filter", "site!=évry",
     "net-2 net-3 alloc-2 alloc-3 res-2 vlan-2 label-1 label-2 label-3 label-4 label-6"},
    {"filter", "metadata.rack > 6.5 süd", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"filter", "vlan<=20", "net-1 alloc-1 alloc-2 res-1 vlan-1", "/labels"},
    {"filter", "vrf!=default", "net-1 alloc-1 alloc-2 res-1 vlan-1 vlan-2", "/vlans /labels"},
    {"filter", "stie!=Oslo", refused},
    {"filter", "", refused},
    {"site", "Évry", "net-1 alloc-1 res-1 vlan-1"},
    {"site", "évry", ""},
    {"site", "Oslo", "alloc-2"},
    {"site", "", "net-2 net-3 alloc-3 res-2 vlan-2"},
    {"tenant", "Ørsted", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"tenant", "", "net-2 net-3 alloc-3 res-2 vlan-2"},
    {"role", "Büro", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"role", "vip", "alloc-1"},
    {"role", "", "net-2 net-3 alloc-3 res-2 vlan-2"},
    {"vlan", "20", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"vlan", "0020", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"vlan", "", "net-2 net-3 alloc-3 res-2"},
    {"vlan_group", "Campus", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"vlan_group", "", "net-2 net-3 alloc-3 res-2 vlan-2"},
    {"vlan_id", "vlan-1", "net-1 alloc-1 alloc-2 res-1 vlan-1"},
    {"vlan_id", "vlan-9", ""},
    {"vlan_id", "", refused},
    {"mac", "00-1c-c4-78-ec-46", "alloc-1"},
    {"mac", "", "net-1 net-2 net-3 alloc-2 alloc-3 res-1 res-2 vlan-1 vlan-2"},
    {"metadata.site", "Évry", "net-1 vlan-1 label-5"},
    {"metadata.vlan", "20", ""},
    {"metadata.rack", "7", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"metadata.rack", "",
     "net-2 net-3 alloc-2 alloc-3 res-2 vlan-2 label-1 label-2 label-4 label-5 label-6"},
    {"tag", "grün", "net-1 alloc-1 res-1 vlan-1"},
    {"tag", "GRÜN", ""},
    {"tag", "", "net-2 net-3 alloc-2 alloc-3 res-2 vlan-2"},
    {"name", "Évry", "alloc-1 vlan-1 label-3"},
    {"name", "évry", ""},
    {"name", "", "alloc-2 alloc-3"},
    {"description", "Süd", "net-1 alloc-1 vlan-1"},
    {"description", "", "net-2 net-3 alloc-2 alloc-3 vlan-2"},
    {"reason", "Süd", "res-1"},
    {"reason", "", "res-2"},
    {"hostname", "WEB.example.", "alloc-1"},
    {"hostname", "", "alloc-2 alloc-3"},
    {"owner", "team/Zoë", "alloc-1"},
    {"owner", "", "alloc-2 alloc-3"},
    {"owner_prefix", "team/Z", "alloc-1"},
    {"owner_prefix", "", every_allocation},
    {"discovery", "ok", "alloc-1"},
    {"discovery", "unseen", "alloc-2"},
    {"discovery", "silent", ""},
    {"discovery", "", refused},
    {"q", "SÜD", "net-1 alloc-1"},
    {"q", "", "net-1 net-2 net-3 alloc-1 alloc-2 alloc-3"},
    {"status", "reserved", "vlan-2", "/allocations allocation.update"},
    {"status", "container", "net-3", "/allocations /vlans allocation.update"},
    {"status", "allocated", every_allocation, "/networks /vlans network.update"},
    {"status", "", refused},
    {"vrf", "Évry", "net-1 alloc-1 alloc-2 res-1"},
    {"vrf", "vrf-1", "net-2 net-3 alloc-3 res-2"},
    {"vrf", "", "", "/networks /export"},
    {"network_id", "net-2", "net-2 alloc-3 res-2"},
    {"network_id", "", refused},
    {"within", "10.0.1.0/24", "net-1 alloc-1 alloc-2 res-1"},
    {"within", "10.0.1.5", "alloc-1"},
    {"within", "::/0", "net-3"},
    {"within", "", refused},
    {"cidr", "10.0.2.0/24", "net-2"},
    {"cidr", "", refused},
    {"contains", "10.0.2.128/25", "net-2"},
    {"contains", "", refused},
    {"ip", "10.0.2.5", "alloc-3"},
    {"ip", "", refused},
    {"family", "6", "net-3"},
    {"family", "", refused},
    {"group", "Campus", "vlan-1"},
    {"group", "", "vlan-2"},
    {"vid", "020", "vlan-1"},
    {"vid", "", refused},
    {"kind", "site", "label-3 label-6"},
    {"kind", "", refused},
    {"like", "éVRY", "label-3"},
    {"like", "", ""},
    {"slug", "evry", "label-3"},
    {"slug", "", ""},
    {"implicit", "true", ""},
    {"implicit", "False", "vlan-1 vlan-2 label-1 label-2 label-3 label-4 label-5 label-6"},
    {"implicit", "", refused},
};

constexpr FilterCase netbox_cases[] = {
    {"id", "2", "net-2 alloc-2 res-2 vlan-2 vrf-2 label-2"},
    {"id__lt", "2", "net-1 alloc-1 res-1 vlan-1 label-1"},
    {"id", "x", refused},
    {"name", "Évry", "vrf-2 vlan-1 label-3"},
    {"name__ie", "éVRY", "vrf-2 vlan-1 label-3"},
    {"name__ic", "ÜR", "label-4"},
    {"name__isw", "ør", "label-1"},
    {"name__iew", "ÜN", "label-2"},
    {"name__nic", "év", "vlan-2 label-1 label-2 label-4 label-5 label-6"},
    {"name__regex", "x", refused},
    {"slug", "green", "label-2"},
    {"description", "Süd", "net-1 alloc-1 res-1 vlan-1 vrf-2 label-3"},
    {"description", "süd", ""},
    {"description__ic", "SÜ", "net-1 alloc-1 res-1 vlan-1 vrf-2 label-3"},
    {"description__empty", "false", "net-1 alloc-1 res-1 vlan-1 vrf-2 label-3"},
    {"q", " SÜD ", "net-1 alloc-1 res-1 vlan-1 vrf-2 label-3"},
    {"q", "évry", "vrf-2 vlan-1 label-3"},
    {"q", "10.0.2.", "net-2 alloc-3 res-2"},
    {"q", "30", "vlan-2"},
    {"tag", "green", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"tag__isw", "GR", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"tag", "null",
     "vrf-2 net-2 net-3 alloc-2 alloc-3 res-2 vlan-2 label-1 label-4 label-5 label-6"},
    {"cf_rack", "7", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"cf_rack__lte", "10", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"site", "evry", "net-1 vlan-1 label-5"},
    {"site__n", "evry", "net-2 net-3 vlan-2"},
    {"site", "null", "net-2 net-3 vlan-2"},
    {"site_id", "3", "net-1 vlan-1 label-5"},
    {"site_id", "1", ""},
    {"site_id__gte", "3", "net-1 vlan-1 label-5"},
    {"scope", "3", "label-5"},
    {"scope_id", "3", "net-1 label-5"},
    {"scope_type", "dcim.site", "net-1 label-5"},
    {"tenant", "orsted", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"tenant_id", "1", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"tenant_id", "null", "vrf-2 net-2 net-3 alloc-2 alloc-3 res-2 vlan-2 label-5 label-6"},
    {"role", "office", "net-1 res-1 vlan-1", "/ipam/ip-addresses"},
    {"role", "VIP", "alloc-1"},
    {"role_id", "4", "net-1 res-1 vlan-1"},
    {"group", "campus", "vlan-1"},
    {"group_id", "null", "vlan-2"},
    {"vlan_group", "campus", "net-1"},
    {"vlan_group_id", "5", "net-1"},
    {"vlan_id", "1", "net-1"},
    {"vlan_id", "null", "net-2 net-3"},
    {"vlan_vid", "20", "net-1"},
    {"vid__gt", "20", "vlan-2"},
    {"contains_vid", "30", "label-5"},
    {"contains_vid", "31", ""},
    {"status", "Reserved", "vlan-2", "/dcim/sites"},
    {"status", "active", "net-1 net-2 alloc-1 alloc-2 alloc-3 res-1 res-2 vlan-1 label-6"},
    {"facility__ie", "HALL", "label-3"},
    {"weight__lt", "1000", "label-4"},
    {"color", "00ff00", "label-2"},
    {"vrf_id", "2", "net-1 alloc-1 alloc-2 res-1"},
    {"vrf_id", "null", "net-2 net-3 alloc-3 res-2"},
    {"family", "6", "net-3"},
    {"mask_length__gt", "24", "net-3"},
    {"prefix", "10.0.2.9/24", "net-2"},
    {"prefix", "2001:DB8::/64", "net-3"},
    {"q", "2001:DB8", "net-3"},
    {"within", "10.0.1.0/24", ""},
    {"within", "10.0.0.0/23", "net-1"},
    {"within_include", "10.0.1.0/24", "net-1"},
    {"parent", "10.0.1.0/24", "alloc-1 alloc-2 res-1"},
    {"prefix_id", "1", "alloc-1 alloc-2"},
    {"prefix_id", "99", ""},
    {"prefix_id__n", "1", refused},
    {"contains", "10.0.1.205", "net-1 res-1"},
    {"address", "10.0.1.5/24", "alloc-1"},
    {"address", "10.0.1.5/25", ""},
    {"start_address", "10.0.1.200", "res-1"},
    {"end_address", "10.0.1.210/24", "res-1"},
    {"dns_name", "WEB.example.", "alloc-1"},
    {"is_pool", "True", "net-3"},
    {"mark_utilized", "true", "net-1 res-1"},
    {"mark_populated", "false", "res-2"},
    {"tag_id", "2", "net-1 alloc-1 res-1 vlan-1 label-3"},
    {"vrf", "Évry", "net-1 alloc-1 alloc-2 res-1"},
    {"vrf", "null", "net-2 net-3 alloc-3 res-2"},
    {"vrf", "unknown", ""},
    {"rd", "null", "vrf-2"},
    {"rd", "65000:1", ""},
    {"vrf__n", "Évry", "net-2 net-3 alloc-3 res-2"},
    {"vrf__ic", "év", refused},
    {"present_in_vrf", "Évry", "net-1 alloc-1 alloc-2"},
    {"present_in_vrf_id", "2", "net-1 alloc-1 alloc-2"},
    {"depth", "0", every_network},
    {"children__gt", "0", ""},
    {"size__gt", "1", "res-1"},
    {"min_vid", "10", "label-5"},
    {"max_vid__lt", "30", ""},
    {"created__gte", "2024-01-15",
     "net-1 net-2 net-3 alloc-1 alloc-2 alloc-3 res-1 res-2 vlan-1 vlan-2 vrf-2 label-1 label-2 "
     "label-3 label-4 label-5 label-6"},
    {"created__lt", "2024-01-15 11:30+01:00", ""},
    {"created__ic", "2024", refused},
    {"last_updated__gt", "2024-01-16T00:00:00Z", ""},
    {"last_updated", "yesterday", refused},
};

struct TestedList {
  std::string_view pattern;
  // The objects that the list returns without a filter.
  std::vector<std::string_view> objects;
};

const std::vector<TestedList>& native_lists() {
  static const std::vector<TestedList> lists = {
      {"/vrfs", {"vrf-1 vrf-2"}},
      {"/networks", {every_network}},
      {"/allocations", {every_allocation}},
      {"/addresses", {every_allocation}},
      {"/networks/{id}/reservations", {every_reservation}},
      {"/vlans", {"vlan-1 vlan-2"}},
      {"/labels", {every_label}},
      {"/export", {every_network, every_allocation, every_reservation}},
      {"/search", {every_network, every_allocation, every_reservation, "vlan-1 vlan-2"}}};
  return lists;
}

const std::vector<TestedList>& netbox_lists() {
  static const std::vector<TestedList> lists = {{"/ipam/prefixes", {every_network}},
                                                {"/ipam/aggregates", {"net-3"}},
                                                {"/ipam/ip-addresses", {every_allocation}},
                                                {"/ipam/ip-ranges", {every_reservation}},
                                                {"/ipam/vrfs", {"vrf-2"}},
                                                {"/ipam/vlans", {"vlan-1 vlan-2"}},
                                                {"/tenancy/tenants", {"label-1"}},
                                                {"/extras/tags", {"label-2"}},
                                                {"/dcim/sites", {"label-3 label-6"}},
                                                {"/ipam/roles", {"label-4"}},
                                                {"/ipam/vlan-groups", {"label-5"}}};
  return lists;
}

// The list routes that this file does not test. They list either other things than the objects of
// the address plan, or only the objects at one location. The tests of each feature cover their
// parameters.
constexpr std::string_view other_lists =
    "/networks/{id}/children /networks/{id}/free /networks/{id}/observations /stats /stats/fullest "
    "/vlan-groups /addresses/{id} /fields /audit /history /tokens /grants /services "
    "/whoami/tokens /people/tokens /extras/custom-fields /import/headings "
    "/observations /stats/totals /custom-fields /networks/{id}/vacated /nat "
    "/networks/{id}/dhcp-options /observations/clients "
    "/ipam/prefixes/{id}/available-ips /ipam/prefixes/{id}/available-prefixes "
    "/ipam/ip-ranges/{id}/available-ips /ipam/vlan-groups/{id}/available-vlans";

const api::Route& list_route_of(std::span<const api::Route> routes, std::string_view pattern) {
  const auto route = std::ranges::find_if(routes, [pattern](const api::Route& one) {
    return one.method == http::Method::get && one.pattern == pattern;
  });
  REQUIRE_MESSAGE(route != routes.end(), pattern);
  return *route;
}

// Returns true if the route accepts the filter `name`. Route::filters is not enough to decide this,
// because it omits the filters that can be given only once.
bool takes_native_filter(const api::Route& route, std::string_view name) {
  if (api::is_among(name, route.filters)) return true;
  const bool is_single =
      route.pattern == "/export" ? api::is_filter_name(name) : name == "implicit";
  return is_single && api::is_among(name, route.parameters);
}

std::string encoded_parameter(std::string_view name, std::string_view value) {
  std::string text = std::string(name) + "=";
  for (const char c : value) text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return text;
}

std::string text_in(const boost::json::value& object, std::string_view name) {
  return std::string(object.at(name).as_string());
}

// Returns the ids of the objects in an export. An export contains no ids, so each row is identified
// by its address.
ObjectIds exported_ids(const std::string& body) {
  const std::map<std::string, std::string> by_address = {
      {"10.0.1.0/24", "net-1"}, {"10.0.2.0/24", "net-2"}, {"2001:db8::/64", "net-3"},
      {"10.0.1.5", "alloc-1"},  {"10.0.1.6", "alloc-2"},  {"10.0.2.5", "alloc-3"},
      {"10.0.1.200", "res-1"},  {"10.0.2.200", "res-2"}};
  const std::map<std::string, std::string> address_field = {
      {"network", "cidr"}, {"allocation", "ip"}, {"reservation", "start"}};
  ObjectIds ids;
  for (const std::string_view line : base::split_list(body, "\n")) {
    const auto row = boost::json::parse(line);
    const auto field = address_field.find(text_in(row, "type"));
    if (field != address_field.end()) ids.insert(by_address.at(text_in(row, field->second)));
  }
  return ids;
}

bool is_refusal(const http::Response& response) {
  return response.status == 400 || response.status == 404;
}

ObjectIds native_ids(World& world, std::string_view pattern, const std::string& query) {
  std::vector<std::string> paths = {std::string(pattern)};
  if (pattern.ends_with("/reservations"))
    paths = {"/networks/net-1/reservations", "/networks/net-2/reservations"};
  ObjectIds ids;
  for (const std::string& path : paths) {
    const http::Response response = send(world, get(fmt::format("/api/v1{}?{}", path, query)));
    if (is_refusal(response)) return id_set(refused);
    REQUIRE_MESSAGE(response.status == 200, response.body);
    if (pattern == "/export") return exported_ids(response.body);
    const auto body = parsed(response);
    for (const auto& one : (body.is_array() ? body : body.at("results")).as_array())
      ids.insert(text_in(body.is_array() ? one : one.at(text_in(one, "type")), "id"));
  }
  return ids;
}

ObjectIds netbox_ids(World& world, const TestedList& list, const std::string& query) {
  const http::Response response = send(world, get(fmt::format("/api{}/?{}", list.pattern, query)));
  if (is_refusal(response)) return id_set(refused);
  REQUIRE_MESSAGE(response.status == 200, response.body);
  const std::string_view first = list.objects.front();
  const auto body = parsed(response);
  ObjectIds ids;
  // Skip the id INT32_MAX. It belongs to a placeholder tag, which the API returns for any tag name
  // that is not stored.
  for (const auto& one : body.at("results").as_array())
    if (one.at("id") != INT32_MAX)
      ids.insert(fmt::format("{}-{}", first.substr(0, first.find('-')), one.at("id").as_int64()));
  return ids;
}

void check_matches(const TestedList& list, const FilterCase& one, const ObjectIds& found) {
  ObjectIds expected;
  const ObjectIds matches = id_set(one.matches);
  for (const std::string_view objects : list.objects)
    for (const std::string& id : id_set(objects))
      if (matches.contains(id)) expected.insert(id);
  if (one.matches == refused || id_set(one.refusing_lists).contains(std::string(list.pattern)))
    expected = id_set(refused);
  CHECK_MESSAGE(fmt::to_string(fmt::join(found, " ")) == fmt::to_string(fmt::join(expected, " ")),
                fmt::format("{}?{}={}", list.pattern, one.name, one.value));
}

// Checks the filter cases against one list of the native API. `more` is appended to every query
// string.
void check_native_list(World& world, const TestedList& list, const std::string& more) {
  const api::Route& route = list_route_of(api::route_table(), list.pattern);
  if (list.pattern != "/search") {
    const std::string all = fmt::to_string(fmt::join(list.objects, " "));
    check_matches(list, {"", "", all}, native_ids(world, list.pattern, more));
  }
  for (const FilterCase& one : native_cases)
    if (takes_native_filter(route, one.name))
      check_matches(
          list,
          // Observations have no history.
          one.name == "discovery" && more.starts_with("at=") ? FilterCase{one.name, "", refused}
                                                             : one,
          native_ids(world, list.pattern, encoded_parameter(one.name, one.value) + "&" + more));
}

}  // namespace

TEST_CASE("the table of filters has every list and every filter of both APIs") {
  const auto check = [](std::span<const api::Route> routes, const std::vector<TestedList>& lists,
                        const std::function<bool(std::string_view)>& has_filter) {
    for (const api::Route& route : routes) {
      const bool is_list = route.returns.starts_with("[]") || !route.filters.empty() ||
                           api::is_among("limit", route.parameters);
      if (route.method != http::Method::get || !is_list) continue;
      if (id_set(other_lists).contains(route.pattern)) continue;
      CHECK_MESSAGE(std::ranges::count(lists, route.pattern, &TestedList::pattern) == 1,
                    route.pattern);
      for (const std::string_view name : route.filters)
        CHECK_MESSAGE(has_filter(name), fmt::format("{} of {}", name, route.pattern));
    }
  };
  check(api::route_table(), native_lists(), [](std::string_view name) {
    const auto has = [name](bool is_empty) {
      return std::ranges::any_of(native_cases, [&](const FilterCase& one) {
        return api::is_among(one.name, {&name, 1}) && one.value.empty() == is_empty;
      });
    };
    return has(true) && has(false);
  });
  check(netbox::route_table(), netbox_lists(), [](std::string_view name) {
    return std::ranges::any_of(netbox_cases, [name](const FilterCase& one) {
      return one.name.substr(0, one.name.find("__")) == name;
    });
  });
}

TEST_CASE("each filter means the same in every list, search and export") {
  World world = filter_fixture();
  for (const TestedList& list : native_lists()) check_native_list(world, list, "");
}

TEST_CASE("each filter means the same as a term of a search") {
  World world = filter_fixture();
  const TestedList search = {"/search", native_lists().back().objects};
  for (const FilterCase& one : native_cases) {
    // Skip the filters that match more kinds of objects in a search than in a list. The test table
    // names only their matches in lists.
    const bool is_wider = id_set("q cidr contains ip").contains(std::string(one.name));
    if (one.value.empty() || is_wider || !api::is_filter_name(one.name)) continue;
    const std::string term = fmt::format("{}=\"{}\"", one.name, one.value);
    check_matches(search, one, native_ids(world, "/search", encoded_parameter("q", term)));
  }
  CHECK(native_ids(world, "/search", "q=contains%3D10.0.1.205") == id_set("net-1 res-1"));
}

TEST_CASE("each filter means the same in a bulk change, which refuses empty values") {
  World world = filter_fixture();
  const std::pair<TestedList, std::string_view> changes[] = {
      {{"network.update", {every_network}}, "/networks"},
      {{"allocation.update", {every_allocation}}, "/allocations"},
      {{"reservation.update", {every_reservation}}, "/networks/{id}/reservations"}};
  for (const auto& [change, pattern] : changes)
    for (FilterCase one : native_cases) {
      const bool replaces_path = pattern.ends_with("/reservations") &&
                                 id_set("network_id vrf within").contains(std::string(one.name));
      if (!replaces_path &&
          !takes_native_filter(list_route_of(api::route_table(), pattern), one.name))
        continue;
      const http::Response response = world.perform(
          post("bulk",
               fmt::format(R"({{"op":"{}","where":{{"{}":"{}"}},"add_tags":["x"],"dry_run":true}})",
                           change.pattern, one.name, one.value)));
      ObjectIds found = id_set(is_refusal(response) ? refused : "");
      const auto body = parsed(response);
      if (found.empty())
        for (const auto& id : body.at("ids").as_array()) found.emplace(id.as_string());
      if (one.value.empty()) one.matches = refused;
      check_matches(change, one, found);
    }
}

TEST_CASE("each filter means the same in every list of the NetBox API") {
  World world = filter_fixture();
  for (const TestedList& list : netbox_lists()) {
    const api::Route& route = list_route_of(netbox::route_table(), list.pattern);
    for (const FilterCase& one : netbox_cases)
      if (route.is_other_filter(route, one.name))
        check_matches(list, one, netbox_ids(world, list, encoded_parameter(one.name, one.value)));
    for (const std::string_view name : route.filters)
      check_matches(list, {name, "", refused},
                    netbox_ids(world, list, encoded_parameter(name, "")));
  }
}

TEST_CASE("a site is found by a tag that has no record, and by a search with a lookup") {
  World world = filter_fixture();
  succeed(world, patch("labels/label-6", R"({"metadata":{"tags":"Far North"}})"));
  const TestedList sites = {"/dcim/sites", {"label-3 label-6"}};
  for (const char* query : {"tag=far-north", "tag__isw=FAR-", "q__ic=osl", "q__n=evry"})
    CHECK_MESSAGE(netbox_ids(world, sites, query) == id_set("label-6"), std::string(query));
}

TEST_CASE("a repeated filter needs one of its values, and a repeated tag needs all") {
  World world = filter_fixture();
  succeed(world, patch("networks/net-2", R"({"tags":["grün","b"]})"));
  const TestedList& prefixes = netbox_lists().front();
  CHECK(native_ids(world, "/networks", "vlan=20&vlan=") == id_set(every_network));
  CHECK(netbox_ids(world, prefixes, "vlan_id=1&vlan_id=null") == id_set(every_network));
  CHECK(native_ids(world, "/networks", "tag=gr%C3%BCn&tag=b") == id_set("net-2"));
  CHECK(netbox_ids(world, prefixes, "tag=green&tag=b") == id_set("net-2"));
  CHECK(netbox_ids(world, prefixes, "tag__n=green&tag__n=b") == id_set("net-3"));
}

TEST_CASE("every list takes at, and its filters then see the objects of that revision") {
  World world = filter_fixture();
  const std::string at = fmt::format("at={}", world.revision().value());
  const std::string singles[] = {"vrfs/vrf-2", "vrfs/default", "vlans", "vrfs",
                                 "networks/net-1/reservations/res-1"};
  std::map<std::string, std::string> before;
  for (const std::string& target : singles) before[target] = succeed(world, get(target));

  succeed(world, patch("vrfs/vrf-2", R"({"name":"blue"})"));
  succeed(world, patch("labels/label-3", R"({"name":"Paris","slug":"paris"})"));
  succeed(world, patch("vlans/vlan-1", R"({"vid":21,"tags":[]})"));
  succeed(world, del("vlans/vlan-2"));
  succeed(world, del("networks/net-1/reservations/res-1"));
  succeed(world, post("networks/net-1/reservations", R"({"start":"10.0.1.100"})"));
  succeed(world, post("allocations/alloc-3/release"));
  succeed(world, del("networks/net-2/reservations/res-2"));
  succeed(world, del("networks/net-2"));
  succeed(world, post("vrfs", R"({"name":"red"})"));
  succeed(world,
          post("networks", R"({"cidr":"10.0.3.0/24","metadata":{"site":"Rome","vlan":"5"}})"));

  for (const TestedList& list : native_lists())
    if (list.pattern != "/search" && list.pattern != "/addresses")
      check_native_list(world, list, at);
  for (const std::string& target : singles)
    CHECK(succeed(world, get(target + "?" + at)) == before[target]);
  CHECK(reason(world, get("vrfs/red?" + at)) == "VRF_NOT_FOUND");
  CHECK(reason(world, get("networks/net-4/reservations?" + at)) == "NETWORK_NOT_FOUND");
  CHECK(reason(world, get("networks/net-1/reservations/res-2?" + at)) == "RESERVATION_NOT_FOUND");
  CHECK(reason(world, get("vlans?at=999")) == "INVALID_PARAMETER");

  const http::Response page = world.perform(get("vlans?limit=1&count=true&" + at));
  CHECK(header_of(page, "X-Total-Count") == "2");
  const std::string link = header_of(page, "Link");
  const auto second = parsed(world.perform(get(link.substr(1, link.find('>') - 1))));
  CHECK(second.at(0).at("vid") == 20);
}

TEST_CASE("a list with at shows a limited token only what its networks had") {
  World world = filter_fixture();
  const std::string at = fmt::format("?at={}", world.revision().value());
  succeed(world, patch("networks/net-2", R"({"metadata":{"site":"Oslo","vlan":"20",
    "vlan_group":"Campus"}})"));
  const auto read = [&](const std::string& target) {
    return world.perform(api::route(get(target), api::Caller{.vrfs = {ipam::vrf_default}}));
  };
  for (const std::string list : {"vlans", "labels"}) {
    CHECK(read(list).body != "[]");
    CHECK(read(list + at).body == "[]");
  }
  CHECK(parsed(read("vrfs" + at)).as_array().size() == 1);
  CHECK(read("vrfs/vrf-2" + at).status == 404);
  CHECK(read("networks/net-1/reservations" + at).status == 404);
  CHECK(read("networks/net-1/reservations/res-1" + at).status == 404);
}

TEST_CASE("a list of reservations with at fails if their history begins later") {
  World world = filter_fixture();
  const std::string at = fmt::format("?at={}", world.revision().value());
  succeed(world, post("vrfs", R"({"name":"red"})"));
  world.oldest_of_reservations = world.revision();
  CHECK(reason(world, get("networks/net-1/reservations" + at)) == "REVISION_COMPACTED");
  CHECK(world.perform(get("networks" + at)).status == 200);
}
