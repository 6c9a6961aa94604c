// Tests that every attribute in the attribute table works in every part of the API.
#include "ipam/model/attributes.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

void add_attribute_network(World& world) {
  REQUIRE(world.perform(post("networks", R"({"cidr":"10.0.0.0/24"})")).status == 201);
}

http::Response allocate_with(World& world, const std::string& name, const std::string& value) {
  return world.perform(
      post("allocations", fmt::format(R"({{"network_id":"net-1","{}":"{}"}})", name, value)));
}

}  // namespace

TEST_CASE("each attribute is stored, found, changed, audited and limited") {
  for (const ipam::Attribute& attribute : ipam::attributes) {
    const std::string name(attribute.name);
    CAPTURE(name);
    World world;
    add_attribute_network(world);
    const auto patch = [&](const std::string& json) {
      return world.perform(request(http::Method::patch, "allocations/alloc-1",
                                   fmt::format(R"({{"{}":{}}})", name, json)));
    };
    CHECK(text_at(allocate_with(world, name, "Blue 7"), name) == "Blue 7");
    CHECK(parsed(world.perform(get("search?q=blue"))).at("results").as_array().size() == 1);
    CHECK(text_at(patch(R"("Red 8")"), name) == "Red 8");
    CHECK(world.perform(get("audit")).body.find(": " + name + '"') != std::string::npos);
    CHECK_FALSE(parsed(patch("null")).as_object().contains(name));

    const std::string longest(attribute.bytes_max, 'x');
    CHECK(allocate_with(world, name, longest).status == 201);
    CHECK(allocate_with(world, name, longest + "x").status == 400);
    CHECK(patch('"' + longest + "x\"").status == 400);
  }
}

TEST_CASE("each attribute is exported, and an import creates or updates it") {
  for (const ipam::Attribute& attribute : ipam::attributes) {
    for (const std::string format : {"csv", "json"}) {
      const std::string name(attribute.name);
      CAPTURE(name);
      CAPTURE(format);
      World source;
      add_attribute_network(source);
      REQUIRE(allocate_with(source, name, "Blue 7").status == 201);
      const std::string file = streamed(source.perform(get("export?format=" + format)));

      World empty;
      World different;
      add_attribute_network(different);
      REQUIRE(allocate_with(different, name, "Red 8").status == 201);
      for (World* const target : {&empty, &different}) {
        const std::string path = "import?on_conflict=update&format=" + format;
        CHECK(target->perform(request(http::Method::post, path, file, "text/plain")).status == 200);
        CHECK(text_at(target->perform(get("allocations/alloc-1")), name) == "Blue 7");
      }
    }
  }
}
