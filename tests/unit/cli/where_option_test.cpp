// Tests the requests that --where sends for lists, allocations and bulk changes.
#include <doctest/doctest.h>

#include "world.hpp"

TEST_CASE("--where can be repeated, and an unknown name is a metadata key") {
  World world;
  world.answer(200, "[]");
  world.answer(200, "[]");
  CHECK(world.run({"network", "list", "--where", "site=New York", "--where", "rack no=7"}) == 0);
  CHECK(world.requests.at(0) == "GET /api/v1/custom-fields?key=no");
  CHECK(world.requests.at(1) == "GET /api/v1/networks?site=New%20York&metadata.rack%20no=7");
  CHECK(world.run({"list", "--where", ""}) == 2);
  world.answer(201, "{}");
  CHECK(world.run({"allocate", "--where", "site=London", "--vrf", "blue"}) == 0);
  CHECK(world.requests.at(2) ==
        R"(POST /api/v1/allocations {"where":{"site":["London"],"vrf":["blue"]}})");
}

TEST_CASE("a bulk change shows the count, asks, and sends the confirmed objects") {
  const std::vector<std::string> release = {"release", "--where", "tag=old"};
  const std::string preview = R"({"count":2,"revision":null,"ids":["alloc-1","alloc-2"],"objects":[
    {"id":"alloc-1","updated_at":"2024-01-15T10:30:00Z"},
    {"id":"alloc-2","updated_at":"2024-01-15T10:31:00Z"}]})";
  World world;
  world.answer(200, preview);
  // The command fails because there is no terminal on which to ask for confirmation.
  CHECK(world.run(release) == 2);
  world.has_user = true;
  world.in = "n\n";
  world.answer(200, preview);
  CHECK(world.run(release) == 1);
  CHECK(world.requests.size() == 2);
  world.in = "y\n";
  world.answer(200, preview);
  world.answer(200, R"({"count":2,"revision":9})");
  CHECK(world.run(release) == 0);
  CHECK(world.err.ends_with("alloc-2\nThis will release 2 allocations. Continue? [y/N] "));
  CHECK(world.requests.back() == R"(POST /api/v1/bulk {"op":"allocation.release",)"
                                 R"("where":{"tag":["old"]},"previewed":{)"
                                 R"("alloc-1":"2024-01-15T10:30:00Z",)"
                                 R"("alloc-2":"2024-01-15T10:31:00Z"}})");
  CHECK(world.out == "2 allocations released successfully\n");
}

TEST_CASE("a warning before the question of a bulk change is not repeated after it") {
  World world;
  world.has_user = true;
  world.in = "y\n";
  for (const char* const body : {R"({"count":1,"ids":["alloc-1"]})", R"({"count":1})"}) {
    world.answer(200, body);
    world.answers.back()->headers.push_back({"Warning", R"(199 ipam "Look first.")"});
  }
  CHECK(world.run({"release", "--where", "tag=old"}) == 0);
  CHECK(world.err == "Warning: Look first.\nThis will release 1 allocation. Continue? [y/N] ");
}

TEST_CASE("the options of a bulk change are not ignored for one object") {
  World world;
  CHECK(world.run({"release", "10.0.0.1", "--yes"}) == 2);
  CHECK(world.run({"network", "delete", "net-1", "--where", "site=London"}) == 2);
  CHECK(world.requests.empty());
  world.answer(200, R"({"count":1,"revision":9})");
  CHECK(world.run({"network", "edit", "net-1", "--add-tag", "a, b"}) == 0);
  CHECK(world.requests.at(0) ==
        R"(POST /api/v1/bulk {"op":"network.update","add_tags":["a, b"],"ids":["net-1"]})");
}
