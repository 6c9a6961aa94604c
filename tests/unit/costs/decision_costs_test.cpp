// Tests that the cost of a write depends only on what it changes, and not on how many other objects
// have the same tag, site or other value.
#include <ctime>
#include <string>
#include <vector>

#include "counting_world.hpp"
#include "ipam/index/catalog/catalog.hpp"

using namespace api_test;

namespace {

http::Request allocations_where(int count, const std::string& where) {
  return transaction_of(count, [&](int) { return R"("op":"allocation.create","where":)" + where; });
}

std::string random_selection(base::Random& random) {
  const std::string where = one_of<std::string>(
      random, {R"({"tenant":"a"})", R"({"tenant":"b","tag":"x"})", R"({"tag":"x","vrf":"blue"})",
               R"({"site":"s","within":"10.0.4.0/22"})", R"({"status":"active"})"});
  if (random.below(4) == 0)
    return R"("op":"network.carve","prefix_length":30,"tags":["x"],"where":)" + where;
  return fmt::format(R"("op":"allocation.create","count":{},"where":{})", 1 + random.below(3),
                     where);
}

std::string random_selected_network(base::Random& random, int number) {
  return fmt::format(R"("op":"network.create","cidr":"{}","vrf":"{}","tags":[{}],"metadata":{})",
                     nth_cidr(number / 2 * 7 % 20, random.below(2) == 0 ? 28 : 29),
                     number % 2 == 0 ? "default" : "blue", random.below(3) != 0 ? R"("x")" : "",
                     one_of<std::string>(
                         random, {R"({"tenant":"a"})", R"({"tenant":"b"})",
                                  R"({"tenant":"b","site":"s"})", R"({"tenant":"a","site":"s"})"}));
}

}  // namespace

TEST_CASE("an allocation by attribute does not visit the matching networks after the chosen one") {
  CountingWorld world;
  world.add_networks(300, R"("tags":["x"],"metadata":{"tenant":"Acme"})");
  CHECK(world.steps_of(allocations_where(1, R"({"tenant":"Acme"})")) <= 2);
  CHECK(world.steps_of(allocations_where(50, R"({"tenant":"Acme","tag":"x"})")) <= 150);
  world.version = world.rules = 3;
  CHECK(world.steps_of(allocations_where(2, R"({"tenant":"Acme"})")) == 600);
}

TEST_CASE("the operations of a transaction pass each full network only once") {
  for (const char* const where : {R"({"tenant":"Acme"})", R"({"status":"active"})"}) {
    CountingWorld world;
    world.add_networks(100, R"("metadata":{"tenant":"Acme"})", 30);
    CHECK(world.steps_of(allocations_where(190, where)) <= 3 * 190);
    const http::Response full = world.perform(allocations_where(11, where));
    CHECK(text_at(full, "detail").find("none of the 100 networks") != std::string::npos);
  }
}

TEST_CASE("a transaction goes back to an address that it has released only if no other is free") {
  CountingWorld world;
  world.add_networks(2, R"("tags":["x"])", 30);
  world.must(transaction_of(6, [](int i) {
    // Without different hostnames, the release would count as the end of a move.
    if (i == 0) return R"("op":"allocation.create","where":{"tag":"x"},"hostname":"old")";
    return i == 3 ? R"("op":"allocation.release","id":"$0.id")"
                  : R"("op":"allocation.create","where":{"tag":"x"})";
  }));
  CHECK(world.state.allocation(ipam::AllocationId(4)).value().network_id == ipam::NetworkId(2));
  CHECK(world.state.allocation(ipam::AllocationId(5)).value().network_id == ipam::NetworkId(1));
}

TEST_CASE("the ordered search chooses the same networks as the search of command version 3") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    CountingWorld ordered;
    CountingWorld plain;
    ordered.version = ordered.rules = 7;  // Later versions choose other parents for subnets.
    plain.version = plain.rules = 3;
    const auto on_both = [&](const http::Request& request) {
      const http::Response one = ordered.perform(request);
      const http::Response other = plain.perform(request);
      REQUIRE_MESSAGE(one.status == other.status, one.body, other.body);
      return one.status < 300;
    };
    REQUIRE(on_both(post("vrfs", R"({"name":"blue"})")));
    REQUIRE(on_both(transaction_of(40, [&](int i) { return random_selected_network(random, i); })));
    for (int round = 0; round < 12; ++round) {
      on_both(transaction_of(6, [&](int) { return random_selection(random); }));
      on_both(patch(fmt::format("networks/net-{}", 1 + random.below(40)),
                    one_of<std::string>(random, {R"({"vrf":"blue"})", R"({"tags":["x"]})",
                                                 R"({"metadata":{"tenant":"a"}})"})));
    }
    REQUIRE(ordered.state.allocation_count() == plain.state.allocation_count());
    CHECK(ordered.state.allocation_count() > 0);
    ordered.state.for_each_allocation([&](const ipam::Allocation& one) {
      CHECK(plain.state.allocation(one.id).value().network_id == one.network_id);
    });
  };
  for_each_seed(10, run, costs_program);
}

