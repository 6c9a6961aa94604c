// Tests that a read with a small result does not scan the rest of the address plan.
#include <string>
#include <vector>

#include "api/filter/candidates.hpp"
#include "api/filter/filter_parameters.hpp"
#include "counting_world.hpp"
#include "ipam/index/prefix_tree.hpp"

using namespace api_test;

namespace {

void count_loaded_networks(CountingWorld& world, std::size_t& loaded) {
  world.on_answer = [&loaded](const ipam::HistoryAnswer& answer) {
    if (const auto* piece = std::get_if<ipam::PieceAt<ipam::Network>>(&answer))
      loaded += piece->objects.size();
  };
}

}  // namespace

TEST_CASE("the sums of a prefix are computed again only for the prefixes that have changed") {
  std::vector<ipam::U128> values(100, 1);
  ipam::PrefixTree<ipam::U128> tree;
  const auto prefix_of = [](std::size_t i) {
    return *ipam::parse_prefix(nth_cidr(static_cast<int>(i)));
  };
  for (std::size_t i = 0; i < values.size(); ++i) tree.insert(prefix_of(i), &values[i]);
  std::size_t visits = 0;
  const auto total = [&] {
    const auto own = [&visits](ipam::U128 value) {
      ++visits;
      return ipam::PrefixSums{value, 0};
    };
    return static_cast<int>(tree.sum_within(*ipam::parse_prefix("10.0.0.0/8"), own).total);
  };
  CHECK(total() == 100);
  values[7] = 11;
  tree.forget_sums(prefix_of(7));
  tree.erase(prefix_of(50));
  CHECK(total() == 109);
  CHECK(visits == 101);
}

TEST_CASE("the statistics of a network with its subnets are right after any write") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    CountingWorld world;
    world.must(post("vrfs", R"({"name":"blue"})"));
    for (int round = 0; round < 150; ++round) {
      const std::string id = fmt::format("net-{}", 1 + random.below(12));
      ipam::Prefix prefix{ipam::parse_address("10.0.0.0").value(),
                          20 + static_cast<int>(random.below(6))};
      prefix.base.value = (prefix.base.value + random.below(4096)) & prefix.mask();
      const std::string cidr = fmt::format(R"({{"cidr":"{}"}})", ipam::to_string(prefix));
      const std::vector<http::Request> writes = {
          post("networks", cidr),
          patch("networks/" + id, cidr),
          patch("networks/" + id,
                one_of<std::string>(
                    random, {R"({"vrf":"blue"})", R"({"vrf":"default"})", R"({"pool":true})"})),
          del("networks/" + id + "?allocations=to_parent"),
          post("allocations", fmt::format(R"({{"network_id":"{}","count":3}})", id)),
          post("allocations", fmt::format(R"({{"network_id":"{}","dry_run":true}})", id)),
          post(fmt::format("allocations/alloc-{}/release", 1 + random.below(10)))};
      world.perform(one_of(random, writes));
      world.state.for_each_network([&](const ipam::Network& whole) {
        ipam::PrefixSums sums;
        world.state.visit_networks_within(whole.vrf, whole.prefix, [&](const ipam::Network& part) {
          const ipam::NetworkStats own = world.state.stats(part.id);
          sums = {sums.total + own.total - own.delegated, sums.allocated + own.allocated};
          return true;
        });
        const ipam::NetworkStats stats = world.state.stats_within(whole.id);
        REQUIRE((stats.total_within == sums.total && stats.allocated_within == sums.allocated));
      });
    }
  };
  for_each_seed(5, run, costs_program);
}

TEST_CASE("the lists of a caller with a small VRF do not visit the other VRFs") {
  CountingWorld world;
  world.must(post("vrfs", R"({"name":"blue"})"));
  world.must(transaction_of(2500, [](int i) {
    return fmt::format(
        R"("op":"network.create","cidr":"{}","metadata":{{"site":"s{}","vlan":"5"}})", nth_cidr(i),
        i);
  }));
  world.add_networks(1, R"("vrf":"blue","metadata":{"site":"s2000","vlan":"5"})");
  const Credentials team = world.token("team", "viewer", R"("vrfs":["blue"])");
  for (const char* const list : {"networks", "vlans", "labels", "stats/totals"}) {
    CAPTURE(list);
    CHECK(world.turns_of(get(list), team) == 0);
    CHECK(parsed(world.last).as_array().size() == 1);
  }
  CHECK(world.turns_of(get("/api/ipam/vlans/"), team) == 0);
  CHECK(text_at(world.last, "count") == "1");
  CHECK(world.turns_of(get("/api/extras/custom-fields/"), team) == 0);
  CHECK(text_at(world.last, "count") == "3");
}

TEST_CASE("a retry and a read of one earlier network do not load all networks") {
  CountingWorld world;
  world.add_networks(100);
  world.must(post("networks", R"({"cidr":"172.16.0.0/12"})"));
  for (const char* const cidr : {"172.16.1.0/24", "172.16.2.0/24"})
    world.must(post("networks", fmt::format(R"({{"cidr":"{}"}})", cidr)));
  const http::Request create =
      with_key(post("/api/ipam/prefixes/", R"({"prefix":"172.16.0.0/16"})"), "a");
  const http::Request take = with_key(post("/api/ipam/prefixes/103/available-ips/", "{}"), "b");
  const std::string created = world.must(create).body;
  const std::string taken = world.must(take).body;
  const std::string network = world.must(get("networks/net-104")).body;
  const std::string at = std::to_string(world.revision().value());

  world.must(del("networks/net-101"));
  world.must(del("networks/net-102"));
  world.must(patch("networks/net-103", R"({"cidr":"172.16.2.0/23"})"));
  world.must(post("networks", R"({"cidr":"172.16.0.0/15"})"));
  std::size_t loaded = 0;
  count_loaded_networks(world, loaded);
  CHECK(world.must(get("networks/net-104?at=" + at)).body == network);
  CHECK(world.must(create).body == created);
  CHECK(world.must(take).body == taken);
  CHECK(loaded < 10);
}

