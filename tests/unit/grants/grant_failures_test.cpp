// Tests refusals, grants that are deleted during a request, and the isolation between teams.
#include "guarded_world.hpp"

using namespace api_test;

TEST_CASE_FIXTURE(TwoSiteWorld, "a refusal names the network, the role and the groups") {
  const http::Response refused = as(person_in("servers,london"), allocation_in("net-6"));
  CHECK(text_at(refused, "reason") == "FORBIDDEN");
  for (const char* part : {"10.0.1.0/24", "role allocator", "alice", "london, servers"})
    CHECK_MESSAGE(text_at(refused, "detail").find(part) != std::string::npos, refused.body);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an object in an unreadable VRF is not found") {
  succeed(*this, post("networks", R"({"cidr":"10.1.1.0/24","vrf":"blue"})"));
  succeed(*this, allocation_in("net-7"));
  for (const http::Request& request : {get("networks/net-7"), allocation_in("net-7"),
                                       del("networks/net-7"), post("allocations/alloc-1/release")})
    CHECK(as(london, request).status == 404);
  grant("london", "viewer", R"("vrfs":["blue"])");
  check_allowed(london, get("networks/net-7"));
  check_forbidden(london, allocation_in("net-7"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "one uncovered object refuses a transaction or a bulk change") {
  check_forbidden(
      servers,
      post("transactions", R"({"operations":[{"op":"allocation.create","network_id":"net-2"},)"
                           R"({"op":"allocation.create","network_id":"net-6"}]})"),
      "10.0.1.0/24");
  check_forbidden(london,
                  post("bulk", R"({"op":"network.update","where":{"tag":"app"},"add_tags":["x"]})"),
                  "10.0.1.0/24");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an import reports the rows that are not covered") {
  const std::string rows = "ip\n10.1.1.20\n10.0.1.20\n";
  check_forbidden(servers, post("import?format=csv", rows), "10.0.1.0/24");
  const http::Response report =
      check_allowed(servers, post("import?format=csv&on_conflict=skip", rows));
  CHECK_MESSAGE(report.body.find("FORBIDDEN") != std::string::npos, report.body);
  const boost::json::array imported = parsed(perform(get("allocations"))).as_array();
  REQUIRE(imported.size() == 1);
  CHECK(imported[0].at("ip") == "10.1.1.20");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an imported row that changes nothing needs no grant") {
  SUBCASE("for a reader of one VRF") {}
  SUBCASE("for a reader of everything") { grant("*", "viewer"); }
  succeed(*this, post("vlans", R"({"vid":30,"name":"voice"})"));
  succeed(*this, post("networks/net-2/reservations", R"({"start":"10.1.1.50","reason":"r-old"})"));
  succeed(*this, allocation_in("net-2", R"("ip":"10.1.1.1")"));
  succeed(*this, allocation_in("net-2", R"("hostname":"h-old")"));
  succeed(*this, allocation_in("net-6"));
  std::string file = streamed(as(servers, get("export?format=csv")));
  const auto check_import = [&](const std::string& mode, const char* updated, std::size_t refused) {
    const auto report = check_allowed(servers, post("import?format=csv&on_conflict=" + mode, file));
    INFO(report.body);
    CHECK(text_at(report, "updated") == updated);
    CHECK(parsed(report).at("refused").as_array().size() == refused);
    CHECK(report.body.find("Nothing was changed") == std::string::npos);
  };
  check_import("skip", "0", 0);
  succeed(*this, patch("networks/net-3", R"({"description":"The file is now outdated."})"));
  file.replace(file.find("h-old"), 5, "h-new");
  check_import("update", "1", 0);
  file.replace(file.find("r-old"), 5, "r-new");
  check_import("update", "0", 1);
  CHECK(everything_in(*this).find("r-new") == std::string::npos);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an import does not confirm the contents of a hidden VRF") {
  succeed(*this, post("networks", R"({"cidr":"10.1.1.0/24","vrf":"blue"})"));
  const std::string file = streamed(perform(get("export?format=csv&vrf=blue")));
  const auto report = check_allowed(servers, post("import?format=csv&on_conflict=update", file));
  CHECK(text_at(report, "unchanged") == "0");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a write in flight is refused once its grant is deleted") {
  Credentials who = servers;
  SUBCASE("for a person who has no other grant") {}
  SUBCASE("for a person who can still read") { grant("*", "viewer"); }
  SUBCASE("for a token") { who = token("ci", "viewer", R"("groups":["servers"])"); }
  before_proposal = [this] { succeed(*this, del("grants/grant-2")); };
  CHECK(as(who, allocation_in("net-2")).status == 403);
  CHECK(perform(get("grants/grant-2")).status == 404);
  CHECK(perform(get("allocations")).body == "[]");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an admin's write in flight is refused once its grant is deleted") {
  grant("*", "viewer");
  const Credentials netops = grant("netops", "admin");
  const Credentials root = token("root", "admin");
  before_proposal = [this] { succeed(*this, del("grants/grant-4")); };
  const http::Request again = post("grants", R"({"group":"netops","role":"admin"})");
  CHECK(as(netops, again).status == 403);
  // The last admin grant is now deleted, but these two administrators still have access.
  check_allowed(root, get("grants"));
  check_allowed(bearer_of("local"), again);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a retry gets its stored response after its grant is deleted") {
  Credentials who = servers;
  SUBCASE("for a person") { grant("*", "viewer", R"("vrfs":["default"])"); }
  SUBCASE("for a token") { who = token("ci", "viewer", R"("groups":["servers"])"); }
  const http::Request keyed = with_key(allocation_in("net-2"), "k");
  const http::Response first = check_allowed(who, keyed);
  succeed(*this, del("grants/grant-2"));
  const http::Response second = as(who, keyed);
  CHECK(second.body == first.body);
  CHECK(header_of(second, "Idempotent-Replayed") == "true");
  check_forbidden(who, with_key(allocation_in("net-2"), "new"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a stored response is withheld once its VRF is unreadable") {
  grant("servers", "viewer", R"("vrfs":["blue"])");
  const http::Request keyed = with_key(allocation_in("net-2"), "k");
  const std::string ip = text_at(check_allowed(servers, keyed), "ip");
  succeed(*this, del("grants/grant-2"));
  const http::Response retry = as(servers, keyed);
  CHECK(retry.status / 100 == 4);
  CHECK(retry.body.find(ip) == std::string::npos);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "people, tokens and local.token each have their own keys") {
  const http::Request keyed = with_key(allocation_in("net-3"), "k");
  const std::vector<Credentials> callers = {bearer_of("local"), token("plain", "editor"),
                                            token("team", "editor", R"("vrfs":["default"])"),
                                            person_in("servers", "alice"),
                                            person_in("servers", "bob")};
  for (const char* replayed : {"", "true"})
    for (std::size_t index = 0; index < callers.size(); ++index) {
      const http::Response response = check_allowed(callers[index], keyed);
      CHECK(text_at(response, "ip") == fmt::format("10.1.2.{}", index + 1));
      CHECK(header_of(response, "Idempotent-Replayed") == replayed);
    }
}

TEST_CASE_FIXTURE(GuardedWorld, "a key of local.token is found across the upgrade to version 4") {
  succeed(*this, post("networks", R"({"cidr":"10.0.0.0/24"})"));
  const http::Request keyed = with_key(allocation_in("net-1"), "k");
  SUBCASE("from version 3") { version = rules = 3; }
  SUBCASE("from version 4, in a retry through a node that lags") {}
  const http::Response first = check_allowed(bearer_of("local"), keyed);
  version = rules = version == 3 ? 4 : 3;
  CHECK(as(bearer_of("local"), keyed).body == first.body);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a person who can read no VRF is refused") {
  const Credentials blue = grant("blue", "editor", R"("vrfs":["blue"])");
  const Credentials program = token("ci", "viewer", R"("vrfs":["blue"],"groups":["blue"])");
  check_allowed(blue, get("networks"));
  succeed(*this, del("vrfs/blue"));
  succeed(*this, post("vrfs", R"({"name":"blue"})"));
  for (const Credentials& who : {blue, person_in("sales"), person_in("")})
    for (const http::Request& request :
         {get("networks"), get("/api/ipam/prefixes/"), with_key(allocation_in("net-2"), "k")})
      check_forbidden(who, request);
  CHECK(as(program, get("networks/net-2")).status == 404);
  // A grant for a deleted VRF also gives no access if the person has other grants.
  check_forbidden(person_in("blue,servers"), del("networks/net-3"));
  CHECK(text_at(as(person_in("blue,servers"), get("whoami")), "vrfs") == R"(["vrf-1"])");
}

TEST_CASE_FIXTURE(TwoSiteWorld,
                  "a read is denied only if it lost a VRF, and a watch on any change") {
  const api::Caller caller = std::get<api::Caller>(identify(servers));
  const auto denied = [&] {
    return std::pair(api::has_changed_grants(caller, ipam::Role::viewer, state, false),
                     api::has_changed_grants(caller, ipam::Role::viewer, state, true));
  };
  grant("servers", "viewer", R"("vrfs":["default"])");
  succeed(*this, del("grants/grant-2"));
  CHECK((denied() == std::pair(false, false)));
  grant("servers", "viewer", R"("vrfs":["blue"])");
  CHECK((denied() == std::pair(false, true)));
  succeed(*this, del("grants/grant-3"));
  CHECK((denied() == std::pair(true, true)));
  succeed(*this, del("grants/grant-4"));
  CHECK((denied() == std::pair(true, true)));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "only a reader of all VRFs sees the free VIDs of a group") {
  const http::Response group = send(*this, post("/api/ipam/vlan-groups/", R"({"name":"core"})"));
  const http::Request free_vids =
      get("/api/ipam/vlan-groups/" + text_at(group, "id") + "/available-vlans/?limit=1");
  check_forbidden(token("team", "editor", R"("vrfs":["blue"])"), free_vids);
  check_forbidden(london, free_vids);
  check_allowed(token("reader", "viewer"), free_vids);
}
