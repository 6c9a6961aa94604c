#include "api/demo/demo_plan.hpp"

#include <fmt/format.h>

#include <array>
#include <boost/json/serialize.hpp>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

namespace json = boost::json;

// Each site has the block 10.NUMBER.0.0/16. Each of its VLANs has the network 10.NUMBER.VID.0/24.
struct DemoSite {
  const char* name;
  std::string_view code;
  int number;
  int size_percent;  // scales the number of hosts
};

constexpr std::array demo_sites{
    DemoSite{"London", "lon", 10, 100},
    DemoSite{"Frankfurt", "fra", 20, 60},
    DemoSite{"Singapore", "sin", 30, 25},
};

struct DemoVlan {
  int vid;
  const char* name;
  const char* description;
  const char* owner;
  int hosts;
  std::array<std::string_view, 4> host_kinds;
  int leases;  // A VLAN without leases has no DHCP pool.
};

constexpr std::array demo_vlans{
    DemoVlan{10, "servers", "Servers", "platform", 192, {"web", "db", "app", "cache"}, 0},
    DemoVlan{20, "office", "Office", "helpdesk", 70, {"pc", "printer", "dock", "kiosk"}, 57},
    DemoVlan{30, "voice", "Phones", "helpdesk", 40, {"phone", "dect", "fax", "room"}, 16},
    DemoVlan{99, "management", "Management", "netops", 24, {"sw", "ap", "ups", "pdu"}, 0},
};

constexpr int first_host = 10;
constexpr int first_in_pool = 180;
constexpr int last_in_pool = 239;

// The percentage of today's servers that existed at first, and after each monthly delivery.
constexpr std::array server_percents{20, 25, 32, 36, 44, 52, 57, 65, 71, 80, 85, 93, 100};
// The virtual machines that are added on each day of a week.
constexpr std::array daily_machines{2, 1, 2, 1, 3, 1, 1};
constexpr const char* machine_network = "10.20.40.0/25";

struct DemoHosts {
  std::map<int, json::array, std::greater<>> operations_by_days_ago;
  json::array scanned;
  json::array leased;
};

// Returns a MAC address for a demo host. It is a locally administered address, so it belongs to no
// manufacturer.
std::string demo_mac(int site, int vid, int host) {
  return fmt::format("02:00:00:{:02x}:{:02x}:{:02x}", site, vid, host);
}

DemoRequest demo_transaction(json::array operations) {
  ASSERT(!operations.empty());
  return {"/transactions", {{"operations", std::move(operations)}}};
}

json::object demo_container(std::string_view cidr, std::string_view description) {
  return {{"op", "network.create"},
          {"cidr", cidr},
          {"description", description},
          {"status", "container"}};
}

// The sample plan leaves these definitions out, because they would restrict a team's real data.
std::vector<DemoRequest> demo_fields() {
  return {{"/custom-fields",
           {{"key", "environment"},
            {"label", "Environment"},
            {"kinds", json::array{"network", "allocation"}},
            {"choices", json::array{"prod", "staging", "test"}},
            {"column", true}}},
          {"/custom-fields",
           {{"key", "warranty"},
            {"label", "Warranty ends"},
            {"description", "The last day of hardware support"},
            {"kinds", json::array(1, json::value("allocation"))},
            {"type", "date"},
            {"column", true}}}};
}

json::object demo_field_values(int number) {
  return {{"environment", number % 7 == 5 ? "test" : number % 7 == 3 ? "staging" : "prod"},
          {"warranty", fmt::format("{}-{:02}-30", 2027 + (number % 3), 3 + (number % 10))}};
}

DemoRequest company_networks() {
  return demo_transaction({
      demo_container("10.0.0.0/8", "Company"),
      demo_container("2001:db8::/32", "Company"),
      json::object{{"op", "network.create"},
                   {"cidr", "10.255.0.0/24"},
                   {"description", "WAN links"},
                   {"status", "container"}},
      json::object{{"op", "network.carve"},
                   {"id", "$2.id"},
                   {"prefix_length", 31},
                   {"count", 3},
                   {"description", "Link between two sites"}},
      json::object{{"op", "vrf.create"}, {"name", "lab"}, {"description", "Isolated test lab"}},
      json::object{{"op", "network.create"},
                   {"cidr", "10.10.0.0/22"},
                   {"vrf", "lab"},
                   {"metadata", {{"environment", "test"}}},
                   {"description", "Lab network that overlaps London"}},
  });
}

