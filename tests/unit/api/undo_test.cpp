// Tests undo, and the old and new values in the history. model_test.cpp tests undo with random
// writes.
#include "both_apis.hpp"

using namespace api_test;

namespace {

// Performs a write that must succeed, and returns the request that undoes it.
http::Request undo_of(World& world, const http::Request& write) {
  world.now += 1000;
  succeed(world, write);
  return post(fmt::format("revisions/{}/undo", world.revision().value()));
}

http::Request allocate_in_first(std::string_view fields) {
  return post("allocations", fmt::format(R"({{"network_id":"net-1",{}}})", fields));
}

std::string history_actions(World& world, const std::string& query) {
  std::string text;
  const boost::json::value items = boost::json::parse(succeed(world, get("history?" + query)));
  for (const boost::json::value& item : items.as_array())
    text += std::string(item.at("action").as_string()) + " ";
  return text;
}

struct QuarantinedWorld : World {
  QuarantinedWorld() {
    succeed(*this, post("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600})"));
  }
};

}  // namespace

TEST_CASE("undoing a release overrides its quarantine and gives the allocation a new id") {
  QuarantinedWorld world;
  succeed(world, allocate_in_first(R"("hostname":"web")"));
  http::Request undo = undo_of(world, post("allocations/alloc-1/release"));
  const std::string objects = R"("objects":[{"action":"restored","kind":"allocation",)"
                              R"("id":"alloc-2","former_id":"alloc-1","name":"10.0.0.1"}]})";
  CHECK(succeed(world, post(undo.path, R"({"dry_run":true})")) ==
        R"({"undone_revision":3,"revision":null,)" + objects);
  CHECK(world.state.allocation_count() == 0);
  const std::string first = succeed(world, with_key(undo, "key"));
  CHECK(first == R"({"undone_revision":3,"revision":4,)" + objects);
  CHECK(text_at(world.perform(get("allocations/alloc-2")), "hostname") == "web");
  CHECK(succeed(world, with_key(undo, "key")) == first);
  CHECK(text_at(world.perform(undo), "conflicts") ==
        R"(["alloc-2 (10.0.0.1) has already been restored"])");
}

TEST_CASE("undo names the conflicts and changes nothing") {
  QuarantinedWorld world;
  succeed(world, allocate_in_first(R"("count":3,"contiguous":false)"));
  const http::Request undo = undo_of(world, post("networks/net-1/release"));
  succeed(world, allocate_in_first(R"("ip":"10.0.0.1","force":true)"));
  succeed(world, allocate_in_first(R"("ip":"10.0.0.2","force":true)"));
  succeed(world, post("allocations/alloc-5/release"));
  const std::string before = succeed(world, get("allocations?all=true"));
  const http::Response refused = world.perform(undo);
  CHECK(text_at(refused, "reason") == "UNDO_CONFLICT");
  CHECK(text_at(refused, "conflicts") ==
        R"(["alloc-1 (10.0.0.1) was allocated again as alloc-4","alloc-2 (10.0.0.2) is in )"
        R"(quarantine until 2024-01-15T10:40:01Z, after its use by alloc-5"])");
  CHECK(succeed(world, get("allocations?all=true")) == before);
  CHECK(text_at(world.perform(post("revisions/1/undo")), "conflicts") ==
        R"(["alloc-4 (10.0.0.1) was added later, and would lose its network net-1"])");
}

TEST_CASE("undoing an allocation never releases a later holder of the same address") {
  World world;
  add_network(world, "10.0.0.0/24");
  const http::Request undo = undo_of(world, allocate_in_first(R"("count":1)"));
  succeed(world, post("allocations/alloc-1/release"));
  succeed(world, allocate_in_first(R"("count":1)"));
  CHECK(reason(world, undo) == "UNDO_CONFLICT");
  CHECK(world.state.allocation_count() == 1);
}

TEST_CASE("an edit is undone only while the object is as that edit left it") {
  QuarantinedWorld world;
  const http::Request first = undo_of(world, patch("networks/net-1", R"({"description":"a"})"));
  const http::Request second = undo_of(world, patch("networks/net-1", R"({"description":"b"})"));
  CHECK(text_at(world.perform(first), "conflicts") ==
        R"(["net-1 (10.0.0.0/24) was changed again in revision 3 or earlier: description"])");
  succeed(world, second);
  succeed(world, first);
  CHECK(text_at(world.perform(get("networks/net-1")), "description").empty());
}

