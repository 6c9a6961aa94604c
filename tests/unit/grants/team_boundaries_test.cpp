// Tests the limits of a team's access: objects that it may not change even in its own networks, the
// VLANs that it may use, and the messages that explain refusals. grant_rules_test.cpp lists the
// networks of TwoSiteWorld.
#include "guarded_world.hpp"

using namespace api_test;

namespace {

http::Request metadata_edit(std::string_view network, std::string_view entries) {
  return patch(fmt::format("networks/{}", network),
               fmt::format(R"({{"metadata":{{{}}}}})", entries));
}

std::string first_vlan_name(World& world) {
  return text_at(world.perform(get("vlans/vlan-1")), "name");
}

}  // namespace

TEST_CASE_FIXTURE(TwoSiteWorld, "an allocator leaves alone an allocation that it could not make") {
  std::string ip;
  std::string reason;
  SUBCASE("on the gateway") {
    ip = "10.1.1.1";
    reason = "10.1.1.1, which is the gateway";
  }
  SUBCASE("in a reservation") {
    ip = "10.1.1.50";
    reason = "10.1.1.50, which is reserved";
  }
  SUBCASE("on the broadcast address") {
    ip = "10.1.1.255";
    reason = "10.1.1.255, which is not a usable address";
  }
  for (const char* range : {R"({"start":"10.1.1.30"})", R"({"start":"10.1.1.50"})"})
    succeed(*this, post("networks/net-2/reservations", range));
  const http::Request claim = allocation_in("net-2", fmt::format(R"("ip":"{}","force":true)", ip));
  check_forbidden(servers, claim, reason);
  const http::Request undo_of_claim = written(claim);
  check_forbidden(servers, undo_of_claim, reason);
  const http::Request undo_of_edit = written(patch("allocations/alloc-1", R"({"hostname":"a"})"));
  check_allowed(servers, allocation_in("net-2"));
  for (const http::Request& write : {
           undo_of_edit,
           patch("allocations/alloc-1", R"({"hostname":"b"})"),
           post("allocations/alloc-1/renew", R"({"ttl":1})"),
           post("allocations/alloc-1/release"),
           post("networks/net-2/release"),
           post("transactions", R"({"operations":[{"op":"allocation.release","id":"alloc-1"}]})"),
           post("bulk", R"({"op":"allocation.release","ids":["alloc-2","alloc-1"]})"),
           patch("/api/ipam/ip-addresses/1/", R"({"description":"b"})"),
           del("/api/ipam/ip-addresses/1/"),
       })
    check_forbidden(servers, write, reason);
  const http::Response imported =
      as(servers, post("import?format=csv&on_conflict=update", "ip,hostname\n" + ip + ",b\n"));
  CHECK_MESSAGE(imported.body.find(reason) != std::string::npos, imported.body);
  CHECK(text_at(perform(get("allocations/alloc-1")), "hostname") == "a");

  check_allowed(london, post("allocations/alloc-1/release"));
  check_allowed(servers, post("networks/net-2/release"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an allocator can empty a deprecated network") {
  succeed(*this, allocation_in("net-2"));
  succeed(*this, patch("networks/net-2", R"({"status":"deprecated"})"));
  check_allowed(servers, post("allocations/alloc-1/release"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an allocator creates no site, tenant or VLAN group") {
  check_allowed(servers, allocation_in("net-3", R"("metadata":{"tenant":"Acme"},"tags":["new"])"));
  for (const std::string key : {"site", "tenant", "vlan_group"}) {
    const std::string metadata = fmt::format(R"("metadata":{{"{}":"Rome"}})", key);
    const http::Request edit = patch("allocations/alloc-1", "{" + metadata + "}");
    for (const http::Request& write :
         {allocation_in("net-3", metadata), edit,
          post("allocations", R"({"where":{"tag":"app"},)" + metadata + "}")})
      check_forbidden(servers, write, "Rome, which does not exist yet");
    check_allowed(london, edit);
    check_allowed(servers, patch("allocations/alloc-1", R"({"metadata":null})"));
    check_forbidden(servers, undo_of_last_write(), "Rome, which does not exist yet");
  }
  check_forbidden(servers, post("import?format=csv", "ip,site\n10.1.2.9,Rome\n"), "Rome");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a team does not use the VLANs of others") {
  grant("*", "viewer");  // A caller who is limited to VRFs could not refer to these VLANs by id.
  succeed(*this, post("vlans", R"({"vid":10,"group":"Paris","metadata":{"site":"Paris"}})"));
  succeed(*this, post("vlans", R"({"vid":20,"group":"core"})"));
  succeed(*this, post("vlans", R"({"vid":40,"metadata":{"tenant":"Acme"}})"));
  succeed(*this, metadata_edit("net-6", R"("vlan":"30")"));
  const std::pair<const char*, const char*> refusals[] = {
      {R"("vlan":"10","vlan_group":"Paris")", "belongs to the site Paris"},
      {R"("vlan":"11","vlan_group":"Paris","vlan_name":"ours")", "belongs to the site Paris"},
      {R"("vlan":"20","vlan_group":"core")", "in that VLAN group"},
      {R"("vlan":"21","vlan_group":"core")", "in that VLAN group"},
      {R"("vlan":"30")", "only networks that you cannot edit"},
      {R"("vlan":"40")", "belongs to the tenant Acme"},
  };
  for (const auto& [entries, reason] : refusals) {
    const std::string metadata = fmt::format(R"("metadata":{{{}}})", entries);
    for (const http::Request& write : {
             metadata_edit("net-3", entries),
             post("networks", R"({"cidr":"10.1.9.0/24",)" + metadata + "}"),
             post("networks/net-3/subnets", R"({"prefix_length":28,)" + metadata + "}"),
             post("bulk", R"({"op":"network.update","ids":["net-3"],"set":{)" + metadata + "}}"),
         })
      check_forbidden(london, write, reason);
  }
  check_forbidden(london, post("import?format=csv", "cidr,vlan,vlan group\n10.1.9.0/24,10,Paris\n"),
                  "site Paris");
  succeed(*this, metadata_edit("net-3", R"("site":"London")"));
  check_forbidden(london, patch("networks/net-3", R"({"vlan":"vlan-1"})"), "site Paris");
  check_forbidden(london, patch("/api/ipam/prefixes/3/", R"({"vlan":1})"), "site Paris");
  check_allowed(grant("vrf", "editor", R"("vrfs":["default"])"),
                patch("networks/net-3", R"({"vlan":"vlan-1"})"));

  // An admin has put the team's network into another site's VLAN. The team may still edit the
  // network and remove it from the VLAN. The team may not rename the VLAN or put the network back.
  check_allowed(london, patch("networks/net-3", R"({"description":"edited"})"));
  check_forbidden(london, metadata_edit("net-3", R"("vlan_name":"ours")"), "site Paris");
  check_allowed(london, metadata_edit("net-3", R"("vlan":null)"));
  check_forbidden(london, undo_of_last_write(), "site Paris");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a team uses the VLANs of its site and those that it was given") {
  succeed(*this, post("vlans", R"({"vid":10,"group":"London","metadata":{"site":"London"}})"));
  succeed(*this, post("vlans", R"({"vid":40})"));
  succeed(*this,
          post("labels", R"({"kind":"vlan_group","name":"lon","metadata":{"site":"London"}})"));
  for (const char* network : {"net-2", "net-6"})
    succeed(*this, metadata_edit(network, R"("vlan":"20","vlan_group":"core")"));
  check_forbidden(london, metadata_edit("net-3", R"("vlan":"10")"), "Set its site to London");
  for (const char* entries : {R"("vlan":"40")", R"("vlan":"10","site":"London")", R"("vlan":"11")",
                              R"("vlan":"12","vlan_group":"lon")",
                              R"("vlan":"20","vlan_group":"core")", R"("vlan":"21")"})
    check_allowed(london, metadata_edit("net-3", entries));
  check_allowed(london, post("networks/net-2/split", R"({"prefix_length":25})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a team corrects the name that it gave to a VLAN") {
  for (const char* network : {"net-2", "net-3"})
    check_allowed(london, metadata_edit(network, R"("vlan":"7","vlan_name":"prnters")"));
  const http::Request correction = metadata_edit("net-3", R"("vlan_name":"printers")");
  check_forbidden(
      london, post("networks", R"({"cidr":"10.1.9.0/24","metadata":{"vlan":"7","vlan_name":"x"}})"),
      "already named prnters");
  check_allowed(london, correction);
  CHECK(first_vlan_name(*this) == "printers");
  CHECK(perform(get("networks/net-2")).body.find("printers") != std::string::npos);
  check_allowed(london, undo_of_last_write());
  CHECK(first_vlan_name(*this) == "prnters");
  CHECK(perform(get("networks/net-2")).body.find("prnters") != std::string::npos);

  SUBCASE("and learns how if it edits the VLAN directly") {
    grant("*", "viewer");
    check_forbidden(london, patch("vlans/vlan-1", R"({"name":"printers"})"), "vlan_name");
  }
  SUBCASE("unless it shares the VLAN") {
    succeed(*this, metadata_edit("net-6", R"("vlan":"7")"));
    check_forbidden(london, correction, "10.0.1.0/24 uses that VLAN too");
  }
  SUBCASE("unless an admin has renamed the VLAN") {
    succeed(*this, patch("vlans/vlan-1", R"({"name":"official"})"));
    check_forbidden(london, correction, "whole address plan");
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a refusal reveals no name from a VRF that a team cannot read") {
  succeed(*this, post("networks", R"({"cidr":"10.9.0.0/24","vrf":"blue","metadata":)"
                                  R"({"tenant":"Hidden","vlan":"7","vlan_name":"Hidden"}})"));
  for (const http::Request& write : {metadata_edit("net-3", R"("vlan":"7","vlan_name":"ours")"),
                                     post("allocations", R"({"where":{"tenant":"hidden"}})")}) {
    const http::Response response = as(london, write);
    CHECK(response.status >= 400);
    CHECK(response.body.find("Hidden") == std::string::npos);
    CHECK(response.body.find("10.9.0.0") == std::string::npos);
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a refusal names its real cause") {
  check_forbidden(london, post("networks/net-1/split", R"({"prefix_length":17})"),
                  "your grant comes from the site or the tenant of 10.1.0.0/16");
  check_forbidden(servers, allocation_in("net-1", R"("ip":"10.1.3.9")"), "first create a subnet");
  check_forbidden(servers, post("import?format=csv", "ip\n10.1.3.9\n"), "first create a subnet");
  check_forbidden(servers, allocation_in("net-1", R"("ip":"10.1.9.9")"), "10.1.0.0/16 is required");
  check_forbidden(servers, post("allocations", R"({"where":{"site":"London"}})"),
                  "only inherits its site");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a refusal names both spellings of a site") {
  const http::Request misspelling = metadata_edit("net-3", R"("site":"london")");
  check_forbidden(london, misspelling, "from London to london (the letter case matters)");
  const char* const hint = "the site London differs from london only in letter case";
  check_forbidden(servers, allocation_in("net-3", R"("metadata":{"site":"london"})"), hint);
  for (const http::Request& write :
       {post("grants", R"({"group":"g","role":"editor","site":"london"})"),
        post("allocations", R"({"where":{"site":"london"}})")})
    CHECK(perform(write).body.find(hint) != std::string::npos);
  succeed(*this, misspelling);
  check_forbidden(london, allocation_in("net-3"),
                  "its site is london, but your grant is for London");
}