DemoRequest site_networks(const DemoSite& site) {
  json::array operations;
  for (const std::string& cidr :
       {fmt::format("10.{}.0.0/16", site.number), fmt::format("2001:db8:{}::/48", site.number)}) {
    json::object block = demo_container(cidr, site.name);
    block["metadata"] = {{"site", site.name}};
    operations.push_back(std::move(block));
  }
  for (const DemoVlan& vlan : demo_vlans) {
    operations.push_back({{"op", "vlan.create"},
                          {"vid", vlan.vid},
                          {"group", site.name},
                          {"name", vlan.name},
                          {"metadata", {{"site", site.name}}}});
    const std::string prefix = fmt::format("10.{}.{}", site.number, vlan.vid);
    json::object network{{"op", "network.create"},
                         {"cidr", fmt::format("2001:db8:{}:{}::/64", site.number, vlan.vid)},
                         {"description", vlan.description},
                         {"vlan", fmt::format("${}.id", operations.size() - 1)},
                         {"metadata", {{"site", site.name}, {"role", vlan.name}}}};
    network["metadata"].as_object()["environment"] = "prod";
    operations.push_back(network);
    network["cidr"] = prefix + ".0/24";
    network["gateway"] = prefix + ".1";
    network["quarantine_seconds"] = 24 * 60 * 60;
    if (vlan.leases > 0) network["tags"] = json::array(1, json::value("dhcp"));
    operations.push_back(std::move(network));
    if (vlan.leases == 0) continue;
    operations.push_back({{"op", "reservation.create"},
                          {"network_id", fmt::format("${}.id", operations.size() - 1)},
                          {"start", fmt::format("{}.{}", prefix, first_in_pool)},
                          {"end", fmt::format("{}.{}", prefix, last_in_pool)},
                          {"reason", "DHCP pool"},
                          {"tags", json::array{"dhcp"}}});
  }
  return demo_transaction(std::move(operations));
}

int server_age_days(int number, int count) {
  int days = demo_history_days;
  for (const int percent : server_percents)
    if (number * 100 >= count * percent) days -= 30;
  return days;
}

// Servers arrive every month. The other VLANs do not grow.
void add_vlan_hosts(const DemoSite& site, const DemoVlan& vlan, DemoHosts& hosts) {
  const std::string prefix = fmt::format("10.{}.{}", site.number, vlan.vid);
  const bool has_servers = vlan.vid == demo_vlans.front().vid;
  const int count = vlan.hosts * site.size_percent / 100;
  for (int i = 0; i < count; ++i) {
    json::array& operations =
        hosts.operations_by_days_ago[has_servers ? server_age_days(i, count) : demo_history_days];
    const int host = first_host + i + (i / 12 * 3 * (vlan.leases > 0 ? 2 : 1));
    ASSERT(host < (vlan.leases > 0 ? first_in_pool : 255));
    const std::string ip = fmt::format("{}.{}", prefix, host);
    const std::string mac = demo_mac(site.number, vlan.vid, host);
    json::object allocation{
        {"op", "allocation.create"},
        {"network_id", prefix + ".0/24"},
        {"ip", ip},
        {"hostname",
         fmt::format("{}-{:02}.{}.example.com", vlan.host_kinds[i % 4], (i / 4) + 1, site.code)},
        {"owner", vlan.owner},
        {"metadata", demo_field_values(i)},
        {"mac", mac}};
    operations.push_back(allocation);
    if (i % 17 != 16) hosts.scanned.push_back({{"ip", ip}, {"mac", mac}});
    if (!has_servers || i % 4 != 0) continue;
    // The web servers have an IPv6 address as well.
    allocation["network_id"] = fmt::format("2001:db8:{}:{}::/64", site.number, vlan.vid);
    allocation["ip"] = fmt::format("2001:db8:{}:{}::{}", site.number, vlan.vid, host);
    operations.push_back(std::move(allocation));
  }
  for (int i = 0; i < vlan.leases * site.size_percent / 100; ++i) {
    hosts.leased.push_back({{"ip", fmt::format("{}.{}", prefix, first_in_pool + i)},
                            {"mac", demo_mac(site.number, vlan.vid, first_in_pool + i)},
                            {"evidence", "lease"},
                            {"partial", true}});
  }
}

// A few virtual machines are old. For the last seven weeks, more have been added every day.
void add_virtual_machines(DemoHosts& hosts) {
  hosts.operations_by_days_ago[demo_history_days].push_back(
      {{"op", "network.create"},
       {"cidr", machine_network},
       {"gateway", "10.20.40.1"},
       {"metadata", {{"site", "Frankfurt"}, {"role", "servers"}, {"environment", "staging"}}},
       {"description", "Virtual machines"}});
  int number = 0;
  const auto add = [&](int days_ago, int count) {
    for (int i = 0; i < count; ++i) {
      hosts.operations_by_days_ago[days_ago].push_back(
          {{"op", "allocation.create"},
           {"network_id", machine_network},
           {"hostname", fmt::format("vm-{:03}.fra.example.com", ++number)},
           {"owner", "platform"},
           {"metadata", {{"environment", "staging"}}}});
    }
  };
  add(demo_history_days, 28);
  for (int days_ago = 48; days_ago >= 0; --days_ago) add(days_ago, daily_machines[days_ago % 7]);
}

