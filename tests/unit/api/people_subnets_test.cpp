// Tests everyday subnet changes: creating a subnet around existing hosts, deleting it, moving it to
// another VRF and emptying it. Also tests pools, and hostnames that are not valid DNS names.
#include <doctest/doctest.h>

#include "harness.hpp"

using namespace api_test;

namespace {

http::Response edit(World& world, const std::string& path, const std::string& body) {
  return world.perform(request(http::Method::patch, path, body));
}

// Creates a host in 10.60.0.0/16, and then the subnet 10.60.5.0/24 around it.
void fill_with_subnet(World& world) {
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.60.0.0/16"})")).status == 201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-1","ip":"10.60.5.10",)"
                                            R"("hostname":"web"})")).status == 201);
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.60.5.0/24"})")).status == 201);
}

std::string hosts_of(World& world, const std::string& network, const std::string& more = "") {
  const auto answer =
      parsed(world.perform(get("allocations?network_id=" + network + more)));
  std::string names;
  for (const auto& one : answer.as_array())
    names += (names.empty() ? "" : " ") + std::string(one.at("hostname").as_string());
  return names;
}

}  // namespace

TEST_CASE("a network is made around hosts, and says how many it has now") {
  World world;
  fill_with_subnet(world);
  CHECK(hosts_of(world, "net-1") == "");
  CHECK(hosts_of(world, "net-2") == "web");
  // Before the subnet was created, the host was in the parent network.
  CHECK(hosts_of(world, "net-1", "&at=2") == "web");
  const auto answer = world.perform(post("transactions",
      R"({"operations":[{"op":"network.delete","id":"net-2","allocations":"to_parent"},)"
      R"({"op":"network.create","cidr":"10.60.5.0/28"}]})"));
  REQUIRE(answer.status == 200);
  CHECK(parsed(answer).as_array()[1].at("moved_allocations").as_int64() == 1);
  CHECK(hosts_of(world, "net-3") == "web");
}

TEST_CASE("a network is deleted in favour of the one around it") {
  World world;
  fill_with_subnet(world);
  CHECK(text_at(world.perform(del("networks/net-2")), "reason") == "NETWORK_HAS_ALLOCATIONS");
  CHECK(text_at(world.perform(del("networks/net-2?allocations=away")), "reason") ==
        "INVALID_PARAMETER");
  CHECK(world.perform(del("networks/net-2?allocations=to_parent")).status == 204);
  CHECK(hosts_of(world, "net-1") == "web");
}

TEST_CASE("a network goes to another VRF with all that is in it") {
  World world;
  fill_with_subnet(world);
  REQUIRE(world.perform(post("vrfs", R"({"name":"blue"})")).status == 201);
  CHECK(text_at(edit(world, "networks/net-1", R"({"vrf":"red"})"), "reason") == "VRF_NOT_FOUND");
  CHECK(text_at(edit(world, "networks/net-1", R"({"vrf":"blue"})"), "vrf") == "blue");
  CHECK(text_at(world.perform(get("networks/net-2")), "vrf") == "blue");
  CHECK(text_at(world.perform(get("networks/net-2?at=3")), "vrf") == "default");
  CHECK(hosts_of(world, "net-2") == "web");
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.60.5.0/24"})")).status == 201);
  CHECK(text_at(edit(world, "networks/net-1", R"({"vrf":null})"), "reason") ==
        "NETWORK_IN_THE_WAY");
  CHECK(text_at(edit(world, "networks/net-2", R"({"vrf":null})"), "reason") == "NETWORK_EXISTS");
}

TEST_CASE("all allocations of a network are released at once") {
  World world;
  fill_with_subnet(world);
  CHECK(world.perform(post("networks/net-2/release", R"({"dry_run":true})")).body ==
        R"({"id":"net-2","released":1,"remaining":0})");
  CHECK(hosts_of(world, "net-2") == "web");
  CHECK(world.perform(post("networks/net-2/release")).body ==
        R"({"id":"net-2","released":1,"remaining":0})");
  CHECK(hosts_of(world, "net-2") == "");
  CHECK(text_at(world.perform(post("networks/net-9/release")), "reason") == "NETWORK_NOT_FOUND");
}