TEST_CASE("an address that was reserved after its release is not restored") {
  QuarantinedWorld world;
  succeed(world, allocate_in_first(R"("count":1)"));
  const http::Request undo = undo_of(world, post("allocations/alloc-1/release"));
  succeed(world, post("networks/net-1/reservations", R"({"start":"10.0.0.1","end":"10.0.0.9"})"));
  CHECK(text_at(world.perform(undo), "conflicts") ==
        R"(["alloc-1 (10.0.0.1) has since been reserved by res-1"])");
}

TEST_CASE("undo says what cannot be undone") {
  QuarantinedWorld world;
  succeed(world, allocate_in_first(R"("ttl":5)"));
  succeed(world, allocate_in_first(R"("ttl":5)"));
  const http::Request release = undo_of(world, post("allocations/alloc-1/release"));
  world.now += 10'000;
  world.expire_leases();
  CHECK(reason(world, post("revisions/5/undo")) == "NOT_UNDOABLE");
  CHECK(text_at(world.perform(release), "detail").find("lease that ran out") != std::string::npos);
  CHECK(reason(world, undo_of(world, post("tokens", R"({"name":"t","role":"viewer"})"))) ==
        "NOT_UNDOABLE");
  for (const std::string revision : {"0", "6", "99", "last"})
    CHECK(reason(world, post("revisions/" + revision + "/undo")) == "WRITE_NOT_FOUND");
  const http::Request grant = undo_of(world, post("grants", R"({"group":"g","role":"viewer"})"));
  CHECK(text_at(world.perform(grant), "detail").find("it changed a grant") != std::string::npos);
  world.oldest_known = ipam::Revision(4);
  CHECK(reason(world, release) == "REVISION_COMPACTED");
}

TEST_CASE("a restored network has its reservations, or undo says that their history is missing") {
  QuarantinedWorld world;
  succeed(world, post("networks/net-1/reservations", R"({"start":"10.0.0.9","reason":"DHCP"})"));
  const http::Request undo = undo_of(world, del("networks/net-1"));
  world.oldest_of_reservations = world.revision();
  CHECK(text_at(world.perform(undo), "detail").find("history of res-1 is missing") !=
        std::string::npos);
  world.oldest_of_reservations = {};
  succeed(world, undo);
  CHECK(text_at(world.perform(get("networks/net-2/reservations/res-2")), "reason") == "DHCP");
}

