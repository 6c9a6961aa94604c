// Tests when an address can be allocated again, in cases that combine two features. The model test
// in tests/unit/hosts searches for further combinations.
#include "both_apis.hpp"

using namespace api_test;

namespace {

struct RulesWorld : World {
  void write(const http::Request& request) {
    now += 1000;
    succeed(*this, request);
  }
  // Performs a write that must succeed, and returns the request that undoes it.
  http::Request undoable(const http::Request& request) {
    write(request);
    return post(fmt::format("revisions/{}/undo", revision().value()));
  }
  void create(const std::string& path, const std::string& body) { write(post(path, body)); }
  std::string next_ip(const std::string& network) {
    now += 1000;
    return text_at(perform(post("allocations", R"({"network_id":")" + network + "\"}")), "ip");
  }
  std::string field(const std::string& path, const std::string& name) {
    return text_at(perform(get(path)), name);
  }
  std::string status_of(const std::string& ip) { return field("addresses/" + ip, "status"); }
  // Returns the conflicts that the undo reports, and checks that its dry run reports the same.
  std::string conflicts_of(const http::Request& undo) {
    const std::string previewed =
        text_at(perform(post(undo.path, R"({"dry_run":true})")), "conflicts");
    CHECK(text_at(perform(undo), "conflicts") == previewed);
    return previewed;
  }
  void see(const std::string& ip) {
    create("observations", R"({"hosts":[{"ip":")" + ip + R"(","mac":"02:00:00:00:00:01"}]})");
  }
};

http::Request named_in_first(const std::string& ip, const std::string& more = "") {
  return post("allocations", R"({"network_id":"net-1","ip":")" + ip + '"' + more + "}");
}

http::Request range_request(http::Method method, const std::string& body = "") {
  http::Request made = request(method, "", body);
  made.path = "/api/ipam/ip-ranges/1/available-ips/";
  return made;
}

}  // namespace

TEST_CASE("override passes only the checks that it names") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600})");
  world.write(named_in_first("10.0.0.5"));
  world.write(post("allocations/alloc-1/release"));
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.0","end":"10.0.0.9"})");
  const auto with = [&](const std::string& ip, const std::string& names) {
    return world.perform(named_in_first(ip, R"(,"override":)" + names));
  };
  CHECK(text_at(with("10.0.0.5", R"(["reservation"])"), "reason") == "ADDRESS_IN_QUARANTINE");
  CHECK(text_at(with("10.0.0.5", R"(["quarantine"])"), "reason") == "ADDRESS_RESERVED");
  CHECK(text_at(with("10.0.0.0", R"(["reservation"])"), "reason") == "ADDRESS_NOT_USABLE");
  CHECK(text_at(with("10.0.0.5", R"(["holder"])"), "reason") == "INVALID_FIELD");
  CHECK(with("10.0.0.5", R"(["quarantine","reservation"])").status == 201);
  CHECK(with("10.0.0.0", R"(["usable_range","reservation"])").status == 201);
  world.write(patch("networks/net-1", R"({"status":"deprecated"})"));
  CHECK(text_at(with("10.0.0.6", R"(["reservation"])"), "reason") == "NETWORK_NOT_ACTIVE");
  CHECK(with("10.0.0.6", R"(["status","reservation"])").status == 201);
}

