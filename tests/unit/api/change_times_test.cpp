// Checks `created` and `last_updated` of every kind of object in the NetBox-compatible API.
#include <doctest/doctest.h>

#include "both_apis.hpp"

using namespace api_test;

namespace {

struct TimedObject {
  std::string list;
  std::string body;
};

// Returns the test objects in an order in which each depends only on earlier ones.
std::vector<TimedObject> timed_objects() {
  return {{"ipam/vrfs", R"({"name":"red"})"},
          {"ipam/prefixes", R"({"prefix":"10.0.0.0/24"})"},
          {"ipam/ip-addresses", R"({"address":"10.0.0.5/24"})"},
          {"ipam/ip-ranges", R"({"start_address":"10.0.0.8/24","end_address":"10.0.0.9/24"})"},
          {"ipam/vlans", R"({"vid":7,"name":"web"})"},
          {"ipam/vlan-groups", R"({"name":"Campus"})"},
          {"ipam/roles", R"({"name":"Servers"})"},
          {"dcim/sites", R"({"name":"Oslo"})"},
          {"tenancy/tenants", R"({"name":"Acme"})"},
          {"extras/tags", R"({"name":"prod"})"}};
}

// Creates the object and returns its URL path.
std::string create_timed(World& world, const TimedObject& object) {
  const http::Response response = send(world, post("/api/" + object.list + "/", object.body));
  REQUIRE_MESSAGE(response.status == 201, response.body);
  return fmt::format("/api/{}/{}/", object.list, text_at(response, "id"));
}

ipam::TimeMs shown_time(World& world, const std::string& path, std::string_view field) {
  return ipam::parse_rfc3339(text_at(send(world, get(path)), field)).value();
}

void describe_timed(World& world, const std::string& path, std::string_view description) {
  succeed(world, request(http::Method::patch, path,
                         fmt::format(R"({{"description":"{}"}})", description)));
}

}  // namespace

TEST_CASE("last_updated advances with each edit and undo, and created stays") {
  World world;
  for (const TimedObject& object : timed_objects()) {
    CAPTURE(object.list);
    world.now += 1000;
    const ipam::TimeMs created = world.now;
    const std::string path = create_timed(world, object);
    CHECK(shown_time(world, path, "last_updated") == created);

    world.now += 1000;
    describe_timed(world, path, "first");
    CHECK(shown_time(world, path, "last_updated") == world.now);
    // Each edit must increase `last_updated`, even though the test's clock does not advance.
    describe_timed(world, path, "second");
    const ipam::Revision second_edit = world.revision();
    CHECK(shown_time(world, path, "last_updated") == world.now + 1);

    world.now += 1000;
    succeed(world, post(fmt::format("revisions/{}/undo", second_edit.value())));
    const ipam::TimeMs undone = world.now;
    CHECK(shown_time(world, path, "last_updated") == undone);

    world.now += 1000;
    describe_timed(world, path, "first");
    CHECK(shown_time(world, path, "last_updated") == undone);
    CHECK(shown_time(world, path, "created") == created);
  }
}

TEST_CASE("a label or a VLAN that a network implies has the time of that write") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"site":"A","vlan":"5"}})"));
  for (const char* path : {"/api/dcim/sites/1/", "/api/ipam/vlans/1/"})
    CHECK(shown_time(world, path, "created") == world.now);
}

TEST_CASE("a renewal stores no time of an edit, but a move into a subnet does") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/16"})"));
  succeed(world, post("allocations", R"({"network_id":"net-1","ttl":3600})"));
  world.now += 1000;
  succeed(world, post("allocations/alloc-1/renew", R"({"ttl":7200})"));
  CHECK(world.state.allocation(ipam::AllocationId(1)).value().updated_at == 0);
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24"})"));
  CHECK(shown_time(world, "/api/ipam/ip-addresses/1/", "last_updated") == world.now);
}

TEST_CASE("command version 3 stores no new times, and an edit after the upgrade does") {
  World world;
  world.version = world.rules = 3;
  const ipam::TimeMs created = world.now;
  std::vector<std::string> paths;
  for (const TimedObject& object : timed_objects()) paths.push_back(create_timed(world, object));
  world.now += 1000;
  for (const std::string& path : paths) describe_timed(world, path, "old");
  CHECK(shown_time(world, "/api/ipam/prefixes/1/", "last_updated") == world.now);
  CHECK(shown_time(world, "/api/ipam/ip-addresses/1/", "last_updated") == created);
  CHECK(shown_time(world, "/api/ipam/ip-ranges/1/", "last_updated") == created);
  CHECK(shown_time(world, "/api/ipam/vlans/1/", "last_updated") == 0);
  CHECK(shown_time(world, paths.back(), "created") == 0);

  world.version = world.rules = ipam::command_version_latest;
  world.now += 1000;
  for (const std::string& path : paths) {
    describe_timed(world, path, "new");
    CHECK_MESSAGE(shown_time(world, path, "last_updated") == world.now, path);
  }
}
