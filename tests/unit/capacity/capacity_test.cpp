// Tests how networks are judged, and that statistics, filters, rankings and maps agree on it.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <random>
#include <set>

#include "ipam/index/usage/shortage.hpp"
#include "ipam/index/usage/usage_index.hpp"
#include "tests/unit/api/both_apis.hpp"
#include "tests/unit/seed.hpp"

namespace capacity_test {

using namespace api_test;

struct Planner : World {
  void must(const http::Request& request) {
    const http::Response response = perform(api::route(request, api::Caller(), now));
    REQUIRE_MESSAGE(response.status < 300, response.body);
  }
  void wait(ipam::TimeMs days) {
    now += days * 86'400'000;
    state.usage().set_clock(now);
  }
  void allocate(int network, int count) {
    must(post("allocations",
              fmt::format(R"({{"network_id":"net-{}","count":{}}})", network, count)));
  }
  // These three assume that net-N is 10.0.N.0/24.
  void reserve(int network, int first, int last, std::string_view tags = "[]") {
    must(post(fmt::format("networks/net-{}/reservations", network),
              fmt::format(R"({{"start":"10.0.{0}.{1}","end":"10.0.{0}.{2}","tags":{3}}})", network,
                          first, last, tags)));
  }
  void add_pool(int network, int first, int last) { reserve(network, first, last, R"(["dhcp"])"); }
  void report(int network, int first, int last, std::string_view evidence) {
    std::string hosts;
    for (int host = first; host <= last; ++host)
      hosts += fmt::format(R"({}{{"ip":"10.0.{}.{}","evidence":"{}"}})", host == first ? "" : ",",
                           network, host, evidence);
    must(post("observations", R"({"trust":true,"hosts":[)" + hosts + "]}"));
  }

  std::string judged(int network, const char* list = "supplies") {
    const auto stats = parsed(perform(get(fmt::format("networks/net-{}/stats", network))));
    std::string text = stats.at("capacity").at("state").as_string().c_str();
    for (const auto& supply : stats.at("capacity").at(list).as_array()) {
      text += fmt::format(", {} {}/{}", supply.at("kind").as_string().c_str(),
                          boost::json::serialize(supply.at("used")),
                          boost::json::serialize(supply.at("size")));
      if (const auto* const reserved = supply.as_object().if_contains("reserved"))
        text += " +" + boost::json::serialize(*reserved);
      if (supply.as_object().contains("wholly_reserved")) text += " wholly";
    }
    return text;
  }
  std::string listed(const std::string& target, const char* member = "id") {
    const auto list = parsed(perform(get(target)));
    std::string text;
    for (const auto& item : list.as_array())
      text += fmt::format("{}{}", text.empty() ? "" : " ", item.at(member).as_string().c_str());
    return text;
  }
  std::string usage(const char* member) {
    return text_at(perform(get("networks/net-1/usage")), member);
  }
};

http::Request carve(int parent, int length, int count = 1) {
  return post(fmt::format("networks/net-{}/subnets", parent),
              fmt::format(R"({{"prefix_length":{},"count":{}}})", length, count));
}

TEST_CASE("static addresses are low from the threshold or from 90%, unless they are silenced") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.1.0/24","gateway":"10.0.1.1"})"));
  world.must(post("networks/net-1/reservations", R"({"start":"10.0.1.102","end":"10.0.1.254"})"));
  world.allocate(1, 89);
  CHECK(world.judged(1) == "ok, static 89/100");
  world.report(1, 101, 101, "reply");
  CHECK(world.judged(1) == "low, static 90/100");
  world.must(patch("networks/net-1", R"({"threshold_percent":100})"));
  CHECK(world.judged(1) == "ok, static 90/100");
  world.allocate(1, 10);
  CHECK(world.judged(1) == "full, static 100/100");
  for (const std::string word : {"no", "No", "false", "off"}) {
    world.must(patch("networks/net-1", R"({"metadata":{"capacity.warn":")" + word + R"("}})"));
    CHECK(world.judged(1) == "ok, static 100/100");
  }
}

