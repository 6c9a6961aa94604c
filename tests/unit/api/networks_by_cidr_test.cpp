// Tests that every route that accepts a network's id also accepts its CIDR.
#include <doctest/doctest.h>

#include "harness.hpp"

namespace networks_by_cidr_test {

using namespace api_test;

// 10.0.0.0/24 is net-1 in the default VRF and net-2 in blue. Only blue has 10.0.1.0/24, net-3.
void add_twins(World& world) {
  world.perform(post("vrfs", R"({"name":"blue"})"));
  add_network(world, "10.0.0.0/24");
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24","vrf":"blue"})"));
  world.perform(post("networks", R"({"cidr":"10.0.1.0/24","vrf":"blue"})"));
  world.perform(post("networks/net-2/reservations", R"({"start":"10.0.0.9"})"));
  world.perform(post("allocations", R"({"network_id":"net-2"})"));
}

TEST_CASE("a CIDR in the path gives the same response as the id") {
  using http::Method;
  const std::tuple<Method, std::string, std::string> requests[] = {
      {Method::get, "/stats", ""},
      {Method::get, "/usage", ""},
      {Method::get, "/children", ""},
      {Method::get, "/free", ""},
      {Method::get, "/map", ""},
      {Method::get, "/reservations", ""},
      {Method::get, "/reservations/res-1", ""},
      {Method::patch, "", R"({"description":"x"})"},
      {Method::post, "/subnets", R"({"prefix_length":26})"},
      {Method::post, "/split", R"({"prefix_length":25,"dry_run":true})"},
      {Method::post, "/reservations", R"({"start":"10.0.0.20"})"},
      {Method::delete_, "/reservations/res-1", ""},
      {Method::post, "/release", ""},
      {Method::delete_, "", ""}};
  World by_id;
  World by_cidr;
  add_twins(by_id);
  add_twins(by_cidr);
  for (const auto& [method, rest, body] : requests) {
    INFO(std::string(rest));
    CHECK(by_cidr.perform(request(method, "networks/10.0.0.0/24" + rest, body)).status == 400);
    CHECK(by_cidr.perform(request(method, "networks/10.9.0.0/24" + rest, body)).status == 404);
    CHECK(by_id.perform(request(method, "networks/net-2" + rest + "?vrf=blue", body)).status ==
          400);
    const auto expected = by_id.perform(request(method, "networks/net-2" + rest, body));
    const auto found =
        by_cidr.perform(request(method, "networks/10.0.0.0/24" + rest + "?vrf=blue", body));
    CHECK(expected.status < 300);
    CHECK(found.status == expected.status);
    CHECK(found.body == expected.body);
  }
}

TEST_CASE("parameters and bodies take a CIDR, also in a point-in-time read") {
  World world;
  add_twins(world);
  const std::string held = world.perform(get("allocations?network_id=net-2")).body;
  CHECK(world.perform(get("allocations?network_id=10.0.0.0%2F24&vrf=blue")).body == held);
  CHECK(world.perform(get("export?network_id=10.0.1.0/24")).status == 200);
  CHECK(reason(world, get("allocations?network_id=10.0.0.1/24")) == "INVALID_CIDR");
  world.now += 86'400'000;
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"10.0.1.0/24"})")),
                "network_id") == "net-3");
  CHECK(text_at(world.perform(post("networks/merge",
                                   R"({"vrf":"blue","ids":["10.0.0.0/24","net-3"]})")),
                "cidr") == "10.0.0.0/23");
  CHECK(world.perform(get("allocations?network_id=10.0.0.0/24&vrf=blue&at=2024-01-15")).body ==
        held);
  CHECK(parsed(world.perform(get("networks?at=2024-01-14"))).as_array().empty());
  CHECK(parsed(world.perform(get("networks?at=2024-01-16"))).as_array().size() == 2);
  CHECK(reason(world, get("networks?at=2024-02-30")) == "INVALID_PARAMETER");
}

TEST_CASE("a transaction takes CIDRs of existing networks and of networks that it creates") {
  World world;
  add_twins(world);
  const auto done = world.perform(post("transactions", R"({"operations":[
      {"op":"network.create","cidr":"10.7.0.0/24"},
      {"op":"reservation.create","network_id":"10.7.0.0/24","start":"10.7.0.1"},
      {"op":"allocation.create","network_id":"10.7.0.0/24"},
      {"op":"network.update","from_vrf":"blue","id":"10.0.0.0/24","description":"x"},
      {"op":"network.delete","id":"10.0.0.0/24","vrf":"default"}]})"));
  REQUIRE(done.status == 200);
  CHECK(parsed(done).at(2).at("ip") == "10.7.0.2");
  CHECK(parsed(done).at(3).at("id") == "net-2");
  CHECK(world.perform(get("networks/net-1")).status == 404);
  const auto refused = world.perform(post("transactions", R"({"operations":[
      {"op":"network.delete","id":"net-3"},{"op":"network.delete","id":"10.9.0.0/24"}]})"));
  CHECK(text_at(refused, "operation") == "1");
  CHECK(world.perform(get("networks/net-3")).status == 200);
}

TEST_CASE("a retry by CIDR gets its first outcome after the CIDR has changed its network") {
  World world;
  const auto remove = [&world](const char* key) {
    http::Request asked = del("networks/10.0.0.0/24");
    asked.headers = {{"Idempotency-Key", key}, {"If-Match", "\"2\""}};
    return world.perform(asked).status;
  };
  CHECK(remove("early") == 404);
  add_network(world, "10.0.0.0/24");
  CHECK(remove("early") == 404);
  CHECK(remove("key") == 204);
  CHECK(remove("key") == 204);
  add_network(world, "10.0.0.0/24");
  CHECK(remove("key") == 204);
  CHECK(remove("outdated") == 412);
  CHECK(world.perform(get("networks/net-2")).status == 200);
}

TEST_CASE("a limited token finds only its own networks by CIDR") {
  World world;
  add_twins(world);
  const api::Caller team{.vrfs = {ipam::vrf_default}};
  const auto stats = [&](const std::string& cidr) {
    return world.perform(api::route(get("networks/" + cidr + "/stats"), team));
  };
  CHECK(text_at(stats("10.0.0.0/24"), "network_id") == "net-1");
  CHECK(text_at(stats("10.0.1.0/24"), "detail") == "network not found: 10.0.1.0/24");
}

}  // namespace networks_by_cidr_test
