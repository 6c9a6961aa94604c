// The rules of docs/reference/copies.md, one by one.
#include "copies.hpp"

namespace copy_tests {
namespace {

using namespace api_test;
using namespace api_test::copies;

struct OfficeWorld : GuardedWorld {
  OfficeWorld() {
    add(*this, R"("cidr":"10.0.0.0/8","status":"container")");
    add(*this, R"("cidr":"10.1.0.0/16","status":"container","description":"London",
                  "comments":"Head office","metadata":{"site":"London"})");
    succeed(*this, post("vlans", R"({"vid":20,"name":"office","metadata":{"site":"London"}})"));
    add(*this, R"("cidr":"10.1.20.0/24","description":"Office","gateway":"first","vlan":20,
                  "tags":["dhcp"],"quarantine_seconds":600,"strategy":"last",
                  "metadata":{"site":"London","role":"office"})");
    reserve(*this, "net-3", "10.1.20.2", "10.1.20.9", R"("reason":"Routers")");
    reserve(*this, "net-3", "10.1.20.50", "10.1.20.99", R"("tags":["dhcp"])");
    succeed(*this, allocation_in("net-3"));
  }

  http::Response copy(const std::string& fields, const std::string& route = "networks") {
    http::Response response = perform(post(route, "{" + fields + "}"));
    REQUIRE_MESSAGE(response.status < 300, response.body);
    return response;
  }
  std::string metadata_at(const std::string& cidr) {
    return text_in(network_at(*this, cidr), "metadata");
  }
};

constexpr const char* leeds =
    R"("cidr":"10.2.0.0/16","like":"10.1.0.0/16","metadata":{"site":"Leeds"})";

TEST_CASE("a copy lists its contents, has no hosts, and is undone as a whole") {
  OfficeWorld world;
  const std::string before = everything_in(world);
  const auto preview = parsed(world.copy(std::string(leeds) + R"(,"dry_run":true)"));
  CHECK((everything_in(world) == before));
  const http::Response response = world.copy(leeds);
  const auto copy = parsed(response);
  CHECK(warnings_of(response) == "");
  CHECK(preview.at("contents").at("reservations").as_array().size() == 2);
  CHECK(text_in(copy, "status") == "container");
  CHECK(text_in(copy, "description") + text_in(copy, "comments") == "");
  CHECK(text_in(copy, "children_count") == "1");
  CHECK(copy.at("contents").at("networks").at(0) == network_at(world, "10.2.20.0/24"));
  CHECK(layout_of(world, "10.2.20.0/24") == "10.2.20.1 10.2.20.2-10.2.20.9 10.2.20.50-10.2.20.99");
  CHECK(parsed(world.perform(get("allocations"))).as_array().size() == 1);

  const std::string vlans = world.perform(get("vlans")).body;
  CHECK(has(vlans, R"("group":"Leeds")"));
  succeed(world, world.undo_of_last_write());
  CHECK(parsed(world.perform(get("networks"))).as_array().size() == 3);
  CHECK_FALSE(has(world.perform(get("vlans")).body, "Leeds"));
  world.copy(leeds);  // The quarantine of the pool is no obstacle.
}

TEST_CASE("the request's options replace the model's, even if they are empty") {
  OfficeWorld world;
  succeed(world, patch("networks/net-3", R"({"status":"reserved","threshold_percent":70})"));
  const auto plain = parsed(world.copy(R"("cidr":"10.1.21.0/24","like":"net-3")"));
  for (const char* name : {"tags", "quarantine_seconds", "strategy", "threshold_percent"})
    CHECK(plain.at(name) == network_at(world, "net-3").at(name));
  CHECK(text_in(plain, "status") == "active");
  CHECK(text_in(plain, "metadata") == R"({"role":"office"})");

  const auto response = world.copy(R"("cidr":"10.1.22.0/24","like":"net-3","tags":[],"vlan":null,
      "gateway":null,"quarantine_seconds":null,"strategy":"first","threshold_percent":null,
      "metadata":{"role":"guest"})");
  CHECK(warnings_of(response) == "");
  CHECK(text_at(response, "tags") == "[]");
  CHECK(text_at(response, "metadata") == R"({"role":"guest"})");
  for (const char* name : {"gateway", "quarantine_seconds", "threshold_percent"})
    CHECK(text_in(parsed(response), name) == "");

  const auto carved = parsed(
      world.copy(R"("like":"net-3","gateway":"last","strategy":"best")", "networks/net-2/subnets"));
  CHECK(text_in(carved.at(0), "gateway") == "10.1.23.254");
  CHECK(text_in(carved.at(0), "strategy") == "last");
  CHECK(has(text_in(carved.at(0), "metadata"), R"("site":"London")"));
}

TEST_CASE("deprecated and foreign subnets are skipped with their contents") {
  OfficeWorld world;
  add(world, R"("cidr":"10.1.30.0/24","status":"deprecated")");
  add(world, R"("cidr":"10.1.30.0/25")");
  add(world, R"("cidr":"10.1.31.0/24","metadata":{"site":"Paris"})");
  add(world, R"("cidr":"10.1.32.0/24","metadata":{"tenant":"Acme"})");
  add(world, R"("cidr":"10.1.33.0/24","status":"reserved")");
  const http::Response response = world.copy(leeds);
  CHECK(has(warnings_of(response), "3 subnets were not copied"));
  CHECK(parsed(response).at("contents").at("networks").as_array().size() == 2);
  CHECK(text_in(network_at(world, "10.2.33.0/24"), "status") == "reserved");
  CHECK(world.metadata_at("10.2.33.0/24") == R"({"site":"Leeds"})");
}

TEST_CASE("a gateway in a subnet is reserved again under the name of the copy") {
  OfficeWorld world;
  add(world, R"("cidr":"10.5.0.0/24","gateway":"first")");
  add(world, R"("cidr":"10.5.0.0/28")");
  const auto copy = parsed(world.copy(R"("cidr":"10.6.0.0/24","like":"10.5.0.0/24")"));
  const auto& ranges = copy.at("contents").at("reservations").as_array();
  REQUIRE(ranges.size() == 1);
  CHECK(has(text_in(ranges.front(), "reason"), "Gateway of 10.6.0.0/24"));
}

TEST_CASE("two LANs never share a VLAN through a copy") {
  OfficeWorld world;
  const auto lost = [&world](const std::string& cidr, const std::string& site) {
    const auto response = world.copy(
        fmt::format(R"("cidr":"{}","like":"net-3","metadata":{{"site":"{}"}})", cidr, site));
    const bool has_vlan = has(world.metadata_at(cidr), R"("vlan":"20")");
    CHECK(has(warnings_of(response), "no VLAN where the model has VLAN 20 in London") != has_vlan);
    return !has_vlan;
  };
  CHECK(lost("10.1.21.0/24", "London"));
  CHECK_FALSE(lost("10.2.20.0/24", "Leeds"));
  CHECK(lost("10.2.21.0/24", "Leeds"));
  succeed(world, post("vlans", R"({"vid":20,"name":"cameras","metadata":{"site":"York"}})"));
  CHECK(lost("10.3.20.0/24", "York"));
  succeed(world, post("vlans", R"({"vid":20,"name":"office","metadata":{"site":"Hull"}})"));
  add(world, R"("cidr":"fd00::/64","vlan":20,"metadata":{"site":"Hull"})");
  CHECK_FALSE(lost("10.4.20.0/24", "Hull"));

  const auto pair = parsed(world.copy(R"("like":"net-3","count":2,"metadata":{"site":"Bath"})",
                                      "networks/net-1/subnets"));
  CHECK(has(text_in(pair.at(0), "metadata"), "vlan"));
  CHECK_FALSE(has(text_in(pair.at(1), "metadata"), "vlan"));
}

TEST_CASE("a copy takes the model's settings, but not the metadata that identifies it") {
  OfficeWorld world;
  succeed(world, post("custom-fields", R"({"key":"stage","kinds":["network"],"inherited":true})"));
  succeed(world, post("custom-fields", R"({"key":"floor","kinds":["network"]})"));
  succeed(world, patch("networks/net-2", R"({"metadata":{"stage":"prod","dhcp.lease":"3600"}})"));
  succeed(world, patch("networks/net-3", R"({"metadata":{"stage":"prod","floor":"2",
      "dhcp.lease":"600","dhcp.dns":"9.9.9.9, 10.1.0.53","dhcp.ntp":"10.11.0.1",
      "dns.domain":"lon.example.com","ansible_subnet":"office"}})"));
  add(world, R"("cidr":"10.2.0.0/15","metadata":{"stage":"test"})");
  const std::string warnings = warnings_of(world.copy(leeds));
  CHECK(world.metadata_at("10.2.20.0/24") ==
        R"({"dhcp.dns":"9.9.9.9, 10.1.0.53","dhcp.lease":"600","dhcp.ntp":"10.11.0.1",)"
        R"("dns.domain":"lon.example.com","floor":"2","role":"office","site":"Leeds",)"
        R"("stage":"test","vlan":"20","vlan_name":"office"})");
  CHECK(std::ranges::count(warnings, '\n') == 1);
  CHECK(has(warnings, "not copied: ansible_subnet."));
  CHECK(has(warnings, ": dhcp.dns=9.9.9.9, 10.1.0.53, dns.domain=lon.example.com."));