TEST_CASE("links, parents and small remainders warn only with a threshold") {
  Planner world;
  for (const char* cidr : {"10.0.1.0/24", "10.0.2.0/29", "10.0.2.0/30", "10.0.2.4/30"})
    add_network(world, cidr);
  world.add_pool(1, 8, 254);
  world.allocate(1, 7);
  world.allocate(3, 2);
  world.must(post("networks/net-4/reservations", R"({"start":"10.0.2.5","end":"10.0.2.6"})"));
  CHECK(world.judged(1) == "unknown, dhcp null/247, static 7/7");
  CHECK(world.judged(2) == "ok, subnets 8/8");
  CHECK(world.judged(3) == "ok, static 2/2");
  CHECK(world.listed("stats/fullest", "network_id") == "net-1");
  for (int network = 1; network <= 4; ++network)
    world.must(patch(fmt::format("networks/net-{}", network), R"({"threshold_percent":80})"));
  CHECK(world.listed("networks?filter=capacity%3Dfull") == "net-1 net-2 net-3");
  CHECK(world.judged(4) == "ok, static 0/2 wholly");
}

TEST_CASE("transit subnets and deprecated networks warn only with a threshold") {
  Planner world;
  for (const char* cidr : {"10.0.1.0/29", "10.0.2.0/28"}) add_network(world, cidr);
  world.allocate(1, 6);
  world.allocate(2, 14);
  CHECK(world.listed("networks?filter=capacity%3Dlow") == "net-2");
  world.must(patch("networks/net-2", R"({"status":"deprecated"})"));
  CHECK(world.listed("networks?filter=capacity%3Dlow").empty());
  for (const char* path : {"networks/net-1", "networks/net-2"})
    world.must(patch(path, R"({"threshold_percent":80})"));
  CHECK(world.listed("networks?filter=capacity%3Dlow") == "net-1 net-2");
}

TEST_CASE("the figure counts the hosts of named ranges in every state") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.1.0/24","gateway":"10.0.1.1"})"));
  world.allocate(1, 200);
  world.reserve(1, 1, 204);
  world.report(1, 201, 202, "reply");
  CHECK(world.judged(1) == "ok, static 0/50");
  CHECK(world.judged(1, "shown") == "ok, static 201/251 +2");
  CHECK(world.listed("stats/fullest", "network_id") == "net-1");
  world.allocate(1, 44);
  CHECK(world.judged(1, "shown") == "ok, static 245/251 +2");
  world.allocate(1, 1);
  CHECK(world.judged(1, "shown") == "low, static 246/251 +2");
  world.allocate(1, 5);
  CHECK(world.judged(1, "shown") == "full, static 251/251 +2");
}

TEST_CASE("the reservations of a wholly reserved LAN are its static supply") {
  Planner world;
  for (const char* cidr : {"10.0.1.0/24", "10.0.2.0/24"}) add_network(world, cidr);
  world.reserve(1, 1, 254);
  world.reserve(2, 1, 99);
  world.add_pool(2, 100, 254);
  CHECK(world.judged(1, "shown") == "ok, static 0/0 +254 wholly");
  CHECK(world.judged(2, "shown") == "unknown, dhcp null/155, static 0/0 +99 wholly");
  for (const int network : {1, 2}) world.report(network, 1, 20, "reply");
  world.report(2, 100, 101, "lease");
  CHECK(world.judged(1) == "ok, static 20/254 wholly");
  CHECK(world.judged(1, "shown") == "ok, static 20/20 +234 wholly");
  CHECK(world.judged(2, "shown") == "ok, static 20/20 +79 wholly, dhcp 2/155");
  world.report(2, 100, 149, "lease");
  CHECK(world.judged(2, "shown") == "ok, dhcp 50/155, static 20/20 +79 wholly");
  world.report(1, 21, 229, "reply");
  CHECK(world.judged(1) == "low, static 229/254 wholly");
  world.report(1, 230, 254, "reply");
  CHECK(world.judged(1, "shown") == "full, static 254/254 wholly");
  CHECK(world.listed("networks?filter=capacity%3Dlow") == "net-1");
  CHECK(world.listed("stats/fullest", "network_id") == "net-1 net-2");
}

TEST_CASE("a wholly reserved supply that is full by design warns only with a threshold") {
  Planner world;
  for (const char* cidr : {"10.0.1.0/29", "10.0.2.0/28", "10.0.3.0/27", "10.0.3.16/28"})
    add_network(world, cidr);
  for (const auto& [network, last] : {std::pair{1, 6}, {2, 14}, {3, 15}}) {
    world.allocate(network, last);
    world.reserve(network, 1, last);
  }
  world.must(patch("networks/net-2", R"({"status":"deprecated"})"));
  CHECK(world.listed("networks?filter=capacity%3Dlow").empty());
  for (int network = 1; network <= 3; ++network)
    world.must(patch(fmt::format("networks/net-{}", network), R"({"threshold_percent":100})"));
  CHECK(world.listed("networks?filter=capacity%3Dfull") == "net-1 net-2 net-3");
}