TEST_CASE("reservation_id allocates the lowest free address of a reservation") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","gateway":"10.0.0.10"})");
  world.create("networks", R"({"cidr":"10.0.1.0/24"})");
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.10","end":"10.0.0.13"})");
  world.create("networks/net-2/reservations", R"({"start":"10.0.1.10","end":"10.0.1.13"})");
  world.see("10.0.0.11");
  const auto from = [&](const std::string& id, const std::string& more) {
    return world.perform(
        post("allocations", R"({"cidr":"10.0.0.0/24","reservation_id":")" + id + '"' + more + "}"));
  };
  for (const std::string id : {"res-2", "res-3", "res-0", "printers", ""})
    CHECK(text_at(from(id, ""), "reason") == "RESERVATION_NOT_FOUND");
  for (const std::string choice :
       {R"("ip":"10.0.0.12")", R"("count":2)", R"("range_start":"10.0.0.13")",
        R"("range_end":"10.0.0.13")", R"("exclude":["10.0.0.12"])", R"("align":2)",
        R"("strategy":"last")", R"("contiguous":false)", R"("where":{"site":"Leeds"})"})
    CHECK(text_at(from("res-1", "," + choice), "detail").starts_with("reservation_id cannot be"));
  CHECK(text_at(from("res-1", R"(,"dry_run":true)"), "ip") == "10.0.0.12");
  CHECK(text_at(from("res-1", R"(,"count":1)"), "ip") == "10.0.0.12");
  const http::Request undo = world.undoable(post("transactions", R"({"operations":[
      {"op":"allocation.create","network_id":"net-1","reservation_id":"res-1"}]})"));
  CHECK(world.status_of("10.0.0.13") == "allocated");
  CHECK(text_at(from("res-1", ""), "reason") == "NETWORK_FULL");
  world.write(undo);
  CHECK(world.status_of("10.0.0.13") == "reserved");
}

TEST_CASE("the address of a range is chosen when the command is applied") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600,
                               "gateway":"10.0.0.2"})");
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.1","end":"10.0.0.6"})");
  world.see("10.0.0.3");
  const auto take = [&world](const std::string& key) {
    return text_at(send(world, with_key(range_request(http::Method::post, "{}"), key)), "address");
  };
  // Three requests read the same state before any of them is applied, as on three nodes.
  world.before_proposal = [&] {
    world.before_proposal = [&] {
      CHECK(take("a") == "10.0.0.1/24");
      world.write(post("allocations/alloc-1/release"));
    };
    CHECK(take("b") == "10.0.0.4/24");
  };
  CHECK(take("c") == "10.0.0.5/24");
  CHECK(send(world, range_request(http::Method::post, "[{},{}]")).status == 409);
  world.version = 3;
  CHECK(text_at(send(world, range_request(http::Method::post, "{}")), "address") == "10.0.0.6/24");
}

TEST_CASE("the free addresses of a range are found behind a huge quarantine") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"2001:db8::/64","quarantine_seconds":600})");
  world.create("allocations", R"({"network_id":"net-1","count":1099511627776})");
  world.write(post("allocations/alloc-1/release"));
  world.create("networks/net-1/reservations",
               R"({"start":"2001:db8::1","end":"2001:db8::100:0:2"})");
  const auto listed = parsed(send(world, range_request(http::Method::get))).as_array();
  REQUIRE(listed.size() == 2);
  CHECK(listed.front().at("address") == "2001:db8::100:0:1/64");
}

TEST_CASE("an expiry keeps the observation of a host, and a release deletes it") {
  RulesWorld world;
  add_network(world, "10.0.0.0/24");
  world.write(named_in_first("10.0.0.1", R"(,"ttl":10)"));
  world.write(named_in_first("10.0.0.2"));
  world.see("10.0.0.1");
  world.see("10.0.0.2");
  world.write(post("allocations/alloc-2/release"));
  world.now += 60'000;
  world.expire_leases();
  REQUIRE(world.state.allocation_count() == 0);
  CHECK(world.next_ip("net-1") == "10.0.0.2");
}

TEST_CASE("observations follow a network and its subnets to another VRF, and back with undo") {
  RulesWorld world;
  world.create("vrfs", R"({"name":"blue"})");
  add_network(world, "10.0.0.0/16");
  add_network(world, "10.0.1.0/24");
  world.see("10.0.1.1");
  const http::Request undo = world.undoable(patch("networks/net-1", R"({"vrf":"blue"})"));
  const ipam::Address seen = *ipam::parse_address("10.0.1.1");
  CHECK(!world.state.observation(seen, ipam::vrf_default));
  CHECK(world.field("networks/net-2/stats", "first_available") == "10.0.1.2");
  world.write(undo);
  CHECK(!world.state.observation(seen, ipam::VrfId(2)));
  CHECK(world.next_ip("net-2") == "10.0.1.2");
}

