// Tests a move from NetBox that began before command version 7. tests/e2e/netbox/netbox_ids.py and
// netbox_move.py cover a move with the latest version.
#include <doctest/doctest.h>

#include "both_apis.hpp"

using namespace api_test;

TEST_CASE("labels from an import during an upgrade keep their IDs when it is repeated") {
  const std::string file = R"([
{"model":"dcim.site","pk":1,"fields":{"name":"Oslo"}},
{"model":"ipam.aggregate","pk":1,"fields":{"prefix":"192.0.2.0/24"}},
{"model":"ipam.prefix","pk":1,"fields":{"prefix":"10.0.0.0/8","status":"container","site":1}}])";
  World world;
  world.version = world.rules = 6;
  const std::string report = succeed(world, post("import?format=netbox", file));
  CHECK(report.find("all nodes are upgraded") != std::string::npos);
  const auto served = [&world] {
    return succeed(world, get("/api/dcim/sites/1000000/")) +
           succeed(world, get("/api/ipam/prefixes/1/")) +
           succeed(world, get("/api/ipam/aggregates/"));
  };
  const std::string before = served();
  world.version = world.rules = 7;
  const std::string again = succeed(world, post("import?format=netbox&on_conflict=update", file));
  CHECK(again.find("site Oslo has the ID 1000000 here") != std::string::npos);
  CHECK(served() == before);
  CHECK(send(world, get("/api/dcim/sites/1/")).status == 404);
}

TEST_CASE("a field from an import during an upgrade stays without NetBox's flags") {
  const http::Request upload = post("import?format=json&on_conflict=update",
                                    R"({"type":"field","key":"a","kinds":["vlan"],"loose":true})");
  World world;
  world.version = world.rules = 6;
  CHECK(succeed(world, upload).find("flag loose or multiple") != std::string::npos);
  world.version = world.rules = 7;
  succeed(world, upload);
  CHECK_FALSE(parsed(send(world, get("custom-fields/field-1"))).at("loose").as_bool());
}