TEST_CASE("networks are ranked by the figure that stands for them") {
  Planner world;
  for (int network = 1; network <= 4; ++network)
    add_network(world, fmt::format("10.0.{}.0/24", network));
  world.allocate(1, 127);
  world.reserve(2, 55, 254);
  world.allocate(2, 40);
  // The static figures of these two are the fullest, but their pools are displayed.
  world.allocate(3, 140);
  world.reserve(3, 1, 140);
  world.add_pool(3, 155, 254);
  world.report(3, 155, 164, "lease");
  world.reserve(4, 1, 154);
  world.add_pool(4, 155, 254);
  world.report(4, 1, 3, "reply");
  world.report(4, 155, 174, "lease");
  CHECK(world.judged(3, "shown") == "ok, dhcp 10/100, static 140/154");
  CHECK(world.listed("stats/fullest?order=shown", "network_id") == "net-2 net-1 net-4 net-3");
}

// The writes overlap at random, so the server refuses some of them.
http::Request random_lan_write(base::Random& random, const World& world) {
  const std::uint64_t host = random.below(128);
  const std::string range = fmt::format(R"("start":"10.0.1.{}","end":"10.0.1.{}")", host,
                                        std::min<std::uint64_t>(127, host + random.below(40)));
  const char* const tags = random.chance(30) ? R"(,"tags":["dhcp"])" : "";
  const std::uint64_t allocation = random.between(1, world.state.counters().next_allocation);
  const ipam::Network* const home =
      world.state.network_of(ipam::parse_address(fmt::format("10.0.1.{}", host)).value());
  const http::Request allocate =
      post("allocations", fmt::format(R"({{"network_id":"{}","ip":"10.0.1.{}","force":true}})",
                                      ipam::to_string(home->id), host));
  const std::vector<http::Request> writes = {
      allocate,
      allocate,
      post("allocations", R"({"network_id":"net-1","count":3})"),
      post(fmt::format("allocations/alloc-{}/release", allocation)),
      patch("networks/net-1", fmt::format(R"({{"gateway":"10.0.1.{}"}})", host)),
      post("observations", fmt::format(R"({{"trust":true,"hosts":[{{"ip":"10.0.1.{}"}}]}})", host)),
      post("networks/net-1/reservations", "{" + range + tags + "}"),
      post("networks", fmt::format(R"({{"cidr":"10.0.1.{}/30"}})", host / 4 * 4))};
  return one_of(random, writes);
}

TEST_CASE("the static figure leaves as many addresses as can be allocated automatically") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    Planner world;
    world.must(post("networks", R"({"cidr":"10.0.1.0/25","quarantine_seconds":864000})"));
    for (std::uint64_t left = random.below(80); left > 0; --left) {
      if (random.chance(10)) world.wait(3);
      world.perform(api::route(random_lan_write(random, world), api::Caller(), world.now));
    }
    const auto promised = [&world] {
      const auto stats = parsed(world.perform(get("networks/net-1/stats")));
      for (const auto& figure : stats.at("capacity").at("shown").as_array())
        if (figure.at("kind") == "static")
          return figure.at("size").as_int64() - figure.at("used").as_int64();
      return std::int64_t{0};
    };
    // A write ends the quarantines and observations that are due.
    world.must(patch("networks/net-1", R"({"description":"LAN"})"));
    for (std::int64_t left = promised(); left > 0; --left) {
      world.allocate(1, 1);
      REQUIRE(promised() == left - 1);
    }
    const http::Request another = post("allocations", R"({"network_id":"net-1"})");
    CHECK(text_at(world.perform(api::route(another, api::Caller(), world.now)), "reason") ==
          "NETWORK_FULL");
  };
  for_each_seed(100, run, "build/tests/unit/capacity/test_capacity");
}

TEST_CASE("neither slow growth nor a few routers hide a busy pool") {
  Planner world;
  for (const char* cidr : {"10.0.1.0/24", "10.0.2.0/24"}) add_network(world, cidr);
  world.add_pool(1, 100, 199);
  world.add_pool(2, 4, 254);
  world.allocate(2, 3);
  for (int month = 0; month < 7; ++month, world.wait(30)) world.allocate(1, 2);
  CHECK(world.judged(1, "shown") == "unknown, static 14/154, dhcp null/100");
  for (const int network : {1, 2}) world.report(network, 100, 184, "lease");
  CHECK(world.judged(1) == "ok, static 14/154, dhcp 85/100");
  CHECK(world.judged(1, "shown") == "ok, dhcp 85/100, static 14/154");
  CHECK(world.judged(2, "shown") == "ok, dhcp 85/251, static 3/3");
}