TEST_CASE("the quarantines of a subnet go on in its parent") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/23"})");
  const http::Request undo = world.undoable(post("transactions", R"({"operations":[
      {"op":"network.create","cidr":"10.0.0.0/24","quarantine_seconds":600},
      {"op":"allocation.create","network_id":"$0.id"}]})"));
  SUBCASE("after an undo") { world.write(undo); }
  SUBCASE("after a deletion") {
    world.write(post("allocations/alloc-1/release"));
    world.write(del("networks/net-2"));
  }
  CHECK(world.next_ip("net-1") == "10.0.0.2");
  world.now += 600'000;
  world.expire_leases();
  CHECK(world.next_ip("net-1") == "10.0.0.1");
}

TEST_CASE("addresses that leave a DHCP pool are vacated until a pool covers them again") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600,
                               "gateway":"10.0.0.3"})");
  const std::string pool = R"({"start":"10.0.0.1","end":"10.0.0.9","tags":["dhcp"]})";
  const http::Request creation = world.undoable(post("networks/net-1/reservations", pool));
  world.write(named_in_first("10.0.0.5", R"(,"force":true)"));
  http::Request leaving = creation;
  SUBCASE("undo") {}
  SUBCASE("deletion") { leaving = del("networks/net-1/reservations/res-1"); }
  SUBCASE("loss of the tag") {
    leaving = patch("networks/net-1/reservations/res-1", R"({"tags":[]})");
  }
  const http::Request back = world.undoable(leaving);
  CHECK(world.state.vacated_count() == 2);  // The gateway divides the range.
  CHECK(world.next_ip("net-1") == "10.0.0.10");
  CHECK(reason(world, named_in_first("10.0.0.9")) == "ADDRESS_IN_QUARANTINE");
  world.write(post("allocations/alloc-1/release"));
  world.write(back);
  CHECK(world.status_of("10.0.0.9") == "reserved");
  CHECK(world.status_of("10.0.0.5") == "quarantined");
}

TEST_CASE("the undo of a resize obeys the rules of a resize") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/25","quarantine_seconds":600})");
  const http::Request undo = world.undoable(patch("networks/net-1", R"({"cidr":"10.0.0.0/24"})"));
  SUBCASE("a host would be on the broadcast address") {
    world.write(named_in_first("10.0.0.127"));
    CHECK(world.conflicts_of(undo).find("alloc-1 (10.0.0.127) would not be among the usable") !=
          std::string::npos);
  }
  SUBCASE("a quarantine would end") {
    world.write(named_in_first("10.0.0.200"));
    world.write(post("allocations/alloc-1/release"));
    CHECK(world.conflicts_of(undo).find("quarantine of 10.0.0.200") != std::string::npos);
  }
  SUBCASE("the gateway would be outside") {
    world.write(patch("networks/net-1", R"({"gateway":"10.0.0.254"})"));
    CHECK(world.conflicts_of(undo).find("gateway") != std::string::npos);
  }
}

TEST_CASE("the undo of a resize returns an older host to the broadcast address, with a warning") {
  RulesWorld world;
  add_network(world, "10.0.0.0/25");
  world.write(post("import", R"({"ip":"10.0.0.127"})"));
  const http::Request undo = world.undoable(patch("networks/net-1", R"({"cidr":"10.0.0.0/24"})"));
  SUBCASE("the host is unchanged") {}
  SUBCASE("the host has been edited") {
    world.write(patch("allocations/alloc-1", R"({"hostname":"edited"})"));
  }
  CHECK(succeed(world, undo).find("alloc-1 (10.0.0.127) is not among the usable") !=
        std::string::npos);
  CHECK(world.state.network(ipam::NetworkId(1))->prefix.length == 25);
  CHECK(world.state.allocation_count() == 1);
}

