// Tests the list of the fullest networks, and the estimate of when they run out of addresses.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "api/capacity/forecast.hpp"
#include "tests/unit/api/harness.hpp"

namespace fullest_test {

using namespace api_test;

constexpr ipam::TimeMs one_day = 86'400'000;

double days_left(const std::vector<double>& changes, double available = 100) {
  ipam::UsageHistory history{.days = static_cast<ipam::Day>(changes.size())};
  ipam::Day age = history.days;
  for (const double change : changes) history.changes.push_back({--age, change});
  const auto forecast = api::forecast_exhaustion(history, available);
  return forecast ? forecast->days_left : -1;
}

// Returns the changes of so many days. The first day has the number 0.
std::vector<double> days_of(int count, const auto& change_on) {
  std::vector<double> changes;
  changes.reserve(static_cast<std::size_t>(count));
  for (int day = 0; day < count; ++day) changes.push_back(change_on(day));
  return changes;
}

TEST_CASE("steady growth gives a forecast, and a single import hardly changes it") {
  CHECK(days_left({2, 2, 2, 2, 2, 2}) == 50);
  CHECK(days_left({500, 5, 5, 5, 5, 5, 5, 5, 5, 5}, 110) == 20);
  for (int days = 21; days < 60; ++days) {
    CAPTURE(days);
    CHECK(days_left(days_of(days, [](int day) { return day % 7 < 5 ? 7 : 0; })) == 20);
    CHECK(days_left(days_of(days, [](int day) { return day % 7 == 0 ? 14 : 0; })) == 50);
  }
}

TEST_CASE("single hosts between monthly batches never postpone the forecast") {
  const auto batches = [](int day) { return day % 30 == 0 ? 15 : 0; };
  for (int days = 90; days <= 365; ++days) {
    CAPTURE(days);
    CHECK(days_left(days_of(days, batches)) == 200);
    const double left =
        days_left(days_of(days, [&](int day) { return batches(day) + (day % 8 == 0 ? 1 : 0); }));
    CHECK((150 < left && left < 200));
  }
}

TEST_CASE("a short rollout never gives a forecast, and a long one only until it has ended") {
  const auto rollout = [](int length) {
    return [length](int day) { return day >= 100 && day < 100 + length ? 30 : 0; };
  };
  for (int days = 100; days <= 365; ++days) {
    CAPTURE(days);
    CHECK(days_left(days_of(days, rollout(5))) == -1);
    if (days >= 128) CHECK(days_left(days_of(days, rollout(21))) == -1);
    if (days >= 235) CHECK(days_left(days_of(days, rollout(100))) == -1);
  }
}

TEST_CASE("hosts that a weekly or monthly cleanup releases are not growth") {
  for (const int cycle : {7, 30, 31})
    for (int days = cycle; days <= 365; ++days) {
      CAPTURE(days);
      const auto change_on = [cycle](int day) { return (day + 1) % cycle == 0 ? 1 - cycle : 1; };
      CHECK(days_left(days_of(days, change_on)) == -1);
    }
}

TEST_CASE("there is no forecast without a lasting trend") {
  CHECK(days_left({}) == -1);
  CHECK(days_left(std::vector(30, 0.0)) == -1);
  CHECK(days_left(days_of(60, [](int day) { return day % 2 == 0 ? 5 : -5; })) == -1);
  CHECK(days_left(std::vector(30, -3.0)) == -1);
  CHECK(days_left(std::vector(30, 2.0), 0) == -1);
  CHECK(days_left(std::vector(30, 2.0), 1e19) == -1);
}

TEST_CASE("the fullest networks include reservations, and only growth gives a date") {
  World world;
  for (const char* cidr : {"10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/28", "10.0.4.0/24"})
    add_network(world, cidr);
  world.perform(post("networks/net-3/reservations", R"({"start":"10.0.3.1","end":"10.0.3.14"})"));
  std::string lease;
  for (int day = 0; day < 10; ++day) {
    if (day > 0) world.now += one_day;
    world.perform(post("allocations", R"({"network_id":"net-2","count":10})"));
    if (day > 0) world.perform(post("allocations/" + lease + "/release"));
    lease = text_at(world.perform(post("allocations", R"({"network_id":"net-1","count":50})")),
                    "id");
  }
  const auto list = parsed(world.perform(get("stats/fullest?order=used"))).as_array();
  REQUIRE(list.size() == 3);
  CHECK(list[0].at("cidr") == "10.0.3.0/28");
  CHECK(list[0].at("used_percent") == 100);
  CHECK(list[1].at("growth_per_day") == 10.0);
  // The 154 free addresses will last for 15.4 days.
  CHECK(list[1].at("exhaustion_date") == "2024-02-08");
  CHECK(list[2].at("network_id") == "net-1");
  CHECK(list[2].at("exhaustion_date").is_null());
  CHECK(text_at(world.perform(get("networks/net-3/stats")), "used_percent") == "100");

  world.state.usage().set_retention(2 * one_day);
  const auto later = parsed(world.perform(get("stats/fullest?order=used")));
  CHECK(later.at(1).at("exhaustion_date").is_null());
}

TEST_CASE("a forecast counts the days on which nobody wrote") {
  World world;
  add_network(world, "10.0.1.0/24");
  for (int day = 0; day < 10; ++day) {
    if (day > 0) world.now += one_day;
    world.perform(post("allocations", R"({"network_id":"net-1","count":10})"));
  }
  const auto date_after = [&world](ipam::TimeMs days) {
    world.state.usage().set_clock(world.now + days * one_day);
    const auto list = parsed(world.perform(get("stats/fullest")));
    return list.at(0).at("exhaustion_date");
  };
  CHECK(date_after(0) == "2024-02-08");
  // At a rate of 90 addresses in 11 days, the 154 free addresses will last for 18.8 days.
  CHECK(date_after(2) == "2024-02-14");
  CHECK(date_after(90).is_null());
}

TEST_CASE("the fullest networks are ranked in steps and within the caller's VRFs") {
  World world;
  world.perform(post("vrfs", R"({"name":"blue"})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.0/8"})"));
  for (int round = 0; round < 2; ++round)
    world.perform(post("networks/net-1/subnets", R"({"prefix_length":24,"count":600})"));
  world.perform(post("allocations", R"({"network_id":"net-1200","count":254})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.0/24","vrf":"blue","gateway":"10.0.0.1"})"));
  int steps = 0;
  world.between_steps = [&steps] { ++steps; };
  const auto top = parsed(world.perform(get("stats/fullest?limit=1"))).as_array();
  REQUIRE(top.size() == 1);
  CHECK(top[0].at("network_id") == "net-1200");
  CHECK(steps > 0);
  const api::Caller blue{.vrfs = {ipam::VrfId(2)}};
  const auto own =
      parsed(world.perform(api::route(get("stats/fullest?order=used"), blue))).as_array();
  REQUIRE(own.size() == 1);
  CHECK(own[0].at("vrf") == "blue");
  CHECK(world.perform(api::route(get("stats/fullest?vrf=default"), blue)).status == 404);
}

TEST_CASE("observed hosts fill their own network, and each address counts once") {
  World world;
  world.perform(post("networks", R"({"cidr":"10.0.0.0/20"})"));
  world.perform(post("networks", R"({"cidr":"10.0.0.0/21"})"));
  world.perform(post("allocations", R"({"network_id":"net-2","count":5})"));
  for (const int block : {0, 1, 2, 3, 4, 9}) {
    std::string hosts;
    for (int host = 0; host < 256; ++host)
      hosts += fmt::format(R"({}{{"ip":"10.0.{}.{}"}})", host == 0 ? "" : ",", block, host);
    REQUIRE(world.perform(post("observations", R"({"hosts":[)" + hosts + "]}")).status == 200);
  }
  const auto list = parsed(world.perform(get("stats/fullest?order=used"))).as_array();
  REQUIRE(list.size() == 2);
  CHECK(list[0].at("network_id") == "net-2");
  CHECK(list[0].at("available_ips") == 2046 - 5);
  CHECK(list[0].at("observed_ips") == 5 * 256 - 1 - 5);
  CHECK(list[1].at("observed_ips") == 256);
}

}  // namespace fullest_test