TEST_CASE("people see the allocations in a pool without a report") {
  Planner world;
  add_network(world, "10.0.1.0/24");
  world.allocate(1, 30);
  world.add_pool(1, 1, 100);
  CHECK(world.judged(1) == "unknown, dhcp null/100, static 0/154");
  CHECK(world.judged(1, "shown") == "unknown, dhcp 30/100, static 0/154");
  world.allocate(1, 100);
  CHECK(world.judged(1, "shown") == "unknown, static 100/154, dhcp 30/100");
}

TEST_CASE("reserved space fills a container") {
  Planner world;
  world.must(
      post("networks", R"({"cidr":"10.0.0.0/23","status":"container","threshold_percent":80})"));
  CHECK(world.judged(1) == "ok, subnets 0/512");
  world.must(post("networks/net-1/reservations", R"({"start":"10.0.1.0","end":"10.0.1.255"})"));
  CHECK(world.judged(1) == "ok, subnets 256/512");
  add_network(world, "10.0.0.0/24");
  CHECK(world.judged(1) == "full, subnets 512/512");
}

TEST_CASE("the hosts of a parent count only in its static supply") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.0.0/23","threshold_percent":80})"));
  add_network(world, "10.0.0.0/24");
  world.must(post("networks/net-1/reservations", R"({"start":"10.0.1.0","end":"10.0.1.199"})"));
  CHECK(world.judged(1) == "low, subnets 456/512, static 0/55");
  world.allocate(1, 55);
  CHECK(world.judged(1) == "full, static 55/55, subnets 256/512");
}

TEST_CASE("a forecast of subnets ranks their parent, but does not change its state") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.0.0/20","status":"container"})"));
  for (int day = 0; day < 9; ++day, world.wait(1))
    add_network(world, fmt::format("10.0.{}.0/24", day));
  CHECK(world.listed("stats/fullest", "network_id") == "net-1");
  world.must(patch("networks/net-1", R"({"threshold_percent":80})"));
  CHECK(world.usage("exhaustion_date") == "2024-02-01");
  CHECK(world.judged(1) == "ok, subnets 2304/4096");
  world.must(patch("networks/net-1", R"({"metadata":{"capacity.warn":"no"}})"));
  CHECK(world.listed("stats/fullest", "network_id").empty());
}

TEST_CASE("a container that is sold over time runs out, and one that was divided at once is ok") {
  Planner world;
  world.must(post("networks", R"({"cidr":"192.0.2.0/26","status":"container"})"));
  world.must(post("networks", R"({"cidr":"10.1.0.0/22","status":"container"})"));
  add_network(world, "198.51.100.0/26");
  world.must(carve(2, 24, 4));
  for (int day = 0; day < 8; ++day) {
    CHECK(world.listed("networks?filter=capacity%3Dlow").empty());
    world.wait(1);
    for (const int parent : {1, 3}) world.must(carve(parent, 29));
  }
  world.must(post("networks/net-4/split", R"({"prefix_length":25})"));
  CHECK(world.judged(1) == "full, subnets 64/64");
  CHECK(world.judged(2) == "ok, subnets 1024/1024");
  CHECK(world.judged(3) == "ok, subnets 64/64");
  CHECK(world.listed("networks?filter=capacity%3Dlow") == "net-1");
  CHECK(world.listed("stats/fullest", "network_id") == "net-1");
  SUBCASE("until fewer than three of those days lie in the last year") {
    world.wait(362);
    CHECK(world.judged(1) == "full, subnets 64/64");
    world.wait(1);
    CHECK(world.judged(1) == "ok, subnets 64/64");
  }
  SUBCASE("unless it is silenced") {
    world.must(patch("networks/net-1", R"({"metadata":{"capacity.warn":"no"}})"));
    CHECK(world.judged(1) == "ok, subnets 64/64");
  }
}

