// Tests the observations in the responses of the search and the statistics.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness.hpp"

namespace observation_search_test {
namespace {

using namespace api_test;

struct SearchedWorld : World {
  SearchedWorld() {
    write("vrfs", R"({"name":"lab"})");
    write("networks", R"({"cidr":"10.0.0.0/16","metadata":{"site":"London"}})");
    write("networks", R"({"cidr":"2001:db8::/64"})");
    write("networks", R"({"cidr":"10.0.0.0/24","vrf":"lab"})");
    write("observations", R"({"hosts":[
        {"ip":"10.0.200.1","hostname":"printer-a","mac":"02:00:00:00:ab:01"},
        {"ip":"10.0.200.1","mac":"02:00:00:00:ab:02"},
        {"ip":"2001:db8::9","hostname":"printer-b"}]})");
    write("observations", R"({"vrf":"lab","hosts":[{"ip":"10.0.0.3","hostname":"printer-c"}]})");
  }
  void write(const std::string& target, const std::string& body) {
    REQUIRE(perform(api::route(post(target, body), api::Caller(), now)).status < 300);
  }
  // Returns one member of each observation, followed by "..." if there are more observations.
  std::string found(const std::string& query, const char* member = "ip",
                    const api::Caller& caller = {}) {
    const http::Response response = perform(api::route(get("search?" + query), caller));
    REQUIRE(response.status == 200);
    const boost::json::object body = parsed(response).as_object();
    std::vector<std::string> values;
    if (const auto* const list = body.if_contains("observations"))
      for (const auto& one : list->as_array()) values.emplace_back(one.at(member).as_string());
    if (body.contains("more_observations")) values.emplace_back("...");
    return fmt::format("{}", fmt::join(values, " "));
  }
};

}  // namespace

TEST_CASE("the search finds observations by hostname and MAC address") {
  SearchedWorld world;
  CHECK(world.found("q=PRINTER&limit=3") == "10.0.200.1 2001:db8::9 10.0.0.3");
  CHECK(world.found("q=printer&limit=2") == "10.0.200.1 2001:db8::9 ...");
  for (const char* text : {"02-00-00-00-AB-01", "0200.0000.ab02", "ab:01", "printer%20ab01"})
    CHECK(world.found(fmt::format("q={}", text)) == "10.0.200.1");
  for (const char* query : {"q=ab03", "q=printer%20laser", "q=site%3DLondon", "vrf=lab"})
    CHECK(world.found(query).empty());
}

TEST_CASE("the search finds observations only within its filters and the caller's VRFs") {
  SearchedWorld world;
  CHECK(world.found("q=printer&vrf=lab") == "10.0.0.3");
  CHECK(world.found("q=printer&site=London") == "10.0.200.1");
  CHECK(world.found("q=printer%20site%3Dlondon&broad=true") == "10.0.200.1");
  CHECK(world.found("q=printer&filter=type%3Dallocation").empty());
  const api::Caller lab{.vrfs = {ipam::VrfId(2)}};
  CHECK(world.found("q=printer&limit=1", "vrf", lab) == "lab");
  CHECK(world.found("q=printer&vrf=default", "ip", lab).empty());
}

TEST_CASE("the search finds observations once, after the allocations") {
  SearchedWorld world;
  world.write("allocations", R"({"network_id":"net-3","ip":"10.0.0.3","hostname":"printer"})");
  world.write("allocations", R"({"network_id":"net-3","ip":"10.0.0.4","hostname":"printer2"})");
  CHECK(world.found("q=printer&limit=1").empty());
  CHECK(world.found("q=printer&cursor=alloc-2") == "10.0.200.1 2001:db8::9");
  world.now += ipam::TimeMs{40} * 86'400'000;
  world.write("vrfs", R"({"name":"later"})");
  CHECK(world.found("q=printer-c", "status") == "ok");
  world.write("observations", R"({"vrf":"lab","hosts":[{"ip":"10.0.0.4"}]})");
  CHECK(world.found("q=printer-c", "status") == "stale");
}

TEST_CASE("the search finds observations in several steps") {
  SearchedWorld world;
  for (const bool is_ipv6 : {false, true}) {
    std::vector<std::string> hosts;
    for (int i = 256; i < 9000; ++i)
      hosts.push_back(is_ipv6 ? fmt::format(R"({{"ip":"2001:db8::{:x}"}})", i)
                              : fmt::format(R"({{"ip":"10.0.{}.{}"}})", i / 256, i % 256));
    world.write("observations",
                fmt::format(R"({{"trust":true,"hosts":[{}]}})", fmt::join(hosts, ",")));
  }
  std::size_t steps = 0;
  world.between_steps = [&] { ++steps; };
  CHECK(world.found("q=printer") == "10.0.200.1 2001:db8::9 10.0.0.3");
  CHECK(steps == 16);  // The first search indexes about one block in each step.
  steps = 0;
  CHECK(world.found("q=printer&vrf=lab") == "10.0.0.3");
  CHECK(steps == 0);
}

TEST_CASE("the statistics count observations at available addresses") {
  SearchedWorld world;
  CHECK(text_at(world.perform(get("networks/net-3/stats")), "observed_ips") == "1");
  world.write("allocations", R"({"network_id":"net-3","ip":"10.0.0.3"})");
  const boost::json::array all = parsed(world.perform(get("stats"))).as_array();
  CHECK(all.at(0).at("observed_ips") == 1);
  CHECK(all.at(0).at("available_ips") == 65'534);
  CHECK_FALSE(all.at(2).as_object().contains("observed_ips"));
}

}  // namespace observation_search_test
