// Tests the routes for observations: reports, false replies to scans, statuses, pagination and the
// summary.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/core/steps/runner.hpp"
#include "api/core/steps/write.hpp"
#include "api/discovery/false_answers.hpp"
#include "harness.hpp"

namespace {

using namespace api_test;

std::string seen_host(std::string_view ip, int mac = 0, std::string_view more = "") {
  const std::string field = mac != 0 ? fmt::format(R"(,"mac":"02:00:00:00:00:{:02}")", mac) : "";
  return fmt::format(R"({{"ip":"{}"{}{}}})", ip, field, more);
}

// Returns comma-separated JSON objects for the hosts from 10.0.0.0 + `first` to 10.0.0.0 + `last`.
// All of the hosts have the same MAC address.
std::string seen_hosts(int first, int last, int mac = 0) {
  std::vector<std::string> hosts;
  for (int i = first; i <= last; ++i)
    hosts.push_back(seen_host(fmt::format("10.0.{}.{}", i / 256, i % 256), mac));
  return fmt::format("{}", fmt::join(hosts, ","));
}

struct ObservedWorld : World {
  explicit ObservedWorld(std::string_view cidr = "10.0.0.0/24") {
    create("networks", fmt::format(R"({{"cidr":"{}","gateway":"10.0.0.1"}})", cidr));
  }
  void create(const std::string& target, const std::string& body) {
    REQUIRE(perform(post(target, body)).status == 201);
  }
  void allocate(std::string_view ip, int mac = 0) {
    create("allocations", seen_host(ip, mac, R"(,"network_id":"net-1")"));
  }
  http::Response report(const std::string& hosts, std::string_view more = "") {
    const std::string body = fmt::format(R"({{"hosts":[{}]{}}})", hosts, more);
    return perform(api::route(post("observations", body), api::Caller(), now));
  }
  // Returns the addresses of net-1 without "10.0.0.", each with its status.
  std::string statuses(const std::string& query = "") {
    std::vector<std::string> rows;
    const boost::json::value list = parsed(perform(get("networks/net-1/observations?" + query)));
    for (const boost::json::value& row : list.as_array())
      rows.push_back(fmt::format("{} {}", std::string(row.at("ip").as_string()).substr(7),
                                 row.at("status").as_string().c_str()));
    return fmt::format("{}", fmt::join(rows, ", "));
  }
};

}  // namespace

TEST_CASE("each observed address has the first status that applies") {
  ObservedWorld world;
  for (const int host : {10, 11, 12, 13, 14}) world.allocate(fmt::format("10.0.0.{}", host), host);
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.50"})");
  world.create("networks", R"({"cidr":"10.0.0.128/25"})");
  world.report(seen_host("10.0.0.13", 13, R"(,"seen_at":"2023-12-15T23:59:59Z")"));
  world.report(seen_host("10.0.0.14", 14, R"(,"seen_at":"2023-12-16T00:00:00Z")"));
  world.report(seen_host("10.0.0.130"));
  CHECK(world.statuses("from=10.0.0.13") == "13 ok, 14 ok");  // A child network does not count.
  world.report(fmt::format("{},{},{},{},{},{},{},{}", seen_host("10.0.0.1", 1),
                           seen_host("10.0.0.2", 2, R"(,"hostname":"printer.")"),
                           seen_host("10.0.0.10", 10), seen_host("10.0.0.11", 99),
                           seen_host("10.0.0.20", 21), seen_host("10.0.0.20", 22),
                           seen_host("10.0.0.50", 50), seen_host("10.0.0.50", 51)));
  CHECK(world.statuses() == "1 reserved, 2 unknown, 10 ok, 11 mismatch, 12 unseen, 13 stale, "
                            "14 ok, 20 conflict, 50 conflict");
  CHECK(world.statuses("status=unknown,stale,conflict&to=10.0.0.13") == "2 unknown, 13 stale");
  CHECK(text_at(world.perform(get("addresses/10.0.0.2")), "observation") ==
        R"({"ip":"10.0.0.2","status":"unknown","mac":"02:00:00:00:00:02","other_mac":null,)"
        R"("hostname":"printer","first_seen":"2024-01-15","last_seen":"2024-01-15",)"
        R"("allocation_id":null,"planned_mac":null,"planned_hostname":null,"released_on":null,)"
        R"("mac_is_local":true,"same_mac":[]})");
  CHECK(parsed(world.perform(get("addresses/10.0.0.13"))).at("observation").at("status") ==
        "stale");
  CHECK(text_at(world.perform(get("addresses/10.0.0.3")), "observation") == "null");
  CHECK(world.perform(get("observations/summary")).body ==
        R"({"total":9,"unknown":2,"conflict":2,"mismatch":1,"stale":1,"networks":[)"
        R"({"network_id":"net-1","cidr":"10.0.0.0/24","vrf":"default","unknown":1,"conflict":2,)"
        R"("mismatch":1,"stale":1},{"network_id":"net-2","cidr":"10.0.0.128/25","vrf":"default",)"
        R"("unknown":1,"conflict":0,"mismatch":0,"stale":0}]})");
  world.now += 86'400'000;
  world.report(seen_host("10.0.0.20", 22));
  CHECK(world.statuses("from=10.0.0.14&to=10.0.0.20") == "14 stale, 20 unknown");
}

