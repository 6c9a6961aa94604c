// Tests emptying networks, VRFs created by an import, and hostnames that are not valid DNS names.
#include <doctest/doctest.h>

#include "world.hpp"

TEST_CASE("network release asks first, and goes on until nothing is left") {
  const auto answer = [](World& world, int released, int remaining) {
    world.answer(200, R"({"id":"net-1","released":)" + std::to_string(released) +
                          R"(,"remaining":)" + std::to_string(remaining) + "}");
  };
  const std::string post = "POST /api/v1/networks/net-1/release";
  World world;
  answer(world, 10'000, 3);
  answer(world, 10'000, 3);
  answer(world, 3, 0);
  world.has_user = true;
  world.in = "y\n";
  CHECK(world.run({"network", "release", "net-1"}) == 0);
  CHECK(world.requests == std::vector<std::string>{post + R"( {"dry_run":true})", post, post});
  CHECK(world.err == "Release 10003 allocations of net-1? [y/N] ");
  CHECK(world.out == "10003 allocations released successfully\n");
  for (const bool has_user : {true, false}) {
    World other;
    answer(other, 1, 0);
    other.has_user = has_user;
    other.in = "\n";
    CHECK(other.run({"network", "release", "net-1"}) == (has_user ? 1 : 2));
    CHECK(other.requests.size() == 1);
  }
  World sure;
  answer(sure, 1, 0);
  CHECK(sure.run({"network", "release", "net-1", "--yes"}) == 0);
  CHECK(sure.requests == std::vector<std::string>{post});
  CHECK(sure.out == "1 allocation released successfully\n");
}

TEST_CASE("a network that is deleted may give its hosts away") {
  World world;
  world.answer(204, "");
  CHECK(world.run({"network", "delete", "net-1", "--keep-allocations"}) == 0);
  CHECK(world.requests ==
        std::vector<std::string>{"DELETE /api/v1/networks/net-1?allocations=to_parent"});
}

TEST_CASE("what is no host name is sent as a name") {
  World world;
  world.answer(201, R"({"id":"alloc-1","ip":"10.0.0.1","name":"Printer 2nd floor"})");
  CHECK(world.run({"allocate", "-n", "net-1", "-H", "Printer 2nd floor"}) == 0);
  CHECK(world.requests ==
        std::vector<std::string>{R"(POST /api/v1/allocations {"network_id":"net-1","hostname":"",)"
                                 R"("name":"Printer 2nd floor"})"});
  CHECK(world.out.find("Name: Printer 2nd floor") != std::string::npos);
}

TEST_CASE("a search shows the name of a host that DNS does not know") {
  World world;
  world.answer(200, R"({"results":[{"type":"allocation","allocation":{"id":"alloc-1",)"
                    R"("ip":"10.0.0.1","hostname":"","name":"Printer 2nd floor"}}]})");
  CHECK(world.run({"search", "printer"}) == 0);
  CHECK(world.out == "Type        ID       Address   Hostname\n"
                     "allocation  alloc-1  10.0.0.1  Printer 2nd floor\n");
}

TEST_CASE("a VRF with a slash in its name is changed by its id") {
  World world;
  world.answer(200, R"([{"id":"vrf-2","name":"blue"},{"id":"vrf-3","name":"mgmt/oob"}])");
  world.answer(200, R"({"id":"vrf-3","name":"mgmt-oob"})");
  CHECK(world.run({"vrf", "edit", "mgmt/oob", "--name", "mgmt-oob"}) == 0);
  CHECK(world.requests ==
        std::vector<std::string>{"GET /api/v1/vrfs",
                                 R"(PATCH /api/v1/vrfs/vrf-3 {"name":"mgmt-oob"})"});
  World other;
  other.answer(200, "[]");
  CHECK(other.run({"vrf", "delete", "a/b"}) == 1);
  CHECK(other.err == "Error: VRF not found: a/b\n");
}
