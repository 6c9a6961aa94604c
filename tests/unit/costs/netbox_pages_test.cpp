// Tests that the pages of a NetBox list after the first are cheap to read, and that they are
// correct after any write.
#include <string>
#include <vector>

#include "counting_world.hpp"

using namespace api_test;

namespace {

void add_listed_hosts(CountingWorld& world, const char* network, int count) {
  world.must(
      post("allocations",
           fmt::format(R"({{"network_id":"{}","count":{},"contiguous":false}})", network, count)));
}

void add_listed_vlans(CountingWorld& world, int count) {
  world.must(transaction_of(count, [](int i) {
    return fmt::format(R"("op":"vlan.create","vid":{},"name":"v{}","metadata":{{"site":"s{}"}})",
                       1 + i % 10, i, i / 10);
  }));
}

std::string count_and_ids(const http::Response& page) {
  const boost::json::value body = parsed(page);
  std::string text = boost::json::serialize(body.at("count")) + ":";
  for (const auto& object : body.at("results").as_array())
    text += " " + boost::json::serialize(object.at("id"));
  return text;
}

// Returns a random write that may change a list. Many of these writes are refused, which is also
// worth testing.
http::Request random_list_change(base::Random& random) {
  const std::uint64_t number = 1 + random.below(320);
  const std::string network = fmt::format("networks/net-{}", number);
  const std::string cidr = nth_cidr(static_cast<int>(random.below(320)), 25);
  const std::vector<http::Request> choices = {
      post("networks", fmt::format(R"({{"cidr":"{}","tags":["x"]}})", cidr)),
      post("networks", R"({"cidr":"10.0.64.0/18","status":"container"})"),
      del(network),
      patch(network, R"({"vrf":"blue"})"),
      patch(network, R"({"tags":[],"status":"active"})"),
      patch(network, R"({"metadata":{"vlan":null,"site":null}})"),
      patch(network, R"({"metadata":{"site":"new"}})"),
      patch("networks/net-301", fmt::format(R"({{"cidr":"172.16.0.0/{}"}})", 20 + random.below(2))),
      patch("networks/net-301", number % 2 == 0 ? R"({"vrf":"blue"})" : R"({"vrf":"default"})"),
      post("allocations", R"({"network_id":"net-301","count":40,"contiguous":false})"),
      post(fmt::format("allocations/alloc-{}/release", number)),
      patch(fmt::format("allocations/alloc-{}", number), R"({"tags":["x"]})"),
      post("vlans", fmt::format(R"({{"vid":{}}})", number)),
      patch(fmt::format("vlans/vlan-{}", number), R"({"status":"deprecated"})"),
      patch(fmt::format("labels/label-{}", number), fmt::format(R"({{"slug":"z{}"}})", number))};
  return one_of(random, choices);
}

}  // namespace

TEST_CASE("a page of addresses takes one step after writes inside and outside of the list") {
  CountingWorld world;
  world.add_networks(2, {}, 24);
  world.must(post("networks", R"({"cidr":"172.16.0.0/12"})"));
  for (int i = 0; i < 5; ++i) add_listed_hosts(world, "net-3", 1000);
  const http::Request page = get("/api/ipam/ip-addresses/?limit=5&offset=4000");
  CHECK(world.turns_of(page) >= 5);
  world.must(patch("networks/net-3", R"({"description":"edited"})"));
  CHECK(world.turns_of(page) == 0);
  add_listed_hosts(world, "net-1", 3);
  world.must(post("allocations/alloc-2500/release"));
  CHECK(world.turns_of(page) == 0);
  CHECK(count_and_ids(world.last) == "5002: 3999 4000 4001 4002 4003");
}

TEST_CASE("pages and lookups of VLANs and sites do not visit all records") {
  CountingWorld world;
  add_listed_vlans(world, 3000);
  CHECK(world.turns_of(get("/api/ipam/vlans/?limit=2")) >= 3);
  world.must(del("vlans/vlan-7"));
  CHECK(world.turns_of(get("/api/ipam/vlans/?limit=2&offset=2500")) == 0);
  CHECK(count_and_ids(world.last) == "2999: 2502 2503");
  for (const char* const query : {"vid=3&site=s250", "name=v2502", "id=2503"}) {
    CHECK(world.turns_of(get(fmt::format("/api/ipam/vlans/?{}", query))) == 0);
    CHECK(count_and_ids(world.last) == "1: 2503");
  }
  CHECK(world.turns_of(get("vlans?vid=3&site=s250")) == 0);
  CHECK(parsed(world.last).as_array().size() == 1);
}