TEST_CASE("an import of 10,000 rows is undone and redone") {
  World world;
  std::string rows = R"([{"cidr":"10.0.0.0/16"})";
  for (int i = 1; i < 10'000; ++i)
    rows += fmt::format(R"(,{{"ip":"10.0.{}.{}"}})", i / 256, i % 256);
  const http::Request redo = undo_of(world, undo_of(world, post("import", rows + "]")));
  CHECK(world.state.network_count() == 0);
  succeed(world, redo);
  CHECK(world.state.allocation_count() == 9999);
}

TEST_CASE("the history shows old and new values, and is filtered and paged") {
  QuarantinedWorld world;
  add_network(world, "10.1.0.0/24");
  succeed(world, allocate_in_first(R"("hostname":"a")"));
  succeed(world, post("networks/net-1/reservations", R"({"start":"10.0.0.9"})"));
  succeed(world, patch("allocations/alloc-1", R"({"hostname":"b","metadata":{"rack":"4"}})"));
  const http::Response page = world.perform(get("history?limit=1"));
  CHECK(boost::json::serialize(parsed(page).at(0).at("changes")) ==
        R"([{"field":"hostname","old":"a","new":"b"},)"
        R"({"field":"metadata.rack","old":null,"new":"4"}])");
  CHECK(parsed(page).at(0).at("undoable") == true);
  CHECK(header_of(page, "Link") == R"(</api/v1/history?limit=1&cursor=audit-5>; rel="next")");
  CHECK(history_actions(world, "limit=1&cursor=audit-5") == "reservation_created ");
  const std::string all = "allocation_updated reservation_created ip_allocated network_created ";
  CHECK(history_actions(world, "resource=net-1") == all);
  CHECK(history_actions(world, "within=10.0.0.0/16&vrf=default") == all);
  CHECK(history_actions(world, "ip=10.0.0.1") == "allocation_updated ip_allocated ");
  CHECK(history_actions(world, "resource=res-1") == "reservation_created ");
  CHECK(history_actions(world, "revision=3") == "ip_allocated ");
  CHECK(history_actions(world, "actor=nobody").empty());
  for (const std::string bad : {"ip=x", "resource=x", "cursor=x", "ip=::1&within=::/0"})
    CHECK(reason(world, get("history?" + bad)) == "INVALID_PARAMETER");
}

TEST_CASE("a subnet that moves to another VRF with its parent has the move in its history") {
  World world;
  std::string expected = "network_moved network_created ";
  SUBCASE("with the latest command version") {}
  SUBCASE("except with command version 3, whose audit entries are frozen") {
    world.version = world.rules = 3;
    expected = "network_created ";
  }
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  for (const char* cidr : {"10.8.0.0/14", "10.9.0.0/16", "10.9.7.0/24", "10.12.0.0/24"})
    add_network(world, cidr);
  const http::Request undo = undo_of(world, patch("networks/net-1", R"({"vrf":"blue"})"));
  for (const char* filter : {"resource=net-2", "resource=net-3", "within=10.9.7.0/24"})
    CHECK(history_actions(world, filter) == expected);
  CHECK(history_actions(world, "resource=net-4") == "network_created ");
  const boost::json::value parent = parsed(world.perform(get("history?resource=net-1"))).at(0);
  CHECK(parent.at("details") ==
        "Moved network 10.8.0.0/14 and 2 in it from VRF default to VRF blue");
  if (world.rules > 3) {
    const boost::json::value item = parsed(world.perform(get("history?resource=net-3"))).at(0);
    CHECK(item.at("revision") == parent.at("revision"));
    CHECK(item.at("details") ==
          "Moved network 10.9.7.0/24 from VRF default to VRF blue with 10.8.0.0/14");
    CHECK(boost::json::serialize(item.at("changes")) ==
          R"([{"field":"vrf_id","old":"vrf-1","new":"vrf-2"}])");
  }
  succeed(world, undo);
  CHECK(text_at(world.perform(get("networks/net-3")), "vrf") == "default");
}

TEST_CASE("a limited token cannot tell another team's write from no write") {
  QuarantinedWorld world;
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  succeed(world, post("tokens", R"({"name":"b","role":"editor","vrfs":["blue"]})"));
  succeed(world, patch("networks/net-1", R"({"vrf":"blue"})"));
  const api::Caller blue{"b", ipam::Role::editor, {ipam::VrfId(2)}, ipam::TokenId(1)};
  for (int revision = 1; revision <= 5; ++revision) {
    const http::Request undo = post(fmt::format("revisions/{}/undo", revision));
    CHECK(text_at(world.perform(api::route(undo, blue)), "reason") == "WRITE_NOT_FOUND");
  }
  CHECK(world.perform(api::route(get("history"), blue)).body == "[]");
}

TEST_CASE("a history page, an undo and a replay can be abandoned after any step") {
  const http::Request created = with_key(
      post("/api/ipam/prefixes/", R"({"prefix":"10.1.0.0/24","tags":[{"name":"lab"}]})"), "key");
  const auto fill = [&created](World& world) {
    succeed(world, post("labels", R"({"kind":"tag","name":"lab"})"));
    succeed(world, created);
    succeed(world, del("networks/net-1"));  // This is revision 3.
    succeed(world, patch("labels/label-1", R"({"name":"test"})"));
  };
  struct Abandoned {};
  for (const http::Request& request :
       {get("history"), post("revisions/3/undo", R"({"dry_run":true})"), created}) {
    INFO(request.path);
    World undisturbed;
    fill(undisturbed);
    int steps = 0;
    undisturbed.between_steps = [&steps] { ++steps; };
    const std::string expected = succeed(undisturbed, request);
    CHECK(steps >= 2);
    for (int last = 1; last <= steps; ++last) {
      // Use a new World each time. A node caches the results of point-in-time reads, so a reused
      // World would need fewer steps.
      World world;
      fill(world);
      world.between_steps = [left = last]() mutable {
        if (--left == 0) throw Abandoned();
      };
      CHECK_THROWS_AS(send(world, request), Abandoned);
      world.between_steps = nullptr;
      CHECK(succeed(world, request) == expected);
    }
  }
}

TEST_CASE("an undo follows an implicit label that has ended and was created again") {
  World world;
  const http::Request creation =
      undo_of(world, post("networks", R"({"cidr":"10.0.0.0/24","tags":["lab"]})"));
  const http::Request edit = undo_of(world, patch("labels/label-1", R"({"description":"new"})"));
  const http::Request edit_again = undo_of(world, edit);
  succeed(world, undo_of(world, creation));
  succeed(world, edit_again);
  CHECK(text_at(world.perform(get("labels/label-2")), "description") == "new");
}

TEST_CASE("the undo of a site's new name takes back a VLAN that another undo has restored") {
  World world;
  succeed(world,
          post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"site":"north","vlan":"7"}})"));
  const std::string metadata = text_at(world.perform(get("networks/net-1")), "metadata");
  const http::Request renaming = undo_of(world, patch("labels/label-1", R"({"name":"east"})"));
  succeed(world, undo_of(world, del("networks/net-1")));
  succeed(world, renaming);
  CHECK(text_at(world.perform(get("networks/net-2")), "metadata") == metadata);
}

