// Children, free blocks, carving, and changes of a network.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

// The CIDRs of the objects in the answer, with blanks between; the reason where it is a refusal.
std::string cidrs(const http::Response& response) {
  if (response.status >= 400) return text_at(response, "reason");
  std::string cidrs;
  const auto body = parsed(response);
  for (const auto& one : body.as_array())
    cidrs += (cidrs.empty() ? "" : " ") + std::string(one.at("cidr").as_string());
  return cidrs;
}

std::string free_blocks(World& world, const std::string& query) {
  return cidrs(world.perform(get("networks/net-1/free" + query)));
}

std::string carve(World& world, const std::string& fields) {
  return cidrs(world.perform(post("networks/net-1/subnets", "{" + fields + "}")));
}

}  // namespace

TEST_CASE("free blocks are where neither children nor allocations are") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  CHECK(free_blocks(world, "") == "10.0.0.0/24");
  CHECK(free_blocks(world, "?prefix_length=25") == "10.0.0.0/25 10.0.0.128/25");
  world.perform(post("networks", R"({"cidr":"10.0.0.64/26"})"));
  world.perform(post("allocations", R"({"network_id":"net-1","ip":"10.0.0.200"})"));
  CHECK(free_blocks(world, "") ==
        "10.0.0.0/26 10.0.0.128/26 10.0.0.192/29 10.0.0.201/32 10.0.0.202/31 10.0.0.204/30 "
        "10.0.0.208/28 10.0.0.224/27");
  CHECK(free_blocks(world, "?limit=2") == "10.0.0.0/26 10.0.0.128/26");
  CHECK(free_blocks(world, "?prefix_length=26") == "10.0.0.0/26 10.0.0.128/26");
  CHECK(free_blocks(world, "?prefix_length=27&limit=3") ==
        "10.0.0.0/27 10.0.0.32/27 10.0.0.128/27");
  CHECK(free_blocks(world, "?prefix_length=25") == "");
  CHECK(free_blocks(world, "?prefix_length=24") == "INVALID_PARAMETER");
  CHECK(free_blocks(world, "?prefix_length=33") == "INVALID_PARAMETER");
  CHECK(free_blocks(world, "?limit=0") == "INVALID_PARAMETER");
  CHECK(cidrs(world.perform(get("networks/net-1/children"))) == "10.0.0.64/26");
  CHECK(cidrs(world.perform(get("networks/net-9/children"))) == "NETWORK_NOT_FOUND");
  CHECK(cidrs(world.perform(get("networks/net-9/free"))) == "NETWORK_NOT_FOUND");
}

TEST_CASE("a level of networks is listed by address, from any address on") {
  World world;
  for (const char* cidr : {"2001:db8::/32", "192.0.2.0/24", "10.0.0.0/8", "10.1.0.0/16",
                           "10.2.0.0/16", "10.2.3.0/24", "255.255.255.255/32"})
    world.perform(post("networks", fmt::format(R"({{"cidr":"{}"}})", cidr)));
  const auto list = [&](const char* path) { return cidrs(world.perform(get(path))); };
  CHECK(list("networks?parent=none") ==
        "10.0.0.0/8 192.0.2.0/24 255.255.255.255/32 2001:db8::/32");
  CHECK(list("networks?parent=none&from=11.0.0.0&limit=1") == "192.0.2.0/24");
  CHECK(list("networks?parent=none&from=::") == "2001:db8::/32");
  CHECK(list("networks/net-3/children") == "10.1.0.0/16 10.2.0.0/16");
  CHECK(list("networks/net-3/children?from=10.1.0.1") == "10.2.0.0/16");
  CHECK(list("networks/net-3/children?from=9.0.0.0") == "10.1.0.0/16 10.2.0.0/16");
  CHECK(list("networks/net-3/children?from=::1") == "INVALID_PARAMETER");
  CHECK(list("networks?parent=none&vrf=red") == "VRF_NOT_FOUND");
  CHECK(list("networks?parent=net-1") == "INVALID_PARAMETER");
  CHECK(list("networks?parent=none&tag=x") == "INVALID_PARAMETER");
  CHECK(list("networks?from=10.0.0.0") == "INVALID_PARAMETER");

  std::string pages;  // one network each
  std::string path = "networks?parent=none&limit=1";
  for (int page = 0; page < 10 && !path.empty(); ++page) {
    const http::Response response = world.perform(get(path));
    pages += cidrs(response) + ";";
    const std::string link = header_of(response, "Link");
    path = link.empty() ? "" : link.substr(1, link.find('>') - 1);
  }
  CHECK(pages == "10.0.0.0/8;192.0.2.0/24;255.255.255.255/32;2001:db8::/32;");
}

