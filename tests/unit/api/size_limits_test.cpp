// Tests small requests whose work or result is very large.
#include "both_apis.hpp"

using namespace api_test;

TEST_CASE("the map of all IPv6 addresses fits into one cell") {
  World world;
  add_network(world, "::/0");
  add_network(world, "8000::/1");
  add_network(world, "4000::/2");
  const http::Response map = world.perform(get("networks/net-1/map?cells=1"));
  CHECK(text_at(map, "addresses_per_cell") == "340282366920938463463374607431768211456");
  CHECK(text_at(map, "delegated") == "[750]");
  CHECK(text_at(map, "covered") == "[750]");
  CHECK(text_at(map, "allocated") == "[0]");
}

TEST_CASE("an import whose column names multiply its size is refused with 413") {
  for (const std::string prefix : {"metadata.", ""}) {
    World world;
    add_network(world, "10.0.0.0/16");
    std::string file = "ip," + prefix + std::string(60'000, 'k') + "\n";
    for (int i = 1; i <= 2000; ++i) file += fmt::format("10.0.{}.{},x\n", i / 256, i % 256);
    const http::Response refused = world.perform(post("import?format=csv&on_conflict=skip", file));
    CHECK(refused.status == 413);
    CHECK(world.state.allocation_count() == 0);
  }
}
