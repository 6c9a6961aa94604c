// Tests that a retry with an Idempotency-Key gets the original response even if the address plan
// has changed since. It covers the routes that read the address plan before they write.
#include "both_apis.hpp"

using namespace api_test;

namespace {

// Sends the request with an idempotency key, performs `changes`, and then retries the request.
// Returns the status, which must be the same both times.
int retried(World& world, const http::Request& request, const std::vector<http::Request>& changes) {
  const http::Request keyed = with_key(request, fmt::format("key-{}", world.revision().value()));
  const http::Response first = send(world, keyed);
  CHECK(header_of(first, "Idempotent-Replayed").empty());
  for (const http::Request& change : changes) succeed(world, change);
  const std::string before = succeed(world, get("export"));
  const http::Response again = send(world, keyed);
  CHECK(again.status == first.status);
  CHECK(again.body == first.body);
  CHECK(again.content_type == first.content_type);
  CHECK(header_of(again, "Idempotent-Replayed") == "true");
  CHECK(succeed(world, get("export")) == before);
  return first.status;
}

const http::Request new_address = post("/api/ipam/ip-addresses/", R"({"address":"10.0.0.5/24"})");
const http::Request new_network = post("networks", R"({"cidr":"10.0.0.0/24"})");
const std::vector<http::Request> remove_first_network = {post("networks/net-1/release"),
                                                         del("networks/net-1")};

}  // namespace

TEST_CASE("a NetBox write is replayed after its objects are gone") {
  for (const int version : {2, 3}) {
    for (const http::Request& request :
         {new_address, post("/api/ipam/prefixes/1/available-ips/", "[{},{}]"),
          post("/api/ipam/prefixes/1/available-prefixes/", R"({"prefix_length":26})"),
          patch("/api/ipam/prefixes/1/", R"({"description":"new"})"),
          patch("/api/ipam/ip-addresses/1/", R"({"description":"new"})")}) {
      INFO("version ", version, ": ", request.path);
      World world;
      world.version = static_cast<ipam::CommandVersion>(version);
      succeed(world, new_network);
      succeed(world, post("allocations", R"({"network_id":"net-1"})"));
      CHECK(retried(world, request, remove_first_network) < 300);
    }
  }
}

TEST_CASE("a replayed NetBox address has the mask and VRF of its first response") {
  World world;
  succeed(world, new_network);
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  CHECK(retried(world, post("/api/ipam/prefixes/1/available-ips/"),
                {patch("networks/net-1", R"({"cidr":"10.0.0.0/16"})"),
                 patch("networks/net-1", R"({"vrf":"blue"})")}) == 201);
}

TEST_CASE("a replay still succeeds when the history has been compacted") {
  World world;
  succeed(world, new_network);
  const std::string first = succeed(world, with_key(new_address, "k"));
  succeed(world, post("networks", R"({"cidr":"11.0.0.0/24"})"));
  world.oldest_known = world.revision();
  const http::Response again = send(world, with_key(new_address, "k"));
  CHECK(again.body == first);
  CHECK(header_of(again, "Idempotent-Replayed") == "true");
}

TEST_CASE("a refusal that depends on the plan is the first outcome of its key") {
  const http::Request host = post("import?format=csv", "ip,cidr\n10.0.0.5,10.0.0.0/24\n");
  for (const auto& [request, status] :
       {std::pair{new_address, 400}, {post("/api/ipam/prefixes/1/available-ips/"), 404},
        {host, 404}}) {
    CAPTURE(request.path);
    World world;
    CHECK(retried(world, request, {new_network}) == status);
  }
}

TEST_CASE("a key that is reused for a request that the plan refuses gets 422") {
  World world;
  succeed(world, with_key(new_network, "k"));
  CHECK(send(world, with_key(post("/api/ipam/prefixes/9/available-ips/"), "k")).status == 422);
}

TEST_CASE("an import is replayed with its first report") {
  const std::string rows =
      "ip,cidr,vrf\n10.0.0.5,10.0.0.0/24,\n10.1.0.5,10.1.0.0/24,\n10.2.0.5,,red\n";
  World world;
  succeed(world, new_network);
  SUBCASE("after its network is deleted") {
    CHECK(retried(world, post("import?format=csv", "ip,cidr\n10.0.0.5,10.0.0.0/24\n"),
                  remove_first_network) == 200);
  }
  SUBCASE("after the network of a refused row is created") {
    CHECK(retried(world, post("import?format=csv&on_conflict=skip", rows),
                  {post("networks", R"({"cidr":"10.1.0.0/24"})")}) == 200);
  }
}