TEST_CASE("networks come with their stats where these are wanted") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24","gateway":"10.0.0.1"})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.64/26"})"));
  world.perform(post("allocations", R"({"network_id":"net-1"})"));
  const std::string expected =
      boost::json::serialize(parsed(world.perform(get("networks/net-1/stats"))));
  for (const char* path : {"networks?stats=true", "networks?parent=none&stats=true"}) {
    const auto networks = parsed(world.perform(get(path)));
    CHECK(boost::json::serialize(networks.at(0).at("stats")) == expected);
  }
  const auto stats = parsed(world.perform(get("networks/net-1/stats")));
  CHECK(stats.at("delegated_ips") == 64);
  CHECK(stats.at("reserved_ips") == 65);  // and the gateway
  CHECK(!parsed(world.perform(get("networks"))).at(0).as_object().contains("stats"));
  CHECK(cidrs(world.perform(get("networks?stats=true&at=1"))) == "INVALID_PARAMETER");
}

TEST_CASE("the networks below one come with the free space between them") {
  World world;
  const auto create = [&](const char* cidr) {
    world.perform(post("networks", fmt::format(R"({{"cidr":"{}"}})", cidr)));
  };
  for (const char* cidr : {"10.0.0.0/24", "10.0.0.32/27", "10.0.0.64/27", "10.0.0.128/28"})
    create(cidr);
  world.perform(post("allocations", R"({"network_id":"net-1","ip":"10.0.0.200"})"));
  const auto rows = [&](const std::string& query) {  // as a tree shows them
    const http::Response response = world.perform(get("networks/net-1/children" + query));
    if (response.status != 200) return text_at(response, "reason");
    std::string text;
    const auto body = parsed(response);
    for (const auto& one : body.as_array()) {
      const auto& network = one.as_object();
      const auto free = [&](const char* name) {
        const auto* block = network.if_contains(name);
        return block ? "(" + std::string(block->as_string()) + ") " : "";
      };
      text += free("free_before") + std::string(network.at("cidr").as_string()) + " " +
              free("free_after");
    }
    return text;
  };
  CHECK(rows("") == "10.0.0.32/27 10.0.0.64/27 10.0.0.128/28 ");
  CHECK(rows("?free=true") ==
        "(10.0.0.0/27) 10.0.0.32/27 10.0.0.64/27 (10.0.0.96/27) 10.0.0.128/28 (10.0.0.160/27) ");
  CHECK(rows("?free=true&from=10.0.0.40") ==
        "10.0.0.64/27 (10.0.0.96/27) 10.0.0.128/28 (10.0.0.160/27) ");
  CHECK(rows("?free=true&at=3") == "INVALID_PARAMETER");

  std::string pages;  // one network each, while others write
  std::string path = "networks/net-1/children?free=true&limit=1";
  while (!path.empty()) {
    const http::Response response = world.perform(get(path));
    const auto body = parsed(response);
    for (const auto& [name, value] : body.at(0).as_object())
      if (name.starts_with("free_") || name == "cidr")
        pages += std::string(value.as_string()) + " ";
    const std::string link = header_of(response, "Link");
    path = link.empty() ? "" : link.substr(1, link.find('>') - 1);
    create("10.0.0.160/27");
  }
  CHECK(pages == "10.0.0.32/27 10.0.0.0/27 10.0.0.64/27 10.0.0.128/28 10.0.0.96/27 "
                 "10.0.0.224/27 ");
}

TEST_CASE("a map has cells of equal size, and a letter for each address where they are few") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.128/25"})"));
  world.perform(post("networks/net-1/reservations", R"({"start":"10.0.0.8","end":"10.0.0.9"})"));
  for (const char* ip : {"10.0.0.1", "10.0.0.2", "10.0.0.70"})
    world.perform(post("allocations", fmt::format(R"({{"network_id":"net-1","ip":"{}"}})", ip)));
  const auto map = [&](const std::string& query) {
    return boost::json::serialize(parsed(world.perform(get("networks/net-1/map" + query))));
  };
  CHECK(map("?cells=4") ==
        R"({"first":"10.0.0.0","last":"10.0.0.255","addresses_per_cell":"64",)"
        R"("allocated":[31,15,0,0],"delegated":[0,0,1000,1000],"reserved":[31,0,0,0],)"
        R"("covered":[0,0,1000,1000],"running_out":[0,0,0,0]})");
  CHECK(map("?first=10.0.0.0&last=10.0.0.15") ==
        R"({"first":"10.0.0.0","last":"10.0.0.15","addresses_per_cell":"1",)"
        R"("states":"-aa.....rr......","covered":[0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0],)"
        R"("running_out":[0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0]})");
  const auto reason = [&](const std::string& query) {
    return text_at(world.perform(get("networks/" + query)), "reason");
  };
  CHECK(reason("net-1/map?first=10.0.1.0") == "INVALID_PARAMETER");
  CHECK(reason("net-1/map?first=10.0.0.9&last=10.0.0.8") == "INVALID_PARAMETER");
  CHECK(reason("net-1/map?cells=4097") == "INVALID_PARAMETER");
  CHECK(reason("net-7/map") == "NETWORK_NOT_FOUND");
}

