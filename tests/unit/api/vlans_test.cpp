// Tests VLANs, labels and the fields `vlan` and `mac` through the API.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

http::Response accepted(World& world, const http::Request& request) {
  http::Response response = world.perform(request);
  REQUIRE_MESSAGE(response.status < 300, request.path, ": ", response.body);
  return response;
}

// Returns one field of each object in a list, separated by spaces.
std::string column_of(const http::Response& response, const char* name) {
  std::string text;
  const boost::json::value list = parsed(response);
  for (const boost::json::value& one : list.as_array()) {
    const boost::json::value& value = one.at(name);
    text += text.empty() ? "" : " ";
    text += value.is_string() ? std::string(value.as_string()) : boost::json::serialize(value);
  }
  return text;
}

std::string events_so_far(const http::Response& response) {
  std::string text;
  for (std::size_t before = 1; std::exchange(before, text.size()) != text.size();)
    response.stream->next([&text](const http::BodySource::Piece& piece) { text += piece.bytes; });
  response.stream->cancel();
  return text;
}

}  // namespace

TEST_CASE("a VLAN is created, read, changed and deleted") {
  World world;
  const auto create = post("vlans", R"({"vid":120,"name":"web","metadata":{"site":"London"}})");
  const http::Response made = world.perform(with_header(create, "Idempotency-Key", "k"));
  CHECK(made.status == 201);
  CHECK(header_of(made, "Location") == "/api/v1/vlans/vlan-1");
  CHECK(made.body == R"({"id":"vlan-1","group":"London","vid":120,"name":"web","status":"active",)"
                     R"("description":"","tags":[],"implicit":false,"revision":1,)"
                     R"("metadata":{"site":"London"}})");
  CHECK(reason(world, create) == "VLAN_EXISTS");
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":"vlan-1"})"));
  const std::uint64_t linked = world.revision().value();
  CHECK(world.perform(with_header(create, "Idempotency-Key", "k")).body == made.body);
  const http::Response read = world.perform(get("vlans/vlan-1"));
  CHECK(text_at(read, "networks") == R"([{"id":"net-1","cidr":"10.0.0.0/24","vrf":"default"}])");
  CHECK(header_of(read, "ETag") == "\"1\"");

  const auto renumber = patch("vlans/vlan-1", R"({"vid":130})");
  CHECK(reason(world, with_header(renumber, "If-Match", "\"9\"")) == "PRECONDITION_FAILED");
  accepted(world, patch("vlans/vlan-1", R"({"vid":140,"dry_run":true})"));
  accepted(world, with_header(renumber, "If-Match", "\"1\""));
  CHECK(text_at(world.perform(get("networks/net-1")), "metadata") ==
        R"({"site":"London","vlan":"130"})");
  CHECK(reason(world, del("vlans/vlan-1")) == "VLAN_IN_USE");
  accepted(world, patch("networks/net-1", R"({"vlan":null})"));
  CHECK(world.perform(del("vlans/vlan-1")).status == 204);
  CHECK(reason(world, get("vlans/vlan-1")) == "VLAN_NOT_FOUND");
  CHECK(world.perform(get(fmt::format("vlans/vlan-1?at={}", linked))).body == read.body);
  CHECK(column_of(world.perform(get("audit?resource=vlan-1")), "action") ==
        "vlan_deleted vlan_updated vlan_created");
}

TEST_CASE("the next free VID comes from the ranges of the request or of the group") {
  World world;
  accepted(world, post("labels", R"({"kind":"vlan_group","name":"campus",)"
                                 R"("metadata":{"vid_ranges":"300, 100-101"}})"));
  CHECK(column_of(world.perform(get("vlan-groups")), "free_count") == "3");
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":100,)"
                                   R"("metadata":{"vlan_group":"campus"}})"));
  const auto next = post("vlans", R"({"group":"campus"})");
  CHECK(text_at(world.perform(post("vlans", R"({"group":"campus","dry_run":true})")), "vid") ==
        "101");
  CHECK(text_at(world.perform(next), "vid") == "101");
  CHECK(world.perform(get("vlan-groups?group=campus")).body ==
        R"([{"group":"campus","vlan_count":2,"free_count":1,)"
        R"("ranges":[{"first":100,"last":101},{"first":300,"last":300}],)"
        R"("used":[{"first":100,"last":101}],"free":[{"first":300,"last":300}]}])");
  CHECK(text_at(world.perform(next), "vid") == "300");
  CHECK(reason(world, next) == "NO_FREE_VID");
  CHECK(text_at(world.perform(post("vlans", R"({"group":"campus","vid_ranges":"300-400"})")),
                "vid") == "301");
  CHECK(text_at(world.perform(post("vlans", "{}")), "vid") == "1");
  CHECK(column_of(world.perform(get("vlan-groups")), "vlan_count") == "1 4");
  for (const char* body : {R"({"vid":4095})", R"({"vid":0})", R"({"vid_ranges":"9-1"})",
                           R"({"vid_ranges":""})", R"({"vid":1,"vid_ranges":"1-2"})"})
    CHECK_MESSAGE(reason(world, post("vlans", body)) == "INVALID_FIELD", body);
  accepted(world, patch("labels/label-1", R"({"metadata":{"vid_ranges":"many"}})"));
  CHECK(reason(world, next) == "INVALID_ARGUMENT");
}

