// Tests that the router resolves CIDRs to networks before it calls the handler. Each route declares
// the request fields in which a CIDR may appear.
#include <doctest/doctest.h>

#include "api/core/route_table.hpp"
#include "harness.hpp"

namespace network_places_test {

using namespace api_test;

// 10.0.0.0/24 is net-1 in the default VRF and net-2 in blue, and 10.0.1.0/24 is net-3. They have
// one, two and four allocations.
struct PlacesWorld : World {
  PlacesWorld() {
    perform(post("vrfs", R"({"name":"blue"})"));
    perform(post("networks", R"({"cidr":"10.0.0.0/24"})"));
    perform(post("networks", R"({"cidr":"10.0.0.0/24","vrf":"blue"})"));
    perform(post("networks", R"({"cidr":"10.0.1.0/24"})"));
    for (const std::string number : {"1", "2", "2", "3", "3", "3", "3"})
      perform(post("allocations", R"({"network_id":"net-)" + number + "\"}"));
  }
};

http::Request release_where(const std::string& where, bool dry_run) {
  return post("bulk", R"({"op":"allocation.release","where":)" + where +
                          (dry_run ? R"(,"dry_run":true})" : "}"));
}

TEST_CASE("a bulk change selects networks by CIDR as the list does") {
  PlacesWorld world;
  const auto preview = [&world](const std::string& where, std::string_view field) {
    return text_at(world.perform(release_where(where, true)), field);
  };
  CHECK(preview(R"({"network_id":"10.0.1.0/24"})", "count") == "4");
  CHECK(preview(R"({"network_id":"10.0.0.0/24","vrf":"blue"})", "count") == "2");
  CHECK(preview(R"({"network_id":["10.0.1.0/24","net-2"]})", "count") == "6");
  CHECK(preview(R"({"network_id":["10.0.0.0/24","net-3"],"vrf":"blue"})", "count") == "2");
  CHECK(preview(R"({"network_id":"10.0.0.0/24"})", "detail").ends_with("with where.vrf"));
  CHECK(preview(R"({"network_id":"10.9.0.0/24"})", "reason") == "NETWORK_NOT_FOUND");
  CHECK(preview(R"({"network_id":"10.0.1.1/24"})", "reason") == "INVALID_CIDR");
}

TEST_CASE("a retry of a bulk change by CIDR gets its first outcome after the network is deleted") {
  PlacesWorld world;
  http::Request release = release_where(R"({"network_id":"10.0.1.0/24"})", false);
  release.headers.push_back({"Idempotency-Key", "key"});
  const http::Response first = world.perform(release);
  CHECK(text_at(first, "count") == "4");
  REQUIRE(world.perform(del("networks/net-3")).status == 204);
  CHECK(world.perform(release).body == first.body);
}

TEST_CASE("a failed lookup changes nothing, and an invalid field is reported before it") {
  PlacesWorld world;
  const std::string before = world.perform(get("allocations")).body;
  CHECK(world.perform(post("networks/10.9.0.0/24/release")).status == 404);
  CHECK(world.perform(release_where(R"({"network_id":"10.9.0.0/24"})", false)).status == 404);
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"10.9.0.0/24","tll":5})")),
                "reason") == "UNKNOWN_FIELD");
  CHECK(world.perform(get("allocations")).body == before);
}

TEST_CASE("the link to the next page names the network by its id") {
  PlacesWorld world;
  const auto link = [&world](const std::string& target) {
    return header_of(world.perform(get(target)), "Link");
  };
  CHECK(link("allocations?network_id=10.0.1.0%2F24&limit=1")
            .starts_with("</api/v1/allocations?limit=1&network_id=net-3&cursor="));
  world.perform(post("networks", R"({"cidr":"10.5.0.0/16","vrf":"blue"})"));
  world.perform(post("networks/net-4/subnets", R"({"prefix_length":24,"count":2})"));
  CHECK(link("networks/10.5.0.0/16/children?vrf=blue&limit=1")
            .starts_with("</api/v1/networks/net-4/children?limit=1&cursor="));
}

TEST_CASE("only a request with a CIDR in the place of an id waits for a lookup") {
  const auto is_resolved = [](const http::Request& asked) {
    const api::Action action = api::route(asked);
    const auto* const run = std::get_if<api::Run>(&action.body);
    return run != nullptr && run->kind == api::Run::Kind::by_cidr;
  };
  CHECK(is_resolved(post("allocations", "{\"network_id\":\"10.0.0.0\\u002f24\"}")));
  CHECK(is_resolved(get("networks/10.0.0.0/24")));
  for (const http::Request& by_id :
       {post("allocations", R"({"network_id":"net-1","description":"rack 1/2"})"),
        post("transactions", R"({"operations":[{"op":"network.create","cidr":"10.0.0.0/24"},
                                  {"op":"allocation.create","network_id":"$0.id"}]})")})
    CHECK(!std::get<api::Write>(api::route(by_id).body).run);
  CHECK(!is_resolved(get("allocations?network_id=net-1&within=10.0.0.0/24")));
}

TEST_CASE("every route with a network_id field names it as a place for a CIDR") {
  for (const api::Route& route : api::route_table()) {
    INFO(route.pattern);
    const bool has_field = std::ranges::contains(route.body, "network_id", &api::BodyField::name);
    CHECK(has_field == (route.networks.in_field == "network_id"));
  }
}

}  // namespace network_places_test