TEST_CASE("a restored host returns to the broadcast address only if it is older than the resize") {
  for (const bool is_older : {false, true}) {
    CAPTURE(is_older);
    RulesWorld world;
    add_network(world, "10.0.0.0/25");
    world.write(post("import", R"({"ip":"10.0.0.127"})"));
    const http::Request undo = world.undoable(patch("networks/net-1", R"({"cidr":"10.0.0.0/24"})"));
    if (!is_older) {
      world.write(post("allocations/alloc-1/release"));
      world.write(post("import", R"({"ip":"10.0.0.127"})"));
    }
    world.write(world.undoable(post("networks/net-1/release")));
    const http::Response response = world.perform(undo);
    CHECK_MESSAGE(response.status == (is_older ? 200 : 409), response.body);
    CHECK(response.body.find("among the usable addresses") != std::string::npos);
    CHECK(world.state.allocation_count() == 1);
  }
}

TEST_CASE("a released address is restored only past the checks that it had passed before") {
  RulesWorld world;
  add_network(world, "10.0.0.0/24");
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.0","end":"10.0.0.9"})");
  world.write(named_in_first("10.0.0.0", R"(,"force":true)"));
  world.write(named_in_first("10.0.0.127"));
  const http::Request undo = world.undoable(post("networks/net-1/release"));
  SUBCASE("other fields have changed") {
    world.write(patch("networks/net-1", R"({"description":"new"})"));
    world.write(patch("networks/net-1/reservations/res-1", R"({"reason":"new"})"));
    world.write(undo);
    CHECK(world.state.allocation_count() == 2);
  }
  SUBCASE("it has become the broadcast address") {
    world.write(patch("networks/net-1", R"({"cidr":"10.0.0.0/25"})"));
    CHECK(world.conflicts_of(undo) == R"(["alloc-2 (10.0.0.127) would not be among the usable )"
                                      R"*(addresses of net-1 (10.0.0.0/25)"])*");
  }
  SUBCASE("the network has been deprecated") {
    world.write(patch("networks/net-1", R"({"status":"deprecated"})"));
    CHECK(world.conflicts_of(undo).find("which is now deprecated") != std::string::npos);
  }
  SUBCASE("the reservation has grown") {
    ipam::UpdateReservation grow{.id = ipam::ReservationId(1)};
    grow.last = ipam::parse_address("10.0.0.200");
    world.perform(api::Action{
        .body = api::Write{{.body = grow}, [](const ipam::Outcome&) { return http::Response(); }}});
    CHECK(world.conflicts_of(undo) ==
          R"(["alloc-2 (10.0.0.127) has since been reserved by res-1"])");
  }
}

TEST_CASE("an undo changes only the fields, tags and metadata keys that its write changed") {
  RulesWorld world;
  add_network(world, "10.0.0.0/24");
  world.write(named_in_first("10.0.0.1", R"(,"ttl":60,"tags":["a"],"metadata":{"rack":"1"})"));
  const http::Request undo = world.undoable(patch(
      "allocations/alloc-1", R"({"description":"wrong","tags":["b"],"metadata":{"rack":"2"}})"));
  world.create("allocations/alloc-1/renew", R"({"ttl":3600})");
  world.write(patch("allocations/alloc-1",
                    R"({"hostname":"web","tags":["b","c"],"metadata":{"row":"7"}})"));
  const std::string end = world.field("allocations/alloc-1", "expires_at");
  world.write(undo);
  CHECK(world.field("allocations/alloc-1", "description").empty());
  CHECK(world.field("allocations/alloc-1", "hostname") == "web");
  CHECK(world.field("allocations/alloc-1", "tags") == R"(["c","a"])");
  CHECK(world.field("allocations/alloc-1", "metadata") == R"({"rack":"1","row":"7"})");
  CHECK(world.field("allocations/alloc-1", "expires_at") == end);
  CHECK(world.conflicts_of(undo).find("description, tags, metadata.rack") != std::string::npos);
}

