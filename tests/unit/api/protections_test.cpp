// Tests that gateways, quarantine periods and DHCP pools survive the writes around them, and that
// the response and the dry run name what cannot be kept.
#include "api/core/warnings.hpp"
#include "both_apis.hpp"

using namespace api_test;

namespace {

std::string warnings_in(const http::Response& response) {
  REQUIRE_MESSAGE(response.status < 300, response.body);
  std::string all;
  for (const http::Header& header : response.headers)
    if (header.name == "Warning") all += header.value;
  return all;
}

struct ProtectedWorld : World {
  // Returns the warnings of a write that must succeed, and checks that its dry run has the same.
  std::string write(const http::Request& asked) {
    now += 1000;
    if (netbox::has_path(asked.path)) return warnings_in(send(*this, asked));
    http::Request trial = asked;
    if (trial.body.starts_with('{'))
      trial.body.insert(1, R"("dry_run":true,)");
    else if (trial.method == http::Method::post && trial.body.empty())
      trial.body = R"({"dry_run":true})";
    else
      trial.query += trial.query.empty() ? "dry_run=true" : "&dry_run=true";
    std::string previewed = warnings_in(send(*this, trial));
    CHECK(warnings_in(send(*this, asked)) == previewed);
    return previewed;
  }
  void warns(const http::Request& asked, const std::string& text) {
    const std::string all = write(asked);
    CHECK_MESSAGE(all.find(text) != std::string::npos, all);
  }
  void add(const std::string& cidr, const std::string& more = "") {
    write(post("networks", R"({"cidr":")" + cidr + '"' + more + "}"));
  }
  void host(const std::string& network, const std::string& ip, const std::string& more = "") {
    write(post("allocations",
               fmt::format(R"({{"network_id":"{}","ip":"{}"{}}})", network, ip, more)));
  }
  void see(const std::string& ip) {
    succeed(*this, post("observations",
                        R"({"hosts":[{"ip":")" + ip + R"(","mac":"02:00:00:00:00:02"}]})"));
  }
  http::Request undo() const { return post(fmt::format("revisions/{}/undo", revision().value())); }
  std::string status_of(const std::string& ip) {
    return text_at(perform(get("addresses/" + ip)), "status");
  }
  http::Request merge(const std::string& from, const std::string& into) {
    const auto id = [this](const std::string& name) {
      return std::string(parsed(perform(get("labels?name=" + name))).at(0).at("id").as_string());
    };
    return post("labels/" + id(from) + "/merge", R"({"into":")" + id(into) + "\"}");
  }
};

// The host alloc-1 has 10.0.1.5 in net-2, which has the gateway 10.0.1.1 and a quarantine.
struct RoutedWorld : ProtectedWorld {
  RoutedWorld() {
    add("10.0.0.0/16");
    add("10.0.1.0/24", R"(,"gateway":"10.0.1.1","quarantine_seconds":600,"description":"lab")");
    add("10.0.0.0/24", R"(,"gateway":"10.0.0.1")");
    add("10.0.1.32/27", R"(,"quarantine_seconds":0)");
    host("net-2", "10.0.1.5");
  }
};

std::vector<http::Request> writes_that_move_the_host() {
  return {post("networks", R"({"cidr":"10.0.1.0/28"})"),
          post("/api/ipam/prefixes/", R"({"prefix":"10.0.1.0/28"})"),
          post("transactions", R"({"operations":[{"op":"network.create","cidr":"10.0.1.0/28"}]})"),
          post("import", R"([{"type":"network","cidr":"10.0.1.0/28"}])"),
          patch("networks/net-4", R"({"cidr":"10.0.1.0/26"})"),
          post("networks/merge", R"({"ids":["net-3","net-2"]})"),
          del("networks/net-2?allocations=to_parent"),
          del("/api/ipam/prefixes/2/")};
}

}  // namespace

TEST_CASE("a gateway and a quarantine period survive every change of their network") {
  for (const http::Request& change : writes_that_move_the_host()) {
    CAPTURE(change.path);
    RoutedWorld world;
    world.write(change);
    CHECK(world.status_of("10.0.1.1") == "reserved");
    world.write(world.undo());
    CHECK(world.state.reservation_count() == 0);
    CHECK(world.state.network(ipam::NetworkId(1))->quarantine_seconds == 0);
    world.write(world.undo());
    CHECK(world.status_of("10.0.1.1") == "reserved");
    world.write(post("allocations/alloc-1/release"));
    CHECK(world.status_of("10.0.1.5") == "quarantined");
  }
}