// One server has a public address of its own, and another gets one port of the firewall's.
void add_nat_mappings(std::vector<DemoRequest>& requests) {
  constexpr const char* outside = "203.0.113.0/28";
  requests.push_back({"/networks",
                      {{"cidr", outside},
                       {"gateway", "203.0.113.1"},
                       {"description", "Internet access"},
                       {"metadata", {{"site", "London"}}}}});
  const auto publish = [&](const char* ip, const char* name, const char* host, const char* entry) {
    requests.push_back({"/allocations", {{"network_id", outside}, {"ip", ip}, {"hostname", name}}});
    requests.push_back({"/bulk",
                        {{"op", "allocation.update"},
                         {"where", {{"hostname", host}, {"within", "10.0.0.0/8"}}},
                         {"set", {{"metadata", {{"nat", entry}}}}}}});
  };
  publish("203.0.113.10", "www.example.com", "web-01.lon.example.com", "203.0.113.10");
  publish("203.0.113.11", "firewall.lon.example.com", "app-01.lon.example.com",
          "tcp/203.0.113.11:443:8443");
}

// A visitor had the first address of London's office pool before its present client.
constexpr int former_client_days_ago = 5;
DemoRequest former_client_report() {
  const json::object lease{{"ip", fmt::format("10.10.20.{}", first_in_pool)},
                           {"mac", demo_mac(0, 0, 17)},
                           {"hostname", "laptop-17"},
                           {"evidence", "lease"}};
  DemoRequest report{"/observations", {{"hosts", json::array(1, lease)}}};
  report.days_ago = former_client_days_ago;
  return report;
}

// Adds requests that imitate a day of work in the office network, so that the demo has a history to
// show.
void add_daily_work(std::vector<DemoRequest>& requests) {
  const auto allocate = [&requests](json::object fields) {
    fields["network_id"] = demo_first_network;
    requests.push_back({"/allocations", std::move(fields)});
  };
  const auto change = [&requests](const char* hostname, const char* operation, json::object more) {
    more["op"] = operation;
    more["where"] = {{"hostname", hostname}};
    requests.push_back({"/bulk", std::move(more)});
  };
  allocate({{"hostname", "plotter-01.lon.example.com"}, {"owner", "helpdesk"}});
  allocate({{"hostname", "loan-laptop.lon.example.com"}, {"ttl", 7 * 24 * 60 * 60}});
  change("printer-02.lon.example.com", "allocation.update",
         {{"set", {{"description", "Second floor"}}}});
  change("kiosk-03.lon.example.com", "allocation.release", {});
}

// Adjusts references such as $2.id after `offset` operations have been inserted at the start of the
// transaction.
void shift_references(json::object& operation, std::size_t offset) {
  for (auto& field : operation) {
    const json::string* const value = field.value().if_string();
    if (value == nullptr || !value->starts_with('$')) continue;
    const std::string text(value->data(), value->size());
    const std::size_t dot = text.find('.');
    const std::uint64_t index = parse_whole_number(text.substr(1, dot - 1)).value();
    field.value() = fmt::format("${}{}", index + offset, text.substr(dot));
  }
}

// Handles GET /sample-plan. Observations are left out, because an undo would not remove them.
Body get_sample_plan(const Call&) {
  json::array operations;
  for (DemoRequest& request : demo_requests()) {
    if (request.path != "/transactions") continue;
    const std::size_t offset = operations.size();
    for (json::value& operation : request.body.at("operations").as_array()) {
      shift_references(operation.as_object(), offset);
      // With the tag dhcp, a team's real DHCP server would serve the sample networks.
      if (operation.at("op") == "network.create") operation.as_object().erase("tags");
      operations.push_back(std::move(operation));
    }
  }
  const DemoRequest all = demo_transaction(std::move(operations));
  return Answer{json_response(200, json::serialize(all.body))};
}

}  // namespace

Routes sample_plan_routes() {
  return {{.method = http::Method::get,
           .pattern = "/sample-plan",
           .handler = get_sample_plan,
           .access = for_viewers,
           .group = "bulk",
           .summary = "Get a transaction that creates a sample address plan",
           .returns = "SamplePlan"}};
}

std::vector<DemoRequest> demo_requests() {
  std::vector<DemoRequest> requests = demo_fields();
  requests.push_back(company_networks());
  DemoHosts hosts;
  for (const DemoSite& site : demo_sites) {
    requests.push_back(site_networks(site));
    for (const DemoVlan& vlan : demo_vlans) add_vlan_hosts(site, vlan, hosts);
  }
  add_virtual_machines(hosts);
  for (DemoRequest& request : requests) request.days_ago = demo_history_days;
  for (auto& [days_ago, operations] : hosts.operations_by_days_ago) {
    requests.emplace_back(demo_transaction(std::move(operations))).days_ago = days_ago;
    if (days_ago == former_client_days_ago) requests.push_back(former_client_report());
  }
  add_nat_mappings(requests);
  // The scan also finds a second host on a printer's address, and two hosts that nobody recorded.
  hosts.scanned.push_back({{"ip", "10.10.20.11"}, {"mac", demo_mac(0, 0, 1)}});
  hosts.scanned.push_back({{"ip", "10.10.20.150"}, {"mac", "b8:27:eb:00:00:02"}});
  hosts.scanned.push_back({{"ip", "10.10.20.151"}, {"mac", demo_mac(0, 0, 3)}});
  requests.push_back({"/observations", {{"hosts", std::move(hosts.scanned)}}});
  requests.push_back({"/observations", {{"hosts", std::move(hosts.leased)}}});
  add_daily_work(requests);
  return requests;
}

}  // namespace api