TEST_CASE("an undo never moves the end of a lease earlier") {
  RulesWorld world;
  add_network(world, "10.0.0.0/24");
  world.write(named_in_first("10.0.0.1", R"(,"ttl":600)"));
  const http::Request renewal =
      world.undoable(post("allocations/alloc-1/renew", R"({"ttl":3600})"));
  CHECK(world.conflicts_of(renewal).find("keeps the end of its lease") != std::string::npos);

  const std::string end = world.field("allocations/alloc-1", "expires_at");
  world.write(world.undoable(post("allocations/alloc-1/renew", R"({"ttl":60})")));
  CHECK(world.field("allocations/alloc-1", "expires_at") == end);

  const http::Response undone = world.perform(
      world.undoable(patch("allocations/alloc-1", R"({"expires_at":null,"hostname":"a"})")));
  CHECK(text_at(undone, "warnings").find("keeps the end of its lease") != std::string::npos);
  CHECK(!world.state.allocation(ipam::AllocationId(1))->expires_at);
  CHECK(world.field("allocations/alloc-1", "hostname").empty());
}

TEST_CASE("a clock correction does not block the undo of a lease, but a renewal does") {
  RulesWorld world;
  add_network(world, "10.0.0.0/24");
  const http::Request first = world.undoable(named_in_first("10.0.0.1", R"(,"ttl":600)"));
  const http::Request second = world.undoable(named_in_first("10.0.0.2", R"(,"ttl":600)"));
  const auto ignore = [](const ipam::Outcome&) { return http::Response(); };
  world.perform(api::Action{.body = api::Write{{.body = ipam::StepClock{5000}}, ignore}});
  world.create("allocations/alloc-2/renew", R"({"ttl":3600})");
  CHECK(world.perform(first).status == 200);
  CHECK(reason(world, second) == "UNDO_CONFLICT");
}

TEST_CASE("an undo names the hosts that it puts on the gateway or into a reservation") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","gateway":"10.0.0.1"})");
  world.create("networks/net-1/reservations", R"({"start":"10.0.0.2"})");
  const http::Request gateway = world.undoable(patch("networks/net-1", R"({"gateway":null})"));
  const http::Request reservation = world.undoable(del("networks/net-1/reservations/res-1"));
  world.create("allocations", R"({"network_id":"net-1","ip":"10.0.0.1","hostname":"web"})");
  world.next_ip("net-1");
  CHECK(text_at(world.perform(gateway), "warnings") ==
        R"(["alloc-1 (10.0.0.1) was allocated to web in the meantime, and is now the gateway of )"
        R"*(net-1 (10.0.0.0/24)"])*");
  CHECK(text_at(world.perform(reservation), "warnings").find("alloc-2") != std::string::npos);
}

TEST_CASE("an undo does not put a network into a VLAN that has come to mean something else") {
  RulesWorld world;
  const std::string in_ten = R"(,"metadata":{"site":"London","vlan":"10"}})";
  world.create("networks", R"({"cidr":"10.0.0.0/24")" + in_ten);
  http::Request undo;
  SUBCASE("the network was deleted") { undo = world.undoable(del("networks/net-1")); }
  SUBCASE("the network left it") {
    undo = world.undoable(patch("networks/net-1", R"({"vlan":20})"));
  }
  SUBCASE("the VLAN was renumbered") {
    undo = world.undoable(patch("vlans/vlan-1", R"({"vid":20})"));
  }
  const http::Request stranger =
      world.undoable(post("networks", R"({"cidr":"10.0.1.0/24")" + in_ten));
  CHECK(world.conflicts_of(undo).find("VID") != std::string::npos);
  world.write(stranger);
  world.write(undo);
}