TEST_CASE("a carve without room says how to get an alert, unless there is one") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.0.0/24","status":"container","tags":["sold"]})"));
  const auto advice = [&world] {
    const auto advice_of = [&world](const http::Request& request) {
      const http::Response refusal = world.perform(api::route(request, api::Caller(), world.now));
      REQUIRE(text_at(refusal, "reason") == "NETWORK_FULL");
      const std::string detail = text_at(refusal, "detail");
      const std::string_view start = "; to get an alert before 10.0.0.0/24 runs out, ";
      const std::size_t at = detail.find(start);
      return at == std::string::npos ? "" : detail.substr(at + start.size());
    };
    const std::string text = advice_of(carve(1, 25));
    CHECK(advice_of(post("networks/subnets", R"({"where":{"tag":"sold"},"prefix_length":25})")) ==
          text);
    return text;
  };
  world.must(carve(1, 28, 9));
  CHECK(advice() == "set a threshold");
  for (int day = 0; day < 2; ++day) {
    world.wait(1);
    world.must(carve(1, 28));
  }
  CHECK(advice() == "set a lower threshold");
  world.must(carve(1, 28, 4));
  CHECK(world.judged(1) == "low, subnets 240/256");
  CHECK(advice().empty());
  world.must(patch("networks/net-1", R"({"metadata":{"capacity.warn":"no"}})"));
  CHECK(advice() == "remove its metadata capacity.warn and set a threshold");
}

TEST_CASE("totals count the space of each container that is left for subnets") {
  Planner world;
  const auto add = [&world](const char* cidr, const char* status, const char* site) {
    world.must(post("networks", fmt::format(R"({{"cidr":"{}","status":"{}",)"
                                            R"("metadata":{{"site":"{}"}}}})",
                                            cidr, status, site)));
  };
  add("10.0.0.0/22", "container", "A");
  add("10.0.1.0/24", "container", "B");
  add("10.0.2.0/24", "container", "C");
  add("10.0.4.0/24", "active", "D");
  add("2001:db8::/48", "container", "D");
  world.must(carve(3, 29, 32));
  world.must(carve(4, 29));
  world.must(post("networks/net-1/reservations", R"({"start":"10.0.3.0","end":"10.0.3.255"})"));
  const auto totals = parsed(world.perform(get("stats/totals")));
  std::string text;
  for (const auto& site : totals.as_array())
    text += fmt::format("{}+{} ", site.at("ipv4_available").as_int64(),
                        site.at("ipv4_unassigned").as_int64());
  CHECK(text == "0+256 0+256 192+0 6+0 ");
}

struct BusyPool : Planner {
  BusyPool() {
    add_network(*this, "10.0.1.0/24");
    add_pool(1, 10, 69);
    report(1, 10, 66, "lease");
  }
  void undo() { must(post(fmt::format("revisions/{}/undo", revision().value()))); }
  std::string low() { return listed("networks?filter=capacity%3Dlow", "cidr"); }
  std::size_t events() { return parsed(perform(get("audit?action=pool_low"))).as_array().size(); }
};

TEST_CASE("the peaks follow pools that move together, without a second event") {
  BusyPool world;
  std::string home;
  SUBCASE("a split") {
    world.must(post("networks/net-1/split", R"({"prefix_length":25})"));
    CHECK(world.judged(2) == "low, dhcp 57/60, static 0/66");
    CHECK(world.judged(3) == "ok, static 0/126");
    home = "10.0.1.0/25";
  }
  SUBCASE("a merge") {
    add_network(world, "10.0.0.0/24");
    world.must(post("networks/merge", R"({"ids":["net-2","net-1"]})"));
    home = "10.0.0.0/23";
  }
  SUBCASE("a deletion that leaves the pool to the parent") {
    add_network(world, "10.0.0.0/22");
    http::Request deletion = del("");
    deletion.path = "/api/ipam/prefixes/1/";
    succeed(world, deletion);
    home = "10.0.0.0/22";
  }
  CHECK(world.low() == home);
  world.undo();
  CHECK(world.low() == "10.0.1.0/24");
  CHECK(world.events() == 1);
}

TEST_CASE("a new subnet takes over the peaks with the pool") {
  BusyPool world;
  add_network(world, "10.0.1.0/25");
  CHECK(world.low() == "10.0.1.0/25");
  CHECK(world.events() == 1);
}

TEST_CASE("a merge that makes a pool low has an event") {
  BusyPool world;
  world.must(patch("networks/net-1", R"({"threshold_percent":100})"));
  add_network(world, "10.0.0.0/24");
  world.must(post("networks/merge", R"({"ids":["net-2","net-1"]})"));
  CHECK(world.events() == 2);
}