TEST_CASE("a map of ::/0 has cells, too") {
  World world;
  world.perform(post("networks", R"({"cidr":"::/0"})"));
  world.perform(post("networks", R"({"cidr":"8000::/1"})"));
  const auto map = parsed(world.perform(get("networks/net-1/map?cells=2")));
  CHECK(map.at("addresses_per_cell") == "170141183460469231731687303715884105728");
  CHECK(boost::json::serialize(map.at("delegated")) == "[0,1000]");
}

TEST_CASE("allocations of a network are listed from an address on") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  for (int i = 0; i < 5; ++i) world.perform(post("allocations", R"({"network_id":"net-1"})"));
  const auto ips = [&](const std::string& query) {
    std::string text;
    const auto body = parsed(world.perform(get("allocations?" + query)));
    if (!body.is_array()) return std::string(body.at("reason").as_string());
    for (const auto& one : body.as_array()) text += std::string(one.at("ip").as_string()) + " ";
    return text;
  };
  CHECK(ips("network_id=net-1&from=10.0.0.4") == "10.0.0.4 10.0.0.5 ");
  CHECK(ips("network_id=net-1&from=10.0.0.2&limit=1") == "10.0.0.2 ");
  CHECK(ips("network_id=net-1&from=10.0.0.4&sort=id") == "10.0.0.4 10.0.0.5 ");
  CHECK(ips("network_id=net-1&from=10.0.0.4&all=true") == "10.0.0.4 10.0.0.5 ");
  CHECK(ips("from=10.0.0.4") == "INVALID_PARAMETER");
}

TEST_CASE("networks are carved from the lowest free blocks, or from the smallest that have room") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.128/27"})"));
  CHECK(carve(world, R"("prefix_length":28,"strategy":"best","count":3)") ==
        "10.0.0.160/28 10.0.0.176/28 10.0.0.192/28");
  const auto made = world.perform(post(
      "networks/net-1/subnets", R"({"prefix_length":28,"description":"d","tags":["t"]})"));
  CHECK(cidrs(made) == "10.0.0.0/28");
  const auto body = parsed(made);
  CHECK(body.as_array()[0].at("parent_id").as_string() == "net-1");
  CHECK(body.as_array()[0].at("description").as_string() == "d");
  // All or none.
  const std::uint64_t digest = world.state.digest();
  CHECK(carve(world, R"("prefix_length":26,"count":3)") == "NETWORK_FULL");
  CHECK(carve(world, R"("prefix_length":24)") == "INVALID_ARGUMENT");
  CHECK(carve(world, R"("prefix_length":33)") == "INVALID_ARGUMENT");
  CHECK(carve(world, R"("count":1)") == "INVALID_FIELD");
  CHECK(carve(world, R"("prefix_length":26,"count":1001)") == "INVALID_FIELD");
  CHECK(carve(world, R"("prefix_length":26,"strategy":"last")") == "INVALID_FIELD");
  CHECK(world.state.digest() == digest);
  CHECK(cidrs(world.perform(post("networks/net-99/subnets", R"({"prefix_length":26})"))) ==
        "NETWORK_NOT_FOUND");
}

TEST_CASE("a network's description and tags are changed, what is left out stays") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24","description":"d","tags":["t"]})"));
  const auto patch = [&](const char* target, const char* body) {
    return world.perform(request(http::Method::patch, target, body));
  };
  world.now += 1000;
  const auto changed = patch("networks/net-1", R"({"description":"e"})");
  CHECK(changed.status == 200);
  CHECK(text_at(changed, "description") == "e");
  CHECK(text_at(changed, "tags") == R"(["t"])");
  CHECK(text_at(changed, "updated_at") == "2024-01-15T10:30:01Z");
  CHECK(text_at(patch("networks/net-1", R"({"description":null,"tags":null})"), "tags") == "[]");
  CHECK(text_at(world.perform(get("networks/net-1")), "description") == "");
  CHECK(text_at(patch("networks/net-1", R"({"tags":[""]})"), "reason") == "INVALID_FIELD");
  CHECK(text_at(patch("networks/net-9", R"({"tags":[]})"), "reason") == "NETWORK_NOT_FOUND");
}
