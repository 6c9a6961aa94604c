// The parameter expand=network of the routes that create, read and list allocations.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

// In the VRF blue, net-1 contains net-2, which has alloc-1.
struct ExpandedPlan {
  ExpandedPlan() {
    succeed(post("vrfs", R"({"name":"blue"})"));
    succeed(post("networks", R"({"cidr":"10.0.0.0/16","vrf":"blue"})"));
    succeed(post("networks", R"({"cidr":"10.0.1.0/24","vrf":"blue","gateway":"10.0.1.254"})"));
    succeed(post("allocations", R"({"network_id":"net-2","hostname":"web"})"));
  }
  boost::json::value succeed(const http::Request& request, const api::Caller& caller = {}) {
    const http::Response response = world.perform(api::route(request, caller));
    REQUIRE_MESSAGE(response.status < 300, http::with_rendered_body(response).body);
    return response.status == 204 ? boost::json::value() : parsed(response);
  }
  boost::json::value network() { return succeed(get("networks/net-2")); }
  void change_gateway() { succeed(patch("networks/net-2", R"({"gateway":"10.0.1.253"})")); }

  const api::Caller blue{"b", ipam::Role::allocator, {ipam::VrfId(2)}, {}};
  World world;
};

http::Request expanded_allocation(std::string body) {
  return post("allocations?expand=network", std::move(body));
}

}  // namespace

TEST_CASE("expand=network adds only the network to every kind of new allocation") {
  ExpandedPlan plan;
  for (const std::string fields :
       {R"("network_id":"net-2")", R"("network_id":"10.0.1.0/24")",
        R"("cidr":"10.0.1.0/24","vrf":"blue","count":2)", R"("where":{"within":"10.0.1.0/24"})",
        R"("network_id":"net-2","hostname":"web","reuse":true)",
        R"("network_id":"net-2","count":2,"contiguous":false)"}) {
    CAPTURE(fields);
    const auto plain = plan.succeed(post("allocations", "{" + fields + R"(,"dry_run":true})"));
    for (const char* const end : {R"(,"dry_run":true})", "}"}) {
      auto expanded = plan.succeed(expanded_allocation("{" + fields + end));
      const auto remove_network = [&plan](boost::json::value& host) {
        CHECK(host.at("network") == plan.network());
        host.as_object().erase("network");
      };
      if (expanded.is_array())
        std::ranges::for_each(expanded.get_array(), remove_network);
      else
        remove_network(expanded);
      CHECK(expanded == plain);
    }
  }
  CHECK(reason(plan.world, expanded_allocation(R"({"network_id":"net-2","ip":"10.0.1.1"})")) ==
        "ADDRESS_IN_USE");
}

TEST_CASE("a repeated allocation has its first outcome and the present network") {
  ExpandedPlan plan;
  const auto request = with_key(expanded_allocation(R"({"network_id":"10.0.1.0/24"})"), "order-1");
  auto expected = plan.succeed(request);
  const auto check_replay = [&](const boost::json::value& network) {
    expected.at("network") = network;
    const http::Response again = plan.world.perform(request);
    CHECK(again.status == 201);
    CHECK(header_of(again, "Idempotent-Replayed") == "true");
    CHECK(parsed(again) == expected);
  };
  check_replay(plan.network());
  plan.change_gateway();
  check_replay(plan.network());
  plan.succeed(del("networks/net-2?allocations=to_parent"));
  check_replay(nullptr);
  CHECK(plan.succeed(get("allocations")).as_array().size() == 2);
}

TEST_CASE("expanded reads have the network of their point in time") {
  ExpandedPlan plan;
  const auto check_reads = [&plan](const std::string& query, const boost::json::value& network) {
    CAPTURE(query);
    CHECK(plan.succeed(get("allocations/alloc-1?expand=network" + query)).at("network") == network);
    for (const char* const filter : {"", "&hostname=web", "&ip=10.0.1.1", "&limit=1&sort=-id"})
      CHECK(plan.succeed(get("allocations?all=true&expand=network" + query + filter))
                .at(0)
                .at("network") == network);
  };
  const auto before = plan.network();
  const std::string at = fmt::format("&at={}", plan.world.revision().value());
  plan.change_gateway();
  check_reads("", plan.network());
  check_reads(at, before);
  for (const char* const filter : {"", "&network_id=10.0.1.0/24", "&filter=vrf%3Dblue"})
    CHECK(
        plan.succeed(get(std::string("allocations?expand=network") + filter)).at(0).at("network") ==
        plan.network());
  plan.succeed(post("allocations/alloc-1/release"));
  plan.succeed(del("networks/net-2"));
  check_reads("", nullptr);
  check_reads(at, before);
}

TEST_CASE("expand=network shows a limited token no network of another VRF") {
  ExpandedPlan plan;
  const auto request = with_key(expanded_allocation(R"({"network_id":"net-2"})"), "order-1");
  CHECK(plan.succeed(request, plan.blue).at("network") == plan.network());
  plan.succeed(patch("networks/net-2", R"({"vrf":"default","description":"secret"})"));
  const std::string hidden = fmt::format("expand=network&at={}", plan.world.revision().value());
  CHECK(plan.succeed(request, plan.blue).at("network").is_null());
  CHECK(plan.succeed(get("allocations?expand=network"), plan.blue).as_array().empty());
  const auto read = api::route(get("allocations/alloc-1?expand=network"), plan.blue);
  CHECK(plan.world.perform(read).status == 404);

  plan.succeed(patch("networks/net-2", R"({"vrf":"blue","description":""})"));
  CHECK(plan.succeed(get("allocations/alloc-1?" + hidden), plan.blue).at("network").is_null());
  CHECK(plan.succeed(get("allocations?" + hidden), plan.blue).as_array().empty());
}

TEST_CASE("a repeated allocation has no network if the caller has lost its grants meanwhile") {
  ExpandedPlan plan;
  const auto request = with_key(expanded_allocation(R"({"network_id":"net-2"})"), "order-1");
  const auto first = plan.succeed(request);
  const auto again = plan.succeed(request, {.has_grants = true});
  CHECK(again.at("id") == first.at("id"));
  CHECK(again.at("network").is_null());
}

TEST_CASE("the ETag of an expanded allocation covers its network, except for If-Match") {
  ExpandedPlan plan;
  const http::Request read = get("allocations/alloc-1?expand=network");
  const std::string tag = header_of(plan.world.perform(read), "ETag");
  CHECK(plan.world.perform(with_header(read, "If-None-Match", tag)).status == 304);
  plan.change_gateway();
  CHECK(plan.world.perform(with_header(read, "If-None-Match", tag)).status == 200);
  plan.succeed(with_header(patch("allocations/alloc-1", R"({"hostname":"db"})"), "If-Match", tag));
}

TEST_CASE("expand takes only network, and is no field of an operation") {
  ExpandedPlan plan;
  for (const http::Request& request :
       {get("allocations?expand=vrf"), get("allocations/alloc-1?expand="),
        post("allocations?expand=vrf", R"({"network_id":"net-2"})")})
    CHECK(reason(plan.world, request) == "INVALID_PARAMETER");
  CHECK(reason(plan.world, post("transactions", R"({"operations":[{"op":"allocation.create",
      "network_id":"net-2","expand":"network"}]})")) == "UNKNOWN_FIELD");
}