TEST_CASE("a pool hands out its first and its last address") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"203.0.113.0/30","pool":true,)"
                                         R"("comments":"two\nlines"})")).status == 201);
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"net-1","count":4})")), "ip") ==
        "203.0.113.0");
  const auto changed = edit(world, "networks/net-1", R"({"pool":null,"comments":null})");
  CHECK(changed.body.find("pool") == std::string::npos);
  CHECK(changed.body.find("comments") == std::string::npos);
  // The existing allocations remain.
  CHECK(text_at(world.perform(get("networks/net-1/stats")), "total_ips") == "4");
  CHECK(text_at(world.perform(get("addresses/203.0.113.3")), "status") == "allocated");
}

TEST_CASE("a host has a name as people write it, and an end as a time") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})")).status == 201);
  const auto made = world.perform(post("allocations",
      R"({"network_id":"net-1","name":"Printer 2nd floor","comments":"Toner: room 7",)"
      R"("expires_at":"2024-02-01T00:00:00Z"})"));
  CHECK(text_at(made, "hostname") == "");
  CHECK(text_at(made, "name") == "Printer 2nd floor");
  CHECK(text_at(made, "expires_at") == "2024-02-01T00:00:00Z");
  CHECK(parsed(world.perform(get("search?q=2ND%20floor"))).at("results").as_array().size() == 1);
  CHECK(parsed(world.perform(get("search?q=toner"))).at("results").as_array().size() == 1);
  const auto changed = edit(world, "allocations/alloc-1",
                            R"({"name":"*.apps.example.com","expires_at":null})");
  CHECK(text_at(changed, "name") == "*.apps.example.com");
  CHECK(text_at(changed, "expires_at") == "null");
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"net-1","ttl":60,)"
                                                  R"("expires_at":"2024-02-01T00:00:00Z"})")),
                "detail") == "give ttl or expires_at, not both");
  // A final dot is not part of a hostname.
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"net-1","hostname":"web."})")),
                "hostname") == "web");
  CHECK(parsed(world.perform(get("allocations?hostname=WEB."))).as_array().size() == 1);
}

TEST_CASE("a MAC address is found in any notation") {
  World world;
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})")).status == 201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-1",)"
                                            R"("metadata":{"mac":"00:1C:c4:78:ec:46"}})")).status ==
          201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-1",)"
                                            R"("description":"was 001c.c478.ec47"})")).status ==
          201);
  const auto found = [&](const std::string& text) {
    const auto results = parsed(world.perform(get("search?q=" + text))).at("results");
    return results.as_array().empty()
               ? std::string()
               : std::string(results.as_array()[0].at("allocation").at("id").as_string());
  };
  for (const char* mac : {"001c.c478.ec46", "00-1c-c4-78-ec-46", "001CC478EC46"})
    CHECK_MESSAGE(found(mac) == "alloc-1", mac);
  CHECK(found("00:1c:c4:78:ec:47") == "alloc-2");
  CHECK(found("00:1c:c4:78:ec:48") == "");
  CHECK(found("00:1c:c4") == "alloc-1");
}

TEST_CASE("a network whose children are full is full") {
  World world;
  for (const char* cidr : {"10.70.0.0/28", "10.70.0.0/29", "10.70.0.8/29"})
    REQUIRE(world.perform(post("networks", std::string(R"({"cidr":")") + cidr + "\"}")).status ==
            201);
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-2","count":6})")).status == 201);
  CHECK(text_at(world.perform(get("networks/net-1/stats")), "utilization_percent") == "50");
  REQUIRE(world.perform(post("allocations", R"({"network_id":"net-3","count":6})")).status == 201);
  const auto stats = world.perform(get("networks/net-1/stats"));
  CHECK(text_at(stats, "utilization_percent") == "100");
  CHECK(text_at(stats, "allocated_ips") == "0");
}