TEST_CASE("VLANs are listed by group and VID, with exact filters") {
  World world;
  accepted(world, post("vlans", R"({"vid":30,"group":"b","tags":["x"],"status":"reserved"})"));
  accepted(world, post("vlans", R"({"vid":9,"group":"b","metadata":{"site":"a","k":"v"}})"));
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":50,"metadata":{"site":"a"}})"));
  for (const auto& [query, vids] :
       {std::pair{"", "50 9 30"}, {"site=a", "50 9"}, {"metadata.k=v", "9"}, {"group=b", "9 30"},
        {"vid=30&vid=50", "50 30"}, {"tag=x", "30"}, {"status=reserved", "30"},
        {"implicit=true", "50"}, {"site=b", ""}, {"group=a&group=c", "50"}})
    CHECK(column_of(world.perform(get(std::string("vlans?") + query)), "vid") == vids);
  for (const char* query : {"vid=x", "status=container", "cursor=1.5", "cursor=1.5-6"})
    CHECK(reason(world, get(std::string("vlans?") + query)) == "INVALID_PARAMETER");
}

TEST_CASE("all pages of VLANs and labels show the revision of the first page") {
  World world;
  constexpr int count = 600;
  for (int i = 1; i <= count; ++i)
    accepted(world, post("vlans", fmt::format(R"({{"group":"g {}","tags":["t{}"]}})", i % 3, i)));
  int changed = 0;
  for (const std::string list : {"vlans", "labels"}) {
    const std::string expected = column_of(world.perform(get(list)), "id");
    std::string seen;
    for (std::string next = list + "?limit=270&count=true"; !next.empty();) {
      const http::Response page = accepted(world, get(next));
      CHECK(header_of(page, "X-Total-Count") ==
            std::to_string(std::ranges::count(expected, ' ') + 1));
      seen += (seen.empty() ? "" : " ") + column_of(page, "id");
      const std::string link = header_of(page, "Link");
      next = link.empty() ? "" : link.substr(1, link.find('>') - 1);
      world.between_steps = [&] {
        accepted(world, del(fmt::format("vlans/vlan-{}", count - ++changed)));
        accepted(world, patch(fmt::format("vlans/vlan-{}", changed),
                              fmt::format(R"({{"group":"z{}"}})", changed)));
      };
    }
    world.between_steps = nullptr;
    CHECK(seen == expected);
  }
  CHECK(changed > 4);
}

TEST_CASE("a label is created, renamed in its users, and deleted when it is unused") {
  World world;
  const auto create = post("labels", R"({"kind":"site","name":"New York"})");
  CHECK(text_at(accepted(world, create), "slug") == "new-york");
  CHECK(reason(world, create) == "LABEL_EXISTS");
  CHECK(reason(world, post("labels", R"({"name":"x"})")) == "INVALID_FIELD");
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","tags":["New York"],)"
                                   R"("metadata":{"site":"New York"}})"));
  CHECK(column_of(world.perform(get("labels?slug=new-york")), "implicit") == "false true");
  CHECK(column_of(world.perform(get("labels?kind=tag")), "use_count") == "1");
  accepted(world, patch("labels/label-1", R"({"name":"Boston"})"));
  CHECK(text_at(world.perform(get("networks/net-1")), "metadata") == R"({"site":"Boston"})");
  CHECK(text_at(world.perform(get("labels/label-1?at=1")), "name") == "New York");
  CHECK(reason(world, del("labels/label-1")) == "LABEL_IN_USE");
  accepted(world, del("networks/net-1"));
  accepted(world, del("labels/label-1"));
  CHECK(reason(world, get("labels/label-1")) == "LABEL_NOT_FOUND");
  CHECK(world.perform(get("labels")).body == "[]");
}

