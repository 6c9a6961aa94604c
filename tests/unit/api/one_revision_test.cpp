// Tests that a read that takes several steps shows a single revision, even if writes happen between
// the steps.
#include "both_apis.hpp"
#include "ipam/index/superseded.hpp"
#include "ipam/pinned_view.hpp"

using namespace api_test;

namespace {

// Creates enough of each kind of object that each list takes several steps.
void fill_for_several_steps(World& world) {
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  for (const char* cidr : {"10.0.0.0/16", "10.1.0.0/16", "10.2.0.0/16"})
    succeed(world, post("networks", fmt::format(R"({{"cidr":"{}"}})", cidr)));
  succeed(world, post("networks/net-3/subnets", R"({"prefix_length":28,"count":260})"));
  succeed(world, post("networks", R"({"cidr":"10.0.5.0/24"})"));  // net-264
  std::string reservations = "start,end,reason\n";
  for (int i = 0; i < 260; ++i)
    reservations += fmt::format("10.1.{0}.{1},10.1.{0}.{1},r\n", 100 + i / 200, i % 200);
  succeed(world, post("import?format=csv", reservations));
  // The comments are too long for the text index, so a search must visit these hosts.
  succeed(world, post("allocations", fmt::format(R"({{"network_id":"net-2","count":1000,)"
                                                 R"("contiguous":false,"comments":"{}"}})",
                                                 std::string(2100, 'c'))));
  succeed(world, post("allocations", R"({"network_id":"net-264","hostname":"database"})"));
  succeed(world, post("allocations", R"({"network_id":"net-263","hostname":"database-2"})"));
}

void change_everything(World& world) {
  for (const http::Request& write :
       {del("networks/net-264?allocations=to_parent"), post("allocations/alloc-1000/release"),
        patch("allocations/alloc-999", R"({"hostname":"database-3"})"),
        post("allocations", R"({"network_id":"net-2","hostname":"database-4"})"),
        del("networks/net-2/reservations/res-260"),
        post("networks", R"({"cidr":"10.1.101.0/24"})"),
        post("networks/net-2/split", R"({"prefix_length":17})"),
        post("networks/merge", R"({"ids":["net-262","net-263"]})"),
        patch("networks/net-3", R"({"vrf":"blue"})"), patch("vrfs/blue", R"({"name":"red"})"),
        patch("networks/net-1", R"({"cidr":"10.0.0.0/17"})")})
    succeed(world, write);
}

// Appends the next piece of a streamed response to `body`, and returns the state of the stream
// after that piece.
http::BodySource::After pull_piece(const http::Response& response, std::string& body) {
  auto after = http::BodySource::After::broken;
  response.stream->next([&](const http::BodySource::Piece& piece) {
    body += piece.bytes;
    after = piece.after;
  });
  return after;
}

// The capacity in the statistics is always current.
std::string without_capacity(std::string body) {
  for (std::size_t at = 0; (at = body.find(R"("capacity":{)", at)) != std::string::npos;)
    body.erase(at, body.find("]}", at) - at);
  return body;
}

}  // namespace

TEST_CASE("a list shows the revision of its first step") {
  for (const char* target :
       {"stats", "networks/net-2/reservations", "search?q=database", "networks", "allocations",
        "allocations?network_id=net-2", "/api/ipam/ip-addresses/?offset=990",
        "/api/ipam/ip-addresses/?start=0&q=database",
        "/api/ipam/prefixes/?limit=1000&fields=id,url,display,family,prefix,vrf,status,created"}) {
    INFO(std::string(target));
    World world;
    fill_for_several_steps(world);
    const std::string expected = without_capacity(succeed(world, get(target)));
    bool has_changed = false;
    world.between_steps = [&] {
      if (!std::exchange(has_changed, true)) change_everything(world);
    };
    const bool is_same = without_capacity(succeed(world, get(target))) == expected;
    CHECK(is_same);
    CHECK(has_changed);
    CHECK(world.state.superseded()->bytes() == 0);
  }
}

TEST_CASE("an export shows the revision of its request") {
  World world;
  fill_for_several_steps(world);
  const std::string expected = succeed(world, get("export"));
  const http::Response response = world.perform(get("export"));
  std::string body;
  REQUIRE(pull_piece(response, body) == http::BodySource::After::more);
  change_everything(world);
  const bool is_same = body + streamed(response) == expected;
  CHECK(is_same);
}

TEST_CASE("a read fails visibly when a snapshot replaces the state") {
  World world;
  fill_for_several_steps(world);
  const http::Response response = world.perform(get("export"));
  std::string body;
  REQUIRE(pull_piece(response, body) == http::BodySource::After::more);
  world.between_steps = [&] { world.state = ipam::StateMachine(); };
  CHECK(reason(world, get("search?q=database")) == "OVERLOADED");
  CHECK(pull_piece(response, body) == http::BodySource::After::broken);
}

TEST_CASE("the oldest view is invalidated when the old versions take too much memory") {
  ipam::StateMachine state;
  ipam::Counters counters;
  counters.next_vrf = 1000;
  state.load_counters(counters);
  const auto replace_a_mebibyte = [&](std::uint64_t id) {
    ipam::Vrf vrf;
    vrf.id = ipam::VrfId(id);
    vrf.description.assign(1u << 20, 'd');
    state.superseded()->keep(vrf);
  };
  const ipam::PinnedView older(state);
  std::uint64_t id = 2;
  for (; id < (ipam::superseded_bytes_max >> 20); ++id) replace_a_mebibyte(id);
  const ipam::PinnedView newer(state);
  CHECK(older.is_valid());
  for (int i = 0; i < 2; ++i) replace_a_mebibyte(id++);
  CHECK_FALSE(older.is_valid());
  CHECK(newer.is_valid());
  CHECK(state.superseded()->bytes() < (3u << 20));
}

TEST_CASE("a view does not show what another network has in the VRF to which a network moves") {
  World world;
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/23","vrf":"blue"})"));
  succeed(world, post("networks", R"({"cidr":"10.0.1.0/24"})"));
  succeed(world, post("allocations", R"({"network_id":"net-2","ip":"10.0.1.5"})"));
  succeed(world, post("networks/net-2/reservations", R"({"start":"10.0.1.6","end":"10.0.1.6"})"));
  const ipam::PinnedView view(world.state);
  succeed(world, patch("networks/net-1", R"({"cidr":"10.0.0.0/24"})"));
  succeed(world, patch("networks/net-1", R"({"vrf":"default"})"));
  const ipam::Address host = ipam::parse_address("10.0.1.5").value();
  const ipam::Address reserved = ipam::parse_address("10.0.1.6").value();
  CHECK(view.allocation_of(ipam::NetworkId(2), host).has_value());
  CHECK(view.reservation_of(ipam::NetworkId(2), reserved) != nullptr);
  CHECK_FALSE(view.allocation_of(ipam::NetworkId(1), host).has_value());
  CHECK(view.reservation_of(ipam::NetworkId(1), reserved) == nullptr);
}