TEST_CASE("networks that shared an implicit VLAN return to it one after the other") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","vlan":10})");
  world.create("networks", R"({"cidr":"10.0.1.0/24","vlan":10})");
  const http::Request first = world.undoable(del("networks/net-1"));
  world.write(world.undoable(del("networks/net-2")));
  world.write(first);
  CHECK(parsed(world.perform(get("vlans"))).at(0).at("network_count") == 2);
}

TEST_CASE("a restored network follows its renamed site and its renumbered VLAN") {
  RulesWorld world;
  world.create("vlans", R"({"vid":310,"name":"payments","metadata":{"site":"London"}})");
  world.create("networks", R"({"cidr":"10.0.0.0/24","vlan":"vlan-1"})");
  const http::Request undo = world.undoable(del("networks/net-1"));
  world.write(patch("labels/label-1", R"({"name":"London East"})"));
  SUBCASE("with the same VID") {}
  SUBCASE("with another VID") { world.write(patch("vlans/vlan-1", R"({"vid":311})")); }
  world.write(undo);
  CHECK(world.field("vlans/vlan-1", "network_count") == "1");
  CHECK(parsed(world.perform(get("labels?kind=site"))).as_array().size() == 1);
}

TEST_CASE("an undo does not put a network into another site that has taken the name") {
  RulesWorld world;
  world.create("networks", R"({"cidr":"10.0.0.0/24","metadata":{"site":"London"}})");
  world.create("networks", R"({"cidr":"10.0.1.0/24","metadata":{"site":"Paris"}})");
  const http::Request undo = world.undoable(del("networks/net-1"));
  world.write(patch("labels/label-2", R"({"name":"London"})"));
  CHECK(world.conflicts_of(undo).find("now belongs to another") != std::string::npos);
}

TEST_CASE("an undo that does not fit into a log entry is refused, and so is its dry run") {
  RulesWorld world;
  const std::string comments(ipam::comments_bytes_max, 'c');
  for (int i = 0; i < 1100; ++i)
    world.create("networks", fmt::format(R"({{"cidr":"10.{}.{}.0/24","tags":["old"],)"
                                         R"("comments":"{}"}})",
                                         i / 256, i % 256, comments));
  // This edit of the description can be undone, because its undo need not contain the large
  // comments.
  world.write(world.undoable(
      post("bulk", R"({"op":"network.update","where":{"tag":"old"},"set":{"description":"d"}})")));
  const http::Request undo =
      world.undoable(post("bulk", R"({"op":"network.delete","where":{"tag":"old"}})"));
  CHECK(reason(world, post(undo.path, R"({"dry_run":true})")) == "TOO_MUCH_TO_MOVE");
  CHECK(reason(world, undo) == "TOO_MUCH_TO_MOVE");
}

TEST_CASE("a DHCP pool that moves to another VRF leaves a quarantine, and so does its undo") {
  RulesWorld world;
  world.create("vrfs", R"({"name":"blue"})");
  world.create("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600})");
  world.create("networks", R"({"cidr":"10.0.0.0/24","quarantine_seconds":600,"vrf":"blue"})");
  world.create("networks/net-1/reservations",
               R"({"start":"10.0.0.1","end":"10.0.0.9","tags":["dhcp"]})");
  const http::Request undo = world.undoable(patch("/api/ipam/ip-ranges/1/", R"({"vrf":2})"));
  CHECK(world.field("networks/net-2/reservations/res-1", "start") == "10.0.0.1");
  CHECK(world.next_ip("net-1") == "10.0.0.10");
  world.write(undo);
  CHECK(world.field("networks/net-1/reservations/res-1", "start") == "10.0.0.1");
  CHECK(world.next_ip("net-2") == "10.0.0.10");
}