TEST_CASE("an unchanged report and a dry run write nothing") {
  ObservedWorld world;
  const std::string hosts = fmt::format(
      "{},{},{},{},{},{}", seen_host("10.0.0.2", 1, R"(,"seen_at":"2999-01-01T00:00:00Z")"),
      seen_host("10.0.0.2", 2), seen_host("10.0.0.2", 3),
      seen_host("10.0.0.3", 0, R"(,"hostname":"<b>")"), seen_host("10.9.0.1"),
      seen_host("10.0.0.255"));
  constexpr std::string_view first = R"({"recorded":3,"unchanged":1,"outside":2,"suspect":[]})";
  CHECK(world.report(hosts, R"(,"dry_run":true)").body == first);
  CHECK(world.statuses().empty());
  CHECK(world.report(hosts).body == first);
  const ipam::Revision before = world.revision();
  http::Request again = post("observations", R"({"hosts":[)" + hosts + "]}");
  again.headers.push_back({"Idempotency-Key", "scan"});
  CHECK(world.perform(again).body == R"({"recorded":0,"unchanged":4,"outside":2,"suspect":[]})");
  CHECK(world.revision() == before);
  CHECK(world.perform(del("observations?within=10.0.0.3")).body == R"({"forgotten":1})");
  CHECK(world.statuses() == "2 conflict");
}

TEST_CASE("a repeated report of old hosts does not add and delete them in turn") {
  ObservedWorld world;
  constexpr std::string_view old = R"(,"seen_at":"2020-01-01T00:00:00Z")";
  CHECK(text_at(world.report(seen_host("10.0.0.4", 0, old)), "recorded") == "1");
  const ipam::Revision before = world.revision();
  world.report(seen_host("10.0.0.4", 0, old) + "," + seen_host("10.0.0.5", 0, old));
  CHECK(world.revision() == before);
}