TEST_CASE("the renaming of a VLAN group is redone while a network links to a site by that name") {
  World world;
  succeed(world, post("vlans", R"({"vid":7,"metadata":{"site":"north"}})"));
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24",
                                      "metadata":{"vlan":"7","vlan_group":"north"}})"));
  REQUIRE(text_at(world.perform(get("labels/label-2")), "kind") == "vlan_group");
  const http::Request renaming = undo_of(world, patch("labels/label-2", R"({"name":"campus"})"));
  const http::Request renaming_again = undo_of(world, renaming);

  SUBCASE("the network keeps its VLAN, and the old name keeps a label") {
    succeed(world, renaming_again);
    CHECK(text_at(world.perform(get("labels/label-2")), "name") == "campus");
    CHECK(text_at(world.perform(get("labels/label-4")), "name") == "north");
    CHECK(text_at(world.perform(get("vlans/vlan-1")), "network_count") == "1");
  }
  SUBCASE("a later VLAN of the group is still a conflict") {
    succeed(world, post("vlans", R"({"vid":8,"group":"north"})"));
    CHECK(send(world, renaming_again).status == 409);
  }
}

TEST_CASE("a named VLAN stays in its group when a network joins it by a site and is undone") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24",
      "metadata":{"vlan":"7","vlan_name":"users","vlan_group":"east"}})"));
  succeed(world, del("networks/net-1"));
  bool keeps_label = true;
  SUBCASE("without metadata, the label shows that the group is no site") {}
  SUBCASE("with a site of its own") {
    succeed(world, patch("vlans/vlan-1", R"({"metadata":{"site":"north"}})"));
    keeps_label = false;
  }
  const auto has_group = [&] {
    return succeed(world, get("labels?kind=vlan_group")).contains("east");
  };
  REQUIRE(has_group());
  const http::Request joining = undo_of(
      world, post("networks", R"({"cidr":"10.0.1.0/24","metadata":{"site":"east","vlan":"7"}})"));
  CHECK(has_group() == keeps_label);
  succeed(world, joining);
  CHECK(has_group());
}

TEST_CASE("a deleted network returns to its VLAN after a renaming of the site was undone") {
  World world;
  for (const char* cidr : {"10.0.0.0/24", "10.0.1.0/24"})
    succeed(world, post("networks", fmt::format(
                        R"({{"cidr":"{}","metadata":{{"site":"north","vlan":"7"}}}})", cidr)));
  const http::Request deletion = undo_of(world, del("networks/net-1"));
  succeed(world, undo_of(world, patch("labels/label-1", R"({"name":"east"})")));
  succeed(world, deletion);
  CHECK(text_at(world.perform(get("networks/net-3")), "metadata") ==
        text_at(world.perform(get("networks/net-2")), "metadata"));
}