TEST_CASE("command version 4 names the gateway and the hosts that it cannot protect") {
  for (const http::Request& change : writes_that_move_the_host()) {
    CAPTURE(change.path);
    RoutedWorld world;
    world.version = world.rules = 4;
    const std::string warnings = world.write(change);
    CHECK(warnings.find("gateway 10.0.1.1 ") != std::string::npos);
    // A network that is created by name takes its parent's period before the command is proposed.
    const bool inherits = change.method == http::Method::post && !change.path.ends_with("merge") &&
                          !change.path.ends_with("import");
    CHECK(warnings.contains("10.0.1.5 drops from 600 to 0") != inherits);
    CHECK(world.status_of("10.0.1.1") == "free");
  }
}

TEST_CASE("a gateway is reserved in a subnet that arrives from a VRF or from the history") {
  RoutedWorld world;
  world.write(post("vrfs", R"({"name":"blue"})"));
  world.add("10.0.0.0/28", R"(,"vrf":"blue")");
  world.write(patch("networks/net-3", R"({"status":"container"})"));
  world.write(patch("networks/net-5", R"({"vrf":"default"})"));
  CHECK(world.status_of("10.0.0.1") == "reserved");
  world.write(del("networks/net-4"));
  const http::Request undo = world.undo();
  world.write(patch("networks/net-2", R"({"gateway":"10.0.1.33"})"));
  world.write(undo);
  CHECK(world.status_of("10.0.1.33") == "reserved");
}

TEST_CASE("the gateway of a dissolved network outlives a subnet that covered it") {
  RoutedWorld world;
  world.write(del("networks/net-2?allocations=to_parent"));
  world.add("10.0.1.0/30");
  world.write(del("networks/net-5"));
  CHECK(world.status_of("10.0.1.1") == "reserved");
}

TEST_CASE("the reservation of a gateway obstructs nothing that a gateway allows") {
  RoutedWorld world;
  world.add("10.0.0.0/28");
  SUBCASE("the router can be recorded") { world.host("net-5", "10.0.0.1"); }
  SUBCASE("another reservation replaces it for as long as it exists") {
    world.write(post("networks/net-5/reservations", R"({"start":"10.0.0.1","end":"10.0.0.9"})"));
    world.write(del("networks/net-5/reservations/res-2"));
    CHECK(world.status_of("10.0.0.1") == "reserved");
    world.write(del("networks/net-5/reservations/res-3"));
    CHECK(world.status_of("10.0.0.1") == "free");
  }
  SUBCASE("the subnet's own gateway replaces it") {
    world.write(patch("networks/net-5", R"({"gateway":"10.0.0.1"})"));
    CHECK(world.state.reservation_count() == 0);
  }
  SUBCASE("an export can be imported") {
    const std::string file = succeed(world, get("export?format=json"));
    World other;
    succeed(other, post("import", file));
    CHECK(other.state.reservation_count() == 1);
    CHECK(text_at(other.perform(post("import?on_conflict=skip", file)), "created") == "0");
  }
}

TEST_CASE("a write names the protections and values that it cannot keep") {
  RoutedWorld world;
  world.warns(post("networks/merge", R"({"ids":["net-3","net-2"]})"),
              "net-2 (10.0.1.0/24): description, gateway.");
  world.warns(post("networks", R"({"cidr":"10.0.1.0/28","quarantine_seconds":5})"),
              "10.0.1.5 drops from 600 to 5");
  world.add("10.0.1.0/29", R"(,"quarantine_seconds":50)");
  world.warns(world.undo(), "10.0.1.5 drops from 50 to 5");
  world.add("10.0.9.0/24", R"(,"gateway":"10.0.9.1")");
  world.warns(del("networks/net-8?allocations=to_parent"), "10.0.9.1 becomes free");
  world.add("10.9.0.0/24", R"(,"quarantine_seconds":50)");
  world.host("net-9", "10.9.0.7");
  world.write(post("allocations/alloc-2/release"));
  world.warns(del("networks/net-9"), "quarantine of 10.9.0.7 ends");
}

TEST_CASE("undoing the import of a subnet starts the quarantine of its parent") {
  RoutedWorld world;
  world.write(post("import", R"([{"type":"network","cidr":"10.0.1.128/25"},
                                {"type":"allocation","ip":"10.0.1.130"}])"));
  world.write(world.undo());
  CHECK(world.status_of("10.0.1.130") == "quarantined");
}