TEST_CASE("the peaks end if pools part or join, and before command version 13") {
  BusyPool world;
  http::Request write = post("networks/net-1/split", R"({"prefix_length":25})");
  std::string unknown = "10.0.1.0/25";
  SUBCASE("version 12") { world.version = world.rules = 12; }
  SUBCASE("a split") {
    world.add_pool(1, 200, 201);
    unknown += " 10.0.1.128/25";
  }
  SUBCASE("a merge") {
    add_network(world, "10.0.0.0/24");
    world.must(post("networks/net-2/reservations",
                    R"({"start":"10.0.0.5","end":"10.0.0.6","tags":["dhcp"]})"));
    write = post("networks/merge", R"({"ids":["net-1","net-2"]})");
    unknown = "10.0.0.0/23";
  }
  world.must(write);
  CHECK(world.listed("networks?filter=capacity%3Dunknown", "cidr") == unknown);
}

TEST_CASE("a pool's shortage outlasts weekends, and has one event, from command version 8 on") {
  Planner world;
  SUBCASE("the latest version") {}
  SUBCASE("version 7") { world.version = world.rules = 7; }
  const bool is_old = world.rules == 7;
  add_network(world, "10.0.1.0/24");
  world.add_pool(1, 100, 199);
  const auto live = [&world](std::initializer_list<int> days) {
    for (const int leases : days) {
      world.wait(1);
      world.report(1, 100, 101, "lease");
      world.report(1, 100, 99 + leases, "lease");
    }
    return world.listed("networks?filter=capacity%3Dlow");
  };
  live({100});
  for (int week = 0; week < 3; ++week)
    CHECK(live({95, 94, 93, 92, 50, 10, 10}) == (is_old ? "" : "net-1"));
  CHECK(live({10, 10, 10, 10, 10}).empty());
  CHECK(live({90}) == "net-1");
  CHECK(parsed(world.perform(get("audit?action=pool_low"))).as_array().size() == (is_old ? 0 : 2));
}

// Changes the pools of 10.0.1.0/24 and reports their leases at random, within one week.
class PoolRounds {
 public:
  PoolRounds(std::uint64_t seed, ipam::CommandVersion version) : random_(seed) {
    world_.version = world_.rules = version;
    world_.must(post("networks", R"({"cidr":"10.0.1.0/24"})"));
    world_.add_pool(1, 40, 59);
  }

  void step(bool may_shrink) {
    const int kind = below(may_shrink ? 8 : 6);
    if (kind == 0 && days_++ < 6) world_.wait(1);
    if (kind == 1) allocate();
    if (kind == 2 || kind == 3) report_leases();
    if (kind >= 4) change_pool(kind >= 6);
  }
  std::uint64_t peak() const {
    const ipam::Day today = ipam::day_of(world_.now);
    return ipam::recent_pool_peak(world_.state.pool_use(network), today).value_or(0);
  }
  // Counts the addresses of the present pools that were ever leased or allocated.
  std::uint64_t peak_max() const {
    return static_cast<std::uint64_t>(
        std::ranges::count_if(pooled(), [this](int host) { return used_.contains(host); }));
  }

 private:
  static constexpr ipam::NetworkId network{1};

  int below(int count) { return static_cast<int>(random_() % static_cast<unsigned>(count)); }
  static int host_of(const ipam::Address& address) { return static_cast<int>(address.value & 255); }
  std::vector<ipam::Reservation> pools() const {
    std::vector<ipam::Reservation> all;
    world_.state.visit_reservations_in(network, 0, [&all](const ipam::Reservation& one) {
      all.push_back(one);
      return true;
    });
    return all;
  }
  std::vector<int> pooled() const {
    std::vector<int> hosts;
    for (const ipam::Reservation& pool : pools())
      for (int host = host_of(pool.first); host <= host_of(pool.last); ++host)
        hosts.push_back(host);
    return hosts;
  }
  bool succeeds(const http::Request& request) {
    return world_.perform(api::route(request, api::Caller(), world_.now)).status < 300;
  }