TEST_CASE("one transaction creates a VLAN with its IPv4 and IPv6 subnets and gateways") {
  World world;
  add_network(world, "10.0.0.0/16");
  add_network(world, "2001:db8::/48");
  const auto result = parsed(accepted(world, post("transactions", R"({"operations":[
      {"op":"label.create","kind":"site","name":"London","metadata":{"vid_ranges":"100-199"}},
      {"op":"vlan.create","metadata":{"site":"London"}},
      {"op":"network.carve","id":"net-1","prefix_length":24,"vlan":"$1.id","gateway":"last"},
      {"op":"network.carve","id":"net-2","prefix_length":64,"vlan":"$1.id","gateway":"first"},
      {"op":"vlan.update","id":"$1.id","name":"web"},
      {"op":"label.update","id":"$0.id","slug":"lon"}]})")));
  CHECK(result.at(1).at("vid") == 100);
  CHECK(result.at(2).at(0).at("gateway") == "10.0.0.254");
  CHECK(result.at(3).at(0).at("gateway") == "2001:db8::1");
  CHECK(column_of(world.perform(get("vlans?name=web&site=London")), "network_count") == "2");
}

TEST_CASE("the vlan of a network keeps the VLAN's name only while the VID stays") {
  World world;
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":"7",)"
                                   R"("metadata":{"vlan_name":"old"}})"));
  CHECK(text_at(world.perform(patch("networks/net-1", R"({"vlan":7})")), "metadata") ==
        R"({"vlan":"7","vlan_name":"old"})");
  CHECK(text_at(world.perform(patch("networks/net-1", R"({"vlan":8})")), "metadata") ==
        R"({"vlan":"8"})");
  CHECK(reason(world, patch("networks/net-1", R"({"vlan":"vlan-9"})")) == "VLAN_NOT_FOUND");
  for (const char* body :
       {R"({"vlan":4095})", R"({"vlan":"web"})", R"({"vlan":8,"metadata":{"vlan":"9"}})"})
    CHECK_MESSAGE(reason(world, patch("networks/net-1", body)) == "INVALID_FIELD", body);
}

TEST_CASE("watchers see explicit VLANs and labels, and limited tokens see none") {
  World world;
  accepted(world, post("networks", R"({"cidr":"10.0.0.0/24","vlan":7,"tags":["t"]})"));
  const std::string implicit = events_so_far(world.perform(get("watch?since=0")));
  CHECK(implicit.find("network_put") != std::string::npos);
  CHECK(implicit.find("vlan_put") == std::string::npos);
  CHECK(implicit.find("label_put") == std::string::npos);
  const http::Response touched = world.perform(get("watch?view=touched"));
  accepted(world, post("vlans", R"({"vid":8})"));
  accepted(world, del("vlans/vlan-2"));
  accepted(world, post("labels", R"({"kind":"role","name":"r"})"));
  accepted(world, del("labels/label-2"));
  const std::string all = events_so_far(world.perform(get("watch?since=1")));
  for (const char* type : {"vlan_put", "vlan_deleted", "label_put", "label_deleted"})
    CHECK_MESSAGE(all.find(type) != std::string::npos, type);
  const api::Caller limited{"t", ipam::Role::editor, {ipam::vrf_default}, {}};
  CHECK(events_so_far(world.perform(api::route(get("watch?since=1"), limited))).find("data:") ==
        std::string::npos);
  std::string summary;
  for (int i = 0; i < 2; ++i)
    touched.stream->next([&](const http::BodySource::Piece& piece) { summary += piece.bytes; });
  world.hub->tick(1000);
  CHECK(summary.find(R"("networks":[],"plan":true)") != std::string::npos);
  touched.stream->cancel();
}

TEST_CASE("mac is a validated view of metadata.mac, and a duplicate gives a warning") {
  World world;
  add_network(world, "10.0.0.0/24");
  add_network(world, "10.0.1.0/24");
  const auto allocate = [&](const char* network, const char* fields) {
    return world.perform(
        post("allocations", fmt::format(R"({{"network_id":"{}",{}}})", network, fields)));
  };
  const http::Response first = allocate("net-1", R"("mac":"001C.C478.EC46")");
  CHECK(text_at(first, "mac") == "00:1c:c4:78:ec:46");
  CHECK(text_at(first, "metadata") == R"({"mac":"00:1c:c4:78:ec:46"})");
  CHECK(header_of(first, "Warning").empty());
  CHECK(header_of(allocate("net-2", R"("mac":"001cc478ec46")"), "Warning").empty());
  const http::Response twin = allocate("net-1", R"("mac":"00-1c-c4-78-ec-46")");
  CHECK(twin.status == 201);
  CHECK(header_of(twin, "Warning").find("used by 10.0.0.1.") != std::string::npos);
  CHECK(text_at(allocate("net-1", R"("mac":"unknown")"), "reason") == "INVALID_FIELD");
  CHECK_FALSE(
      parsed(allocate("net-1", R"("metadata":{"mac":"unknown"})")).as_object().contains("mac"));
  CHECK_FALSE(header_of(accepted(world, patch("allocations/alloc-4", R"({"mac":"001cc478ec46"})")),
                        "Warning")
                  .empty());
  CHECK(accepted(world, patch("allocations/alloc-4", R"({"mac":null})")).body.find("mac") ==
        std::string::npos);
}