TEST_CASE("an allocation by attribute skips the networks that no grant of the caller covers") {
  CountingWorld world;
  world.add_networks(300, R"("tags":["office"])");
  world.must(post("networks", R"({"cidr":"10.0.240.0/22","metadata":{"site":"Oslo"}})"));
  const Credentials site = world.grant("site", "allocator", R"("site":"Oslo")");
  const Credentials block = world.grant("block", "allocator", R"("within":"10.1.8.0/22")");
  for (const char* const where : {R"({"tag":"office"})", R"({"status":"active"})"}) {
    const http::Request request = post("allocations", fmt::format(R"({{"where":{}}})", where));
    CHECK(world.steps_of(request, site) < 30);
    CHECK(text_at(world.last, "ip").starts_with("10.0.240."));
    CHECK(world.steps_of(request, block) < 30);
    CHECK(text_at(world.last, "ip").starts_with("10.1.8."));
  }
}

TEST_CASE("the next free VID takes one step, however many lower ones are used") {
  CountingWorld world;
  const auto next_vlans = [](int count) {
    return transaction_of(count, [](int) { return R"("op":"vlan.create","group":"g")"; });
  };
  CHECK(world.steps_of(next_vlans(200)) == 200);
  for (const std::uint32_t vid : {1U, 63U, 64U, 128U, 200U}) {
    const ipam::VlanId id = world.state.catalog().vlan(ipam::VlanPlace{"g", vid})->id;
    world.must(del("vlans/" + ipam::to_string(id)));
    CHECK(text_at(world.must(post("vlans", R"({"group":"g"})")), "vid") == std::to_string(vid));
  }
  world.version = world.rules = 3;
  CHECK(world.steps_of(next_vlans(2)) == 200 + 201);
}

TEST_CASE("a limited token's assignment of a VLAN costs about as much as an admin's") {
  CountingWorld world;
  world.must(post("vrfs", R"({"name":"blue"})"));
  for (const char* const body : {R"({"vid":10})", R"({"vid":20})"}) world.must(post("vlans", body));
  world.add_networks(1000, R"("vlan":"vlan-2")");
  world.must(post("networks", R"({"cidr":"192.168.0.0/24","vrf":"blue","vlan":"vlan-2"})"));
  world.add_networks(1000, R"("vrf":"blue","tags":["link"])");
  const Credentials team = world.token("team", "editor", R"("vrfs":["blue"])");
  // Compare processor times, because the state machine counts no steps for the VLAN permission
  // check.
  const auto time_of = [&world](const char* vlan, const Credentials& who) {
    const std::string body = fmt::format(
        R"({{"op":"network.update","where":{{"tag":"link"}},"set":{{"vlan":"{}"}}}})", vlan);
    const std::clock_t before = std::clock();
    CHECK(text_at(world.must(post("bulk", body), who), "count") == "1000");
    return std::clock() - before;
  };
  const std::clock_t usual = time_of("vlan-1", {});
  CHECK(time_of("vlan-2", team) < 4 * usual);
}

TEST_CASE("networks that change to a VLAN without a name do not search all of its networks") {
  CountingWorld world;
  world.must(post("networks", R"({"cidr":"192.168.0.0/24","metadata":{"vlan":"20"}})"));
  world.add_networks(200, R"("tags":["x"],"metadata":{"vlan":"10","vlan_name":"old"})");
  CHECK(world.steps_of(post(
            "bulk", R"({"op":"network.update","where":{"tag":"x"},"set":{"vlan":"vlan-1"}})")) <
        400);
}

TEST_CASE("a team finds its own network in a shared VLAN without visiting the others") {
  CountingWorld world;
  world.must(post("vlans", R"({"vid":10})"));
  world.add_networks(200, R"("vlan":"vlan-1")");
  world.must(post("networks", R"({"cidr":"172.16.0.0/24","vlan":"vlan-1"})"));
  const Credentials team = world.grant("team", "editor", R"("within":"172.16.0.0/12")");
  const http::Request request = transaction_of(100, [](int i) {
    return fmt::format(R"("op":"network.create","cidr":"172.17.{}.0/24","vlan":"vlan-1")", i);
  });
  CHECK(world.steps_of(request, team) < 100 * 30);
  CHECK(world.steps_of(post("networks", R"({"cidr":"172.18.0.0/24","vlan":"vlan-1"})"), team) < 30);
}

TEST_CASE("a bulk change stores one byte for each object under its idempotency key") {
  CountingWorld world;
  world.add_networks(100, fmt::format(R"("tags":["x"],"comments":"{}")", std::string(1000, 'c')));
  const http::Request request = with_key(
      post("bulk", R"({"op":"network.update","where":{"tag":"x"},"add_tags":["y"]})"), "key");
  const std::string first = world.must(request).body;
  CHECK(world.state.key_usage().bytes < 1000);
  CHECK(world.must(request).body == first);
  CHECK(header_of(world.last, "Idempotent-Replayed") == "true");
}