  void allocate() {
    const int host = 20 + below(80);
    if (succeeds(
            post("allocations",
                 fmt::format(R"({{"network_id":"net-1","ip":"10.0.1.{}","force":true}})", host))))
      used_.insert(host);
  }
  void report_leases() {
    const int share = 1 + below(4);
    std::string hosts;
    for (const int host : pooled()) {
      if (below(4) >= share) continue;
      used_.insert(host);
      hosts += fmt::format(R"({}{{"ip":"10.0.1.{}","evidence":"lease"}})", hosts.empty() ? "" : ",",
                           host);
    }
    if (!hosts.empty())
      world_.must(post("observations", R"({"trust":true,"hosts":[)" + hosts + "]}"));
  }
  http::Request random_change(bool shrinks) {
    const std::vector<ipam::Reservation> all = pools();
    const auto range = [](int first, int last) {
      return fmt::format(R"({{"start":"10.0.1.{}","end":"10.0.1.{}","tags":["dhcp"]}})",
                         std::clamp(first, 1, 254), std::clamp(last, 1, 254));
    };
    if (all.empty() || below(4) == 0) {
      const int first = 20 + below(70);
      return post("networks/net-1/reservations", range(first, first + below(20)));
    }
    const ipam::Reservation& pool = all[random_() % all.size()];
    const std::string path = "networks/net-1/reservations/" + ipam::to_string(pool.id);
    if (shrinks && below(3) == 0) return del(path);
    const int inward = shrinks ? 8 : 0;
    const int first = host_of(pool.first) + inward - below(10);
    return patch(path, range(first, host_of(pool.last) - inward + below(10)));
  }
  void change_pool(bool shrinks) {
    const std::uint64_t before = peak();
    const ipam::PoolUse use = world_.state.pool_use(network);
    const ipam::Revision revision = world_.revision();
    if (!succeeds(random_change(shrinks)) || !shrinks || below(2) == 0) return;
    if (world_.revision() == revision ||
        !succeeds(post(fmt::format("revisions/{}/undo", world_.revision().value()))))
      return;
    // Later leases can also explain what an earlier change has taken from the peak.
    if (use.latest.whole_count + use.earlier.whole_count > 0)
      CHECK(peak() >= before);
    else
      CHECK(peak() == before);
  }

  Planner world_;
  std::mt19937_64 random_;
  std::set<int> used_;
  int days_ = 0;
};

TEST_CASE("a peak counts only addresses of the pools, and loses nothing otherwise") {
  for (std::uint64_t i = 0; i < unit::seed_count(60); ++i) {
    const std::uint64_t seed = unit::first_seed() + i;
    INFO("IPAM_TEST_SEED=", seed, " build/tests/unit/capacity/test_capacity -tc='a peak counts*'");
    PoolRounds changing(seed, ipam::command_version_latest);
    PoolRounds growing(seed, ipam::command_version_latest);
    PoolRounds released(seed, 13);
    for (int step = 0; step < 40; ++step) {
      INFO("step ", step);
      changing.step(true);
      REQUIRE(changing.peak() <= changing.peak_max());
      growing.step(false);
      released.step(false);
      REQUIRE(growing.peak() == released.peak());
    }
  }
}

TEST_CASE("a pool is judged by its recent peaks, and leases take precedence") {
  Planner world;
  add_network(world, "10.0.1.0/24");
  world.add_pool(1, 100, 199);
  world.report(1, 100, 159, "lease");
  world.report(1, 150, 199, "lease");
  CHECK(world.judged(1) == "ok, dhcp 60/100, static 0/154");
  world.wait(1);
  world.report(1, 100, 199, "cache");
  CHECK(world.judged(1) == "ok, dhcp 60/100, static 0/154");
  world.report(1, 100, 199, "lease");
  world.wait(1);
  world.report(1, 100, 109, "lease");
  CHECK(world.judged(1) == "full, dhcp 100/100, static 0/154");
  world.wait(7);
  CHECK(world.judged(1) == "ok, dhcp 10/100, static 0/154");
  world.wait(1);
  CHECK(world.judged(1) == "unknown, dhcp null/100, static 0/154");
}

TEST_CASE("allocations in a pool fill it, and are not growth of the static addresses") {
  Planner world;
  add_network(world, "10.0.1.0/24");
  world.add_pool(1, 100, 104);
  world.allocate(1, 50);
  for (int host = 100; host <= 104; ++host) {
    world.wait(1);
    world.must(
        post("allocations",
             fmt::format(R"({{"network_id":"net-1","ip":"10.0.1.{}","force":true}})", host)));
  }
  CHECK(world.judged(1) == "full, dhcp 5/5, static 50/249");
  CHECK(world.usage("exhaustion_date") == "null");
}

TEST_CASE("monthly growth gives a forecast and weekly counts without a query of the history") {
  Planner world;
  add_network(world, "10.0.1.0/24");
  world.allocate(1, 29);
  for (int month = 1; month <= 13; ++month) {
    world.wait(5);
    world.allocate(1, 15);
    world.wait(25);
    const auto growth = parsed(world.perform(get("networks/net-1/usage"))).at("growth_per_day");
    CHECK((month < 3 ? growth.is_null() : growth == 0.5));
  }
  world.on_answer = [](const ipam::HistoryAnswer&) { FAIL("the history was read"); };
  CHECK(world.listed("stats/fullest", "exhaustion_date") == "2025-04-09");
  const auto weeks = boost::json::parse(world.usage("weeks")).as_array();
  REQUIRE(weeks.size() == 53);
  CHECK(boost::json::serialize(weeks.front()) == R"({"date":"2024-02-10","used":44})");
  CHECK(boost::json::serialize(weeks.back()) == R"({"date":"2025-02-08","used":224})");
}

