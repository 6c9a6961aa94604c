// Regression tests for the bugs that the model test in this folder has found.
#include <doctest/doctest.h>

#include "tests/unit/api/both_apis.hpp"

using namespace api_test;

TEST_CASE("the total of ::/0 does not wrap around while the address :: is held") {
  World world;
  succeed(world, post("networks", R"({"cidr":"::/0","quarantine_seconds":60})"));
  succeed(world, post("allocations", R"({"cidr":"::/0","ip":"::","count":2,"force":true})"));
  http::Response statistics = send(world, get("networks/net-1/stats"));
  CHECK(text_at(statistics, "total_ips") == "340282366920938463463374607431768211455");
  CHECK(text_at(statistics, "allocated_ips") == "1");

  succeed(world, post("allocations/alloc-1/release"));
  statistics = send(world, get("networks/net-1/stats"));
  CHECK(text_at(statistics, "total_ips") == "340282366920938463463374607431768211455");
  CHECK(text_at(statistics, "quarantined_ips") == "1");
  CHECK(text_at(statistics, "reserved_ips") == "1");
}

// A label with an empty name would prevent state.db from being loaded.
TEST_CASE("a named VLAN without a group creates no label with an empty name") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24",
                                      "metadata":{"site":"oslo","vlan_group":"","vlan":"2"}})"));
  succeed(world, post("networks", R"({"cidr":"10.0.1.0/24",
                                      "metadata":{"vlan":"1","vlan_name":"guests"}})"));
  succeed(world, del("networks/net-2"));
  CHECK(parsed(send(world, get("labels?kind=vlan_group"))).as_array().empty());
}