TEST_CASE("a range skips observed addresses without counting them, and offers them again later") {
  CountingWorld world;
  world.add_networks(1);
  world.must(post("/api/ipam/ip-ranges/",
                  R"({"start_address":"10.0.0.10/24","end_address":"10.0.0.250/24"})"));
  const auto observe = [&world](int first, int last) {
    std::string hosts;
    for (int i = first; i <= last; ++i)
      hosts += fmt::format(R"({}{{"ip":"10.0.0.{}"}})", i == first ? "" : ",", i);
    world.must(post("observations", R"({"hosts":[)" + hosts + "]}"));
  };
  const http::Request take = post("/api/ipam/ip-ranges/1/available-ips/", "{}");
  observe(10, 200);
  CHECK(world.steps_of(take) < 5);
  CHECK(text_at(world.last, "address") == "10.0.0.201/24");
  observe(202, 203);
  CHECK(text_at(world.must(take), "address") == "10.0.0.204/24");
  world.must(post("allocations/alloc-1/release"));
  CHECK(text_at(world.must(take), "address") == "10.0.0.201/24");
  world.now += ipam::TimeMs{365} * 86'400'000;
  CHECK(text_at(world.must(take), "address") == "10.0.0.10/24");
}

TEST_CASE("the ids of a VRF are gathered only if it holds a minority of the hosts") {
  CountingWorld world;
  world.must(post("vrfs", R"({"name":"lab"})"));
  world.must(post("networks", R"({"cidr":"10.0.0.0/24"})"));
  world.must(post("networks", R"({"cidr":"10.0.0.0/24","vrf":"lab"})"));
  for (const int network : {1, 2, 1})
    world.must(post("allocations", fmt::format(R"({{"network_id":"net-{}"}})", network)));
  const auto next_candidate = [&world](std::uint64_t vrf, std::uint64_t from) {
    api::Candidates candidates(ipam::Table::allocations, {}, std::vector{ipam::VrfId(vrf)});
    candidates.gather(world.state, world.state);
    return candidates.next(world.state, from);
  };
  CHECK(next_candidate(2, 1) == 2);
  CHECK(next_candidate(1, 2) == 2);
}

TEST_CASE("a search in a large part of the hosts uses the text index although ids are sparse") {
  CountingWorld world;
  world.add_networks(1, R"("metadata":{"site":"hq"})", 16);
  world.must(transaction_of(9000, [](int i) {
    return fmt::format(R"("op":"allocation.create","network_id":"net-1","owner":"o{}")", i % 20);
  }));
  world.must(transaction_of(4500, [](int i) {
    return fmt::format(R"("op":"allocation.release","id":"alloc-{}")", 2 * i + 1);
  }));
  const auto visits_of = [&world](const char* key, const char* value) {
    const api::Query::Pairs pairs = {{"q", "absent"}, {key, value}};
    auto filter = api::read_filter(pairs, &world.state.catalog(), ipam::Table::allocations);
    REQUIRE(filter);
    filter->resolve(world.state);
    api::Candidates candidates(ipam::Table::allocations, *filter);
    std::size_t visits = 0;
    for (std::uint64_t next = 1; next != 0;) {
      candidates.gather(world.state, world.state);
      const auto take = [&](const ipam::Allocation& host) {
        ++visits;
        if (candidates.ends_step(host.id.value())) next = host.id.value();
        return next == 0;
      };
      candidates.visit<ipam::Allocation>(world.state, world.state, std::exchange(next, 0), take);
    }
    return visits;
  };
  CHECK(visits_of("vrf", "default") < 100);
  CHECK(visits_of("within", "10.0.0.0/8") < 100);
  CHECK(visits_of("site", "hq") < 100);
  CHECK(visits_of("owner", "o1") < 100);
}

TEST_CASE("an earlier list reads only the changed networks from the history") {
  CountingWorld world;
  world.add_networks(1200);
  const std::string list = "networks?count=true&limit=2000";
  const std::string before = world.must(get(list)).body;
  const std::string at = std::to_string(world.revision().value());
  world.must(del("networks/net-7"));
  std::size_t loaded = 0;
  count_loaded_networks(world, loaded);
  // Each pause deletes one network from the first step of copying, and one from the second.
  int pauses = 0;
  bool is_writing = false;
  world.between_steps = [&] {
    if (std::exchange(is_writing, true)) return;
    ++pauses;
    for (const int id : {10 + pauses, 1100 + pauses})
      world.perform(del(fmt::format("networks/net-{}", id)));
    is_writing = false;
  };
  CHECK(world.must(get(list + "&at=" + at)).body == before);
  CHECK(header_of(world.last, "X-Total-Count") == "1200");
  CHECK(loaded > 1);
  CHECK(loaded < 20);
}

TEST_CASE("a page of large writes ends early only if its filter needs their objects") {
  CountingWorld world;
  world.add_networks(1, {}, 16);
  for (int write = 0; write < 11; ++write)
    world.must(transaction_of(250, [](int) {
      return R"("op":"allocation.create","network_id":"net-1")";
    }));
  const std::string list = "history?group=write&action=ip_allocated";
  CHECK(parsed(world.must(get(list))).as_array().size() == 11);
  CHECK(parsed(world.must(get(list + "&vrf=default"))).as_array().size() == 10);
  CHECK(!header_of(world.last, "Link").empty());
}