TEST_CASE("the first allocations of a network do not make it low") {
  Planner world;
  add_network(world, "10.0.1.0/27");
  for (const int count : {5, 2, 1, 2}) {
    world.allocate(1, count);
    world.wait(2);
  }
  CHECK(world.judged(1) == "ok, static 10/30");
}

TEST_CASE("a parent counts its present children by their creation") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.0.0/16","status":"container"})"));
  for (const char* cidr : {"10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/25"}) {
    world.wait(7);
    add_network(world, cidr);
  }
  world.must(del("networks/net-3"));
  CHECK(world.judged(1) == "ok, subnets 384/65536");
  CHECK(world.usage("weeks") ==
        R"([{"date":"2024-01-15","used":0},{"date":"2024-01-22","used":256},)"
        R"({"date":"2024-01-29","used":256},{"date":"2024-02-05","used":384}])");
}

TEST_CASE("the ranking, its totals, the filter and the map agree, also on a forecast") {
  Planner world;
  for (int network = 1; network <= 6; ++network)
    add_network(world, fmt::format("10.0.{}.0/24", network));
  add_network(world, "10.0.0.0/22");
  add_network(world, "10.0.0.0/21");
  world.add_pool(1, 10, 254);
  world.allocate(2, 240);
  world.allocate(4, 254);
  world.allocate(5, 200);
  for (int day = 0; day < 8; ++day, world.wait(1)) world.allocate(3, 10);
  CHECK(world.judged(3) == "low, static 80/254");
  CHECK(world.listed("stats/fullest", "network_id") == "net-4 net-3 net-2 net-5 net-1");
  CHECK(world.listed("networks?filter=capacity%3Dlow") == "net-2 net-3 net-4");
  CHECK(world.listed("networks?filter=capacity%3Dunknown") == "net-1");
  const auto totals = [&world](const api::Caller& caller) {
    const auto top = world.perform(api::route(get("stats/fullest?limit=1"), caller));
    return fmt::format("{} {}", *top.header("X-Ipam-Running-Out"),
                       *top.header("X-Ipam-Unknown-Capacity"));
  };
  CHECK(totals({}) == "3 1");
  world.must(post("vrfs", R"({"name":"blue"})"));
  CHECK(totals({.vrfs = {ipam::VrfId(2)}}) == "0 0");
  const auto map = [&world](const std::string& query) {
    const http::Response response = world.perform(get("networks/net-8/map?" + query));
    return text_at(response, "covered") + text_at(response, "running_out");
  };
  CHECK(map("cells=4") == "[500,1000,1000,500][0,2,1,0]");
  CHECK(map("cells=2&first=10.0.4.192&last=10.0.5.63") == "[1000,1000][1,0]");
  CHECK(map("cells=1&last=10.0.0.255") == "[0][0]");
  CHECK(world.perform(get("stats/fullest?order=capacity")).status == 400);
  CHECK(world.perform(get("networks?filter=capacity%3Dlow&at=3")).status == 400);
}

TEST_CASE("a filter still finds other values of the metadata key capacity") {
  Planner world;
  world.must(post("networks", R"({"cidr":"10.0.1.0/24","metadata":{"capacity":"10G"}})"));
  add_network(world, "10.0.2.0/24");
  CHECK(world.listed("networks?filter=capacity%3D10G") == "net-1");
  CHECK(world.perform(get("networks?filter=capacity!%3Dlwo")).status == 400);
}

TEST_CASE("a map counts each subnet of one revision once, in several steps") {
  Planner world;
  add_network(world, "10.0.0.0/13");
  for (int round = 0; round < 3; ++round)
    world.must(post("networks/net-1/subnets", R"({"prefix_length":24,"count":512})"));
  world.between_steps = [&world] { world.must(del("networks/net-1500")); };
  const auto map = parsed(world.perform(get("networks/net-1/map?cells=64")));
  CHECK(map.at("covered") == map.at("delegated"));
  CHECK(world.state.network(ipam::NetworkId(1500)) == nullptr);
}

}  // namespace capacity_test