TEST_CASE("the first page of a list with an indexed filter takes one step") {
  CountingWorld world;
  world.must(post("networks", R"({"cidr":"10.0.0.0/8","status":"container"})"));
  world.add_networks(2500);
  world.must(patch("networks/net-2000", R"({"tags":["x"],"metadata":{"site":"a","vlan":"7"}})"));
  world.must(post("allocations", R"({"network_id":"net-2000","tags":["x"]})"));
  world.must(post("/api/ipam/ip-ranges/",
                  R"({"start_address":"10.9.0.10/24","end_address":"10.9.0.20/24"})"));
  for (const char* const target :
       {"prefixes/?tag=x", "prefixes/?site=a", "prefixes/?vlan_vid=7", "prefixes/?vlan_id=1",
        "ip-addresses/?tag=x", "ip-ranges/?contains=10.9.0.15", "aggregates/"}) {
    CAPTURE(target);
    CHECK(world.turns_of(get(fmt::format("/api/ipam/{}", target))) == 0);
    CHECK(text_at(world.last, "count") == "1");
  }
  CHECK(world.turns_of(get("/api/extras/custom-fields/")) == 0);
  CHECK(text_at(world.last, "count") == "3");
  world.must(patch("networks/net-2000", R"({"metadata":{"vlan":null}})"));
  CHECK(text_at(world.must(get("/api/extras/custom-fields/")), "count") == "2");
}

TEST_CASE("a page from repaired bookmarks equals the page that is counted from the beginning") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    CountingWorld world;
    world.must(post("vrfs", R"({"name":"blue"})"));
    world.must(transaction_of(300, [](int i) {
      return fmt::format(R"("op":"network.create","cidr":"{}","status":"container","tags":["x"],)"
                         R"("metadata":{{"site":"s{}","vlan":"5"}})",
                         nth_cidr(i), i);
    }));
    world.must(post("networks", R"({"cidr":"172.16.0.0/20"})"));
    add_listed_hosts(world, "net-301", 300);
    const std::vector<Credentials> callers = {
        world.token("all", "viewer"), world.token("team", "viewer", R"("vrfs":["default"])")};
    const std::vector<std::string> lists = {"ipam/prefixes/?",
                                            "ipam/prefixes/?tag=x&",
                                            "ipam/prefixes/?depth=0&",
                                            "ipam/prefixes/?site__isw=s&",
                                            "ipam/aggregates/?",
                                            "ipam/ip-addresses/?",
                                            "ipam/ip-addresses/?mask_length=20&",
                                            "ipam/ip-addresses/?tag__n=x&",
                                            "ipam/vlans/?",
                                            "ipam/vlans/?status=active&",
                                            "dcim/sites/?"};
    for (int round = 0; round < 120; ++round) {
      world.perform(random_list_change(random));
      const Credentials& who = one_of(random, callers);
      const std::string target =
          fmt::format("/api/{}limit=4&offset={}", one_of(random, lists), random.below(320));
      CAPTURE(target);
      REQUIRE(count_and_ids(world.must(get(target), who)) ==
              count_and_ids(world.as(who, get(target))));
    }
  };
  for_each_seed(3, run, costs_program);
}

TEST_CASE("a list is counted again after more changes than are remembered") {
  CountingWorld world;
  world.must(post("networks", R"({"cidr":"172.16.0.0/12"})"));
  add_listed_hosts(world, "net-1", 300);
  const http::Request page = get("/api/ipam/ip-addresses/?limit=1&offset=200");
  world.must(page);
  world.must(post("allocations/alloc-1/release"));
  for (std::size_t i = 0; i < ipam::recent_changes_max; ++i) world.state.recent_changes()->note({});
  CHECK(count_and_ids(world.must(page)) == "299: 202");
}