  add(world, R"("cidr":"10.9.0.0/16","metadata":{"dns.domain":"york.example.com"})");
  reserve(world, "net-3", "10.1.20.10", "10.1.20.11", R"("reason":"Peers of 10.1.20.1.")");
  const std::string in_york = warnings_of(world.copy(R"("cidr":"10.9.1.0/24","like":"net-3")"));
  CHECK_FALSE(has(world.metadata_at("10.9.1.0/24"), "dns.domain"));
  CHECK(has(in_york, "replace the model's: dns.domain."));
  CHECK(has(in_york, "reason=Peers of 10.1.20.1."));

  // Beside its model, a copy keeps what the model overrides.
  succeed(world, patch("networks/net-3", R"({"metadata":{"stage":"lab"}})"));
  world.copy(R"("cidr":"10.1.21.0/24","like":"net-3")");
  CHECK(has(world.metadata_at("10.1.21.0/24"), R"("dhcp.lease":"600")"));
  CHECK(has(world.metadata_at("10.1.21.0/24"), R"("stage":"lab")"));
}

TEST_CASE("a copy of another size keeps the distances from the start and the end") {
  OfficeWorld world;
  const std::string model = add(world, R"("cidr":"10.5.0.0/24","gateway":"last")");
  reserve(world, model, "10.5.0.1", "10.5.0.3", R"("metadata":{"prefix_length":"24"})");
  reserve(world, model, "10.5.0.250", "10.5.0.254");
  const auto like_model = [&](const std::string& cidr) {
    return post("networks", fmt::format(R"({{"cidr":"{}","like":"{}"}})", cidr, model));
  };
  CHECK(has(succeed(world, like_model("10.5.1.0/24")), R"("prefix_length":"24")"));
  CHECK_FALSE(has(succeed(world, like_model("10.5.2.0/23")), "prefix_length"));
  CHECK(layout_of(world, "10.5.2.0/23") == "10.5.3.254 10.5.2.1-10.5.2.3 10.5.3.250-10.5.3.254");
  succeed(world, like_model("10.5.4.0/28"));
  CHECK(layout_of(world, "10.5.4.0/28") == "10.5.4.14 10.5.4.1-10.5.4.3 10.5.4.10-10.5.4.14");
  check_refused(world, like_model("10.5.5.0/29"), "10.5.0.250-10.5.0.254 would overlap the");
  check_refused(world, like_model("10.5.5.0/30"), "10.5.0.1-10.5.0.3 does not fit into a /30");

  const std::string lan = add(world, R"("cidr":"10.6.0.0/24","gateway":"last")");
  reserve(world, lan, "10.6.0.20", "10.6.0.62", R"("tags":["dhcp"])");
  const auto like_lan = [](int length, const std::string& more = {}) {
    return post("networks/net-1/subnets",
                fmt::format(R"({{"like":"10.6.0.0/24","prefix_length":{}{}}})", length, more));
  };
  check_refused(world, like_lan(27), "the DHCP pool 10.6.0.20-10.6.0.62 does not fit");
  check_refused(world, like_lan(26), "the gateway would lie inside the DHCP pool");
  succeed(world, like_lan(26, R"(,"gateway":"first")"));
  CHECK(layout_of(world, "10.0.0.0/26") == "10.0.0.1 10.0.0.20-10.0.0.62");
  check_refused(world, post("networks", R"({"cidr":"10.8.0.0/15","like":"net-2"})"),
                "has subnets, so its copy cannot be a /15: request a /16");
}

TEST_CASE("a subnet inside a copy keeps its overrides, which version 10 replaces") {
  const auto copy_office = [](OfficeWorld& world) {
    succeed(world, patch("networks/net-2", R"({"metadata":{"dhcp.dns":"10.1.1.53"}})"));
    add(world, R"("cidr":"10.1.90.0/24","metadata":{"dhcp.dns":"192.0.2.53"})");
    add(world, R"("cidr":"10.1.91.0/24","metadata":{"dhcp.dns":"10.1.1.53","dhcp.lease":"600"})");
    return warnings_of(world.copy(R"("cidr":"10.2.0.0/16","like":"net-2",
        "metadata":{"site":"Leeds","dhcp.dns":"10.2.1.53","dhcp.lease":"3600"})"));
  };
  OfficeWorld world;
  CHECK(copy_office(world) == "");
  CHECK(world.metadata_at("10.2.90.0/24") == R"({"dhcp.dns":"192.0.2.53","site":"Leeds"})");
  CHECK(world.metadata_at("10.2.91.0/24") == R"({"dhcp.lease":"600","site":"Leeds"})");

  OfficeWorld older;
  older.version = older.rules = 10;
  CHECK(has(copy_office(older), "replace the model's: dhcp.dns, dhcp.lease."));
  CHECK(older.metadata_at("10.2.90.0/24") == R"({"site":"Leeds"})");
  CHECK(older.metadata_at("10.2.91.0/24") == R"({"site":"Leeds"})");
}

// The model is in 10.5.0.0/24, and its copy begins at 10.6.0.0.
struct ResizedCopy {
  int model_length;
  int gateway;
  std::vector<std::pair<int, int>> reservations;
  int length;
  std::string more = {};  // These are further fields of the request.
  bool has_pool = false;  // The first reservation is a DHCP pool.

  // Returns the layout without the first two octets, or the error.
  std::string result(ipam::CommandVersion version = ipam::command_version_latest) const {
    World world;
    world.version = world.rules = version;
    const auto address = [](int offset) { return fmt::format("10.5.0.{}", offset); };
    add(world,
        fmt::format(R"("cidr":"10.5.0.0/{}","gateway":"{}")", model_length, address(gateway)));
    for (const auto& range : reservations)
      reserve(world, "net-1", address(range.first), address(range.second),
              has_pool && range == reservations.front() ? R"("tags":["dhcp"])" : "");
    const http::Response response = world.perform(post(
        "networks", fmt::format(R"({{"cidr":"10.6.0.0/{}","like":"net-1"{}}})", length, more)));
    if (response.status >= 400) return text_at(response, "detail");
    std::string layout = layout_of(world, "net-2");
    while (has(layout, "10.6.")) layout.erase(layout.find("10.6."), 5);
    return layout;
  }
};

TEST_CASE("the parts that adjoin the end of a model move with it, except in version 10") {
  const ResizedCopy routers{24, 254, {{240, 248}, {250, 251}, {252, 253}}, 23};
  CHECK(routers.result() == "1.254 0.240-0.248 1.250-1.251 1.252-1.253");
  CHECK(routers.result(10) == "1.254 0.240-0.248 0.250-0.251 0.252-0.253");
  const ResizedCopy smaller{24, 254, {{252, 253}}, 26};
  CHECK(smaller.result() == "0.62 0.60-0.61");
  CHECK(has(smaller.result(10), "10.5.0.252-10.5.0.253 does not fit into a /26"));
  CHECK(ResizedCopy{24, 252, {{250, 251}, {253, 254}}, 23}.result() ==
        "1.252 1.250-1.251 1.253-1.254");
  CHECK(ResizedCopy{24, 254, {{252, 253}}, 23, R"(,"gateway":"last")"}.result() ==
        "1.254 1.252-1.253");
  CHECK(ResizedCopy{24, 254, {{252, 253}, {255, 255}}, 23, R"(,"pool":true)"}.result() ==
        "1.254 1.252-1.253 1.255-1.255");
  CHECK(has(ResizedCopy{24, 254, {{200, 253}}, 27}.result(), "does not fit into a /27"));
}

TEST_CASE("a DHCP pool and the parts at the start of a model do not move with its end") {
  CHECK(ResizedCopy{24, 254, {{100, 251}, {252, 253}}, 23, "", true}.result() ==
        "1.254 0.100-0.251 1.252-1.253");
  CHECK(ResizedCopy{24, 254, {{1, 253}}, 23}.result() == "1.254 0.1-0.253");
  CHECK(ResizedCopy{24, 1, {{1, 254}}, 23}.result() == "0.1 0.1-0.254");
  CHECK(ResizedCopy{30, 1, {{2, 2}}, 29}.result() == "0.1 0.2-0.2");
  CHECK(ResizedCopy{29, 3, {{1, 2}, {4, 6}}, 28}.result() == "0.3 0.1-0.2 0.12-0.14");
}

TEST_CASE("parts that connect both ends of a model move only with a gateway at the end") {
  CHECK(ResizedCopy{29, 1, {{2, 3}, {4, 6}}, 28}.result() == "0.1 0.2-0.3 0.12-0.14");
  CHECK(ResizedCopy{24, 1, {{2, 9}, {10, 199}, {200, 249}, {250, 254}}, 23}.result() ==
        "0.1 0.2-0.9 0.10-0.199 0.200-0.249 1.250-1.254");
  CHECK(ResizedCopy{24, 254, {{1, 9}, {10, 251}, {252, 253}}, 23}.result() ==
        "1.254 0.1-0.9 0.10-0.251 1.252-1.253");
}

TEST_CASE("version 10 keeps its words for parts that collide") {
  CHECK(has(ResizedCopy{24, 254, {{1, 3}, {250, 254}}, 29}.result(10),
            "254 after the reservation 10.5.0.1-10.5.0.3 does not fit into a /29: choose a"));
  CHECK(has(ResizedCopy{24, 254, {{2, 14}}, 28, "", true}.result(10),
            "the gateway beside the DHCP pool 10.5.0.2-10.5.0.14 does not fit into a /28"));
}

TEST_CASE("a copied gateway enters no other reservation, except in version 10") {
  const ResizedCopy link{30, 1, {{2, 2}}, 31};
  CHECK(has(link.result(), "the gateway would lie inside the reservation 10.5.0.2 in a /31:"));
  CHECK(link.result(10) == "0.1 0.1-0.1");
  CHECK(ResizedCopy{30, 1, {{2, 2}}, 31, R"(,"gateway":"first")"}.result() == "0.0 0.1-0.1");
}

TEST_CASE("the first address of a /31 becomes the first usable one, except in version 10") {
  const ResizedCopy link{31, 0, {{1, 1}}, 24};
  CHECK(link.result() == "0.1 0.2-0.2");
  CHECK(has(link.result(10), "the gateway 10.5.0.0 does not fit into a /24"));
  CHECK(ResizedCopy{31, 1, {{0, 0}}, 30}.result() == "0.2 0.1-0.1");
}

TEST_CASE("a copy needs an empty block and a model of its family") {
  OfficeWorld world;
  const auto like = [](const std::string& cidr, const std::string& model) {
    return post("networks", fmt::format(R"({{"cidr":"{}","like":"{}"}})", cidr, model));
  };
  succeed(world, allocation_in("net-2", R"("ip":"10.1.1.7","force":true)"));
  reserve(world, "net-2", "10.1.2.5", "10.1.2.6");
  add(world, R"("cidr":"10.1.3.64/26")");
  check_refused(world, like("10.1.1.0/24", "net-3"), "has the host 10.1.1.7");
  check_refused(world, like("10.1.2.0/24", "net-3"), "has the reservation 10.1.2.5-10.1.2.6");
  check_refused(world, like("10.1.3.0/24", "net-3"), "has the subnet 10.1.3.64/26");
  check_refused(world, like("10.1.20.0/24", "net-3"), "already exists");
  check_refused(world, post("networks/net-2/subnets", R"({"like":"net-2"})"), "a larger parent");
  check_refused(world, like("fd00::/120", "net-3"), "choose an IPv6 network as the model");
  check_refused(world, like("10.1.4.0/24", "10.1.99.0/24"), "10.1.99.0/24 does not exist");
  for (const char* invalid : {"", "net-0", "office", "10.1.20.0"})
    check_refused(world, like("10.1.4.0/24", invalid), "must be the ID or the CIDR");
  check_refused(world, like("10.1.4.0/24", "10.1.20.1/24"), "host bits are set");
}

TEST_CASE("a model is found in other VRFs, but only in those that the caller can read") {
  OfficeWorld world;
  for (const char* name : {"blue", "green"})
    succeed(world, post("vrfs", fmt::format(R"({{"name":"{}"}})", name)));
  const auto in_vrf = [](const char* vrf, const std::string& model, const char* cidr) {
    return post("networks",
                fmt::format(R"({{"cidr":"{}","vrf":"{}","like":"{}"}})", cidr, vrf, model));
  };
  const Credentials blue = world.token("blue", "editor", R"("vrfs":["blue"])");
  for (const char* hidden : {"net-3", "10.1.20.0/24", "net-99"})
    CHECK(text_at(world.as(blue, in_vrf("blue", hidden, "10.1.20.0/24")), "detail") ==
          fmt::format("nothing was created, because the model {} does not exist: give the ID or "
                      "the exact CIDR of a network",
                      hidden));
  succeed(world, in_vrf("blue", "10.1.20.0/24", "10.1.20.0/24"));
  world.check_allowed(blue, in_vrf("blue", "10.1.20.0/24", "10.1.21.0/24"));
  check_refused(world, in_vrf("green", "10.1.20.0/24", "10.1.20.0/24"),
                "give its ID, such as net-3 in VRF default or net-4 in VRF blue");
  succeed(world, in_vrf("green", "net-3", "10.1.20.0/24"));
}

TEST_CASE("each part of a copy needs a grant and its required fields") {
  OfficeWorld world;
  add(world, R"("cidr":"10.2.0.0/15","status":"container","metadata":{"site":"Leeds"})");
  const Credentials team = world.grant("leeds", "editor", R"("site":"Leeds")");
  const auto carve = [](const char* parent, const char* more = "") {
    return post(fmt::format("networks/{}/subnets", parent),
                fmt::format(R"({{"like":"net-2"{}}})", more));
  };
  world.check_forbidden(team, carve("net-1"));
  world.check_forbidden(team, carve("net-4", R"(,"metadata":{"site":"York"})"));
  world.check_forbidden(world.grant("hosts", "allocator"), carve("net-4"));
  world.check_allowed(team, carve("net-4"));
  CHECK(has(world.metadata_at("10.2.20.0/24"), R"("vlan":"20","vlan_name":"office")"));
  world.check_allowed(team, world.undo_of_last_write());
  CHECK_FALSE(has(world.perform(get("vlans")).body, "Leeds"));

  succeed(world, post("custom-fields", R"({"key":"desk","kinds":["network"],"required":true})"));
  const auto with_desk = carve("net-4", R"(,"metadata":{"desk":"7"})");
  check_refused(world, with_desk, R"("desk" is required (in the copy of 10.1.20.0/24): correct)");
  succeed(world, patch("networks/net-3", R"({"metadata":{"desk":"1"}})"));
  succeed(world, with_desk);
}

TEST_CASE("a copy works with where, reuse, idempotency keys and transactions") {
  OfficeWorld world;
  add(world, R"("cidr":"fd00::/16","status":"container","metadata":{"site":"London"})");
  const auto order = post("networks/subnets", R"({"where":{"site":"London"},"like":"net-3",
      "description":"Second floor","vlan":21,"reuse":true})");
  const http::Response first = world.perform(with_key(order, "floor"));
  REQUIRE(first.status == 201);
  CHECK(warnings_of(first) == "");
  CHECK(world.perform(with_key(order, "floor")).body == first.body);
  const http::Response again = world.perform(order);
  CHECK(again.status == 200);
  CHECK(warnings_of(again) == "");
  CHECK(parsed(again).at(0).at("id") == parsed(first).at(0).at("id"));

  const auto transaction = [](const char* last) {
    return post("transactions", fmt::format(R"({{"operations":[
        {{"op":"network.create","cidr":"10.7.0.0/24"}},
        {{"op":"reservation.create","network_id":"$0.id","start":"10.7.0.1","end":"10.7.0.3"}},
        {{"op":"network.create","cidr":"10.7.1.0/24","like":"10.7.0.0/24"}},
        {{"op":"network.carve","id":"net-1","like":"$2.id"}},
        {{"op":"allocation.create","network_id":"$3.id"{}}}]}})",
                                            last));
  };
  check_refused(world, transaction(R"(,"ip":"10.0.0.2")"), "reserved");
  CHECK(text_in(parsed(world.perform(transaction(""))).at(4), "ip") == "10.0.0.4");
}

TEST_CASE("one write copies no more objects than a transaction has operations") {
  OfficeWorld world;
  const std::string model = add(world, R"("cidr":"10.9.0.0/22")");
  succeed(world, post("networks/" + model + "/subnets", R"({"prefix_length":32,"count":999})"));
  const std::string six = R"({"op":"network.carve","id":"net-1","like":"10.9.0.0/22","count":6})";
  check_refused(world, post("networks/net-1/subnets", R"({"like":"10.9.0.0/22","count":11})"),
                "copies at most 10000");
  check_refused(world, post("transactions", fmt::format(R"({{"operations":[{0},{0}]}})", six)),
                "copies at most 10000");
  succeed(world, post("networks/net-1/subnets", R"({"like":"10.9.0.0/22","count":10})"));
  succeed(world, world.undo_of_last_write());
}

}  // namespace
}  // namespace copy_tests