TEST_CASE("undoing a release respects a later gateway and a later host") {
  RoutedWorld world;
  world.host("net-3", "10.0.0.1");
  world.write(post("allocations/alloc-2/release"));
  CHECK(world.write(world.undo()).empty());
  world.host("net-3", "10.0.0.7", R"(,"mac":"02:00:00:00:00:01")");
  world.write(post("allocations/alloc-4/release"));
  const http::Request undo = world.undo();
  SUBCASE("gateway") {
    world.write(patch("networks/net-3", R"({"gateway":"10.0.0.7"})"));
    CHECK(reason(world, undo) == "UNDO_CONFLICT");
  }
  SUBCASE("a host on the same day") {
    world.see("10.0.0.7");
    world.warns(undo, "seen at 10.0.0.7");
  }
  SUBCASE("a host on a later day") {
    world.now += 86'400'000;
    world.add("10.8.0.0/24");
    world.see("10.0.0.7");
    CHECK(reason(world, undo) == "UNDO_CONFLICT");
  }
}

TEST_CASE("a DHCP pool warns of seen hosts and vacated addresses, and keeps its tag") {
  ProtectedWorld world;
  world.add("10.0.0.0/24",
            R"(,"quarantine_seconds":60,"tags":["DHCP"],"metadata":{"dhcp.lease":"3600"})");
  world.write(post("networks/net-1/reservations",
                   R"({"start":"10.0.0.10","end":"10.0.0.19","tags":["dhcp"]})"));
  world.see("10.0.0.15");
  world.see("10.0.0.25");
  const std::string pool = "networks/net-1/reservations/res-1";
  world.warns(patch(pool, R"({"end":"10.0.0.29"})"), "seen at 10.0.0.25.");
  CHECK(world.write(patch(pool, R"({"reason":"guests"})")).empty());
  world.warns(patch(pool, R"({"end":"10.0.0.19"})"), "are vacated through 2024-02-14");
  CHECK(world.perform(world.merge("dhcp", "DHCP")).status == 400);
  world.write(world.merge("DHCP", "dhcp"));
}

TEST_CASE("merging sites does not fuse VLANs with different names") {
  ProtectedWorld world;
  world.add("10.0.0.0/24", R"(,"metadata":{"site":"a","vlan":"10","vlan_name":"payments"})");
  world.add("10.0.1.0/24", R"(,"metadata":{"site":"b","vlan":"10","vlan_name":"guests"})");
  CHECK(world.perform(world.merge("a", "b")).status == 400);
  world.write(patch("vlans/vlan-1", R"({"name":"guests"})"));
  world.write(world.merge("a", "b"));
}

TEST_CASE("an undo follows merged labels") {
  for (const std::string vid : {"10", "20"}) {
    CAPTURE(vid);
    ProtectedWorld world;
    for (const char* const cidr : {"10.0.0.0/24", "10.0.1.0/24"})
      world.add(cidr, R"(,"tags":["old"],"metadata":{"site":"a","vlan":"10"})");
    world.add("10.0.2.0/24", R"(,"tags":["new"],"metadata":{"site":"b"})");
    world.add("10.0.3.0/24", R"(,"metadata":{"site":"c","vlan":")" + vid + "\"}");
    world.write(del("networks/net-1"));
    const http::Request undo = world.undo();
    world.write(world.merge("old", "new"));
    world.write(world.merge("a", "b"));
    world.write(world.merge("b", "c"));
    world.write(undo);
    const http::Response restored = world.perform(get("networks/net-5"));
    CHECK(text_at(restored, "tags") == R"(["new"])");
    CHECK(text_at(restored, "metadata") == R"({"site":"c","vlan":"10"})");
  }
}

TEST_CASE("warnings fit into the headers that a proxy accepts") {
  http::Response response;
  std::vector<ipam::Warning> warnings(1000, "a\"\r\n" + std::string(80, 'b'));
  for (std::size_t i = 0; i < warnings.size(); ++i) warnings[i].text += fmt::format("{:03}", i);
  api::add_warnings(response, warnings);
  CHECK(response.headers.front().value.starts_with(R"(299 - "a\"??b)"));
  CHECK(response.headers.size() == 28);
  CHECK(response.headers.back().value.find("973 of 1000") != std::string::npos);
}

TEST_CASE("a warning keeps names in other scripts, as far as their escapes fit") {
  std::string long_name;
  for (int i = 0; i < 600; ++i) long_name += "ж";
  http::Response response;
  api::add_warnings(response, {"Zürich 𠮷 CORP\\net \u0085\u200b", long_name, "10.0.0.1 is free"});
  REQUIRE(response.headers.size() == 3);
  CHECK(response.headers[0].value == R"(299 - "Z\u00fcrich \ud842\udfb7 CORP\\net ??")");
  CHECK(response.headers[1].value.starts_with(R"(299 - "\u0436)"));
  CHECK(response.headers[2].value == R"(299 - "10.0.0.1 is free")");
}