TEST_CASE("a large report takes several commands and is read in steps and pages") {
  ObservedWorld world("10.0.0.0/16");
  world.allocate("10.0.0.250");
  world.allocate("10.0.200.1");
  int steps = 0;
  world.between_steps = [&steps] { ++steps; };
  const ipam::Revision before = world.revision();
  CHECK(text_at(world.report(seen_hosts(2, 10'101)), "recorded") == "10100");
  CHECK(world.revision().value() == before.value() + 2);
  CHECK(std::exchange(steps, 0) >= 20);
  CHECK(text_at(world.perform(get("observations/summary")), "unknown") == "10099");
  CHECK(steps == 10'100 / 1024);  // It pauses after each full stretch of the index.
  std::vector<std::size_t> sizes;
  for (std::string target = "networks/10.0.0.0/16/observations?limit=5000"; !target.empty();) {
    const http::Response page = world.perform(get(target));
    sizes.push_back(parsed(page).as_array().size());
    const std::string link = header_of(page, "Link");
    target = link.empty() ? link : link.substr(1, link.find('>') - 1);
  }
  CHECK(sizes == std::vector<std::size_t>{5000, 5000, 101});
}

TEST_CASE("a report beyond the limit of observations is refused and records nothing") {
  ObservedWorld world;
  const ipam::Day today = ipam::day_of(world.now);
  ipam::Observation other{ipam::vrf_default, *ipam::parse_address("11.0.0.0"), today, today};
  for (std::size_t i = 1; i < ipam::observations_max; ++i, ++other.address.value)
    world.state.load_observation(other);
  const http::Response refused = world.report(seen_hosts(2, 3));
  CHECK(refused.status == 409);
  CHECK(text_at(refused, "reason") == "TOO_MANY_OBSERVATIONS");
  CHECK(world.state.observation_count() == ipam::observations_max - 1);
  CHECK(text_at(world.report(seen_hosts(2, 2)), "recorded") == "1");
}

TEST_CASE("a report says so if the limit of observations stops it halfway") {
  ObservedWorld world("10.0.0.0/16");
  const http::Request report = post("observations", R"({"hosts":[)" + seen_hosts(2, 10'002) + "]}");
  const auto refused_after = [&](int accepted) {
    api::Runner runner(api::start_of(std::get<api::Write>(api::route(report).body)));
    const ipam::Outcome full = ipam::Error{ipam::ErrorCode::too_many_observations, "full"};
    for (;;) {
      const api::Effect effect = runner.next(world.view());
      if (const auto* const response = std::get_if<http::Response>(&effect)) return *response;
      if (!std::holds_alternative<api::effect::Propose>(effect)) continue;
      REQUIRE(accepted >= 0);
      runner.provide(api::Decided{accepted-- > 0 ? ipam::ObservationReport() : full});
    }
  };
  CHECK(text_at(refused_after(0), "detail") == "full");
  const http::Response halfway = refused_after(1);
  CHECK(text_at(halfway, "reason") == "TOO_MANY_OBSERVATIONS");
  CHECK(text_at(halfway, "detail").starts_with("the first hosts of the report were"));
}

TEST_CASE("the answers of an ARP proxy are dropped, except for the gateway and its allocations") {
  ObservedWorld world;
  world.allocate("10.0.0.2", 99);
  world.allocate("10.0.0.3", 3);
  CHECK(text_at(world.report(seen_hosts(1, 19, 99) + "," + seen_hosts(1, 19, 99),
                             R"(,"dry_run":true)"), "suspect") == "[]");
  CHECK(text_at(world.report(seen_hosts(1, 20, 99) + "," + seen_host("10.0.0.5", 5)), "suspect") ==
        R"([{"network_id":"net-1","cidr":"10.0.0.0/24","mac":"02:00:00:00:00:99","count":18}])");
  CHECK(world.statuses() == "1 reserved, 2 ok, 3 unseen, 5 unknown");
  CHECK(text_at(world.report(seen_hosts(1, 20, 99), R"(,"trust":true)"), "recorded") == "18");

  ObservedWorld small("10.0.0.0/29");
  CHECK(text_at(small.report(seen_hosts(2, 6, 99)), "recorded") == "0");
  CHECK(text_at(small.report(seen_hosts(2, 5, 99) + "," + seen_hosts(6, 6, 6)), "recorded") == "1");
  CHECK(text_at(small.report(seen_hosts(2, 5, 99)), "recorded") == "4");
  CHECK_FALSE(api::is_proxy(ipam::Family::ipv4, 3, 3, 3));
  CHECK_FALSE(api::is_proxy(ipam::Family::ipv6, 256, 256, 1000));
  CHECK(api::is_proxy(ipam::Family::ipv6, 257, 257, 1000));
}

TEST_CASE("answers without MAC addresses are dropped if they fill a network outside its pools") {
  ObservedWorld world;
  world.create("networks/net-1/reservations",
               R"({"start":"10.0.0.22","end":"10.0.0.254","tags":["dhcp"]})");
  CHECK(text_at(world.report(seen_hosts(2, 19)), "suspect") ==
        R"([{"network_id":"net-1","cidr":"10.0.0.0/24","mac":null,"count":18}])");
  CHECK(world.statuses().empty());
  CHECK(text_at(world.report(seen_hosts(5, 254)), "recorded") == "250");
  CHECK_FALSE(api::is_blanket_answer(15, 15));
  CHECK(api::is_blanket_answer(15, 16));
  CHECK_FALSE(api::is_blanket_answer(65'536, ipam::U128{1} << 127));
}

TEST_CASE("a limited token sees and changes only the observations of its VRFs") {
  ObservedWorld world;
  world.create("vrfs", R"({"name":"blue"})");
  world.create("networks", R"({"cidr":"2001:db8::/64","vrf":"blue"})");
  world.create("tokens", R"({"name":"b","role":"editor","vrfs":["blue"]})");
  world.report(seen_hosts(2, 3));
  const api::Caller blue{"b", ipam::Role::editor, {ipam::VrfId(2)}, ipam::TokenId(1)};
  const auto as_blue = [&](const http::Request& sent) {
    return world.perform(api::route(sent, blue));
  };
  CHECK(as_blue(post("observations", R"({"vrf":"blue","hosts":[{"ip":"2001:db8::7"}]})")).status ==
        200);
  for (const http::Request& refused :
       {post("observations", R"({"hosts":[{"ip":"10.0.0.2"}]})"),
        del("observations?within=10.0.0.0/8"), get("observations/summary?vrf=default"),
        get("networks/net-1/observations")})
    CHECK(as_blue(refused).status == 404);
  CHECK(text_at(as_blue(get("observations/summary")), "total") == "1");
  CHECK(text_at(world.perform(get("observations/summary")), "total") == "3");
  CHECK(text_at(world.perform(get("observations/summary?vrf=default")), "total") == "2");
}

TEST_CASE("invalid requests about observations name their mistake") {
  ObservedWorld world;
  for (const char* const host :
       {"1", "{}", R"({"ip":null})", R"({"ip":"x"})", R"({"ip":7})", R"({"ip":"10.0.0.3","x":1})",
        R"({"ip":"10.0.0.3","mac":"ff:ff:ff:ff:ff:ff"})", R"({"ip":"10.0.0.3","seen_at":"now"})"}) {
    const http::Response refused = world.report(seen_host("10.0.0.2") + "," + host);
    CHECK(refused.status == 400);
    CHECK(text_at(refused, "detail").find("hosts[1]") != std::string::npos);
  }
  CHECK(world.statuses().empty());
  CHECK(reason(world, post("observations", "{}")) == "INVALID_FIELD");
  CHECK(reason(world, del("observations")) == "INVALID_PARAMETER");
  CHECK(reason(world, del("observations?within=10.0.0.1/8")) == "INVALID_CIDR");
  for (const std::string query : {"status=ok,", "from=x", "to=::1", "cursor=1.x"})
    CHECK(reason(world, get("networks/net-1/observations?" + query)) == "INVALID_PARAMETER");
}
