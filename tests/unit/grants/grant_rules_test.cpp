// Tests what a grant allows, rule by rule. TwoSiteWorld has these networks:
//
//   net-1  10.1.0.0/16    London        net-5  10.0.0.0/16  Paris, Acme
//   net-2  10.1.1.0/24                  net-6  10.0.1.0/24
//   net-3  10.1.2.0/24
//   net-4  10.1.128.0/24  Paris
#include "guarded_world.hpp"

using namespace api_test;

namespace {

http::Request transaction_of(std::string_view first, std::string_view second) {
  return post("transactions", fmt::format(R"({{"operations":[{},{}]}})", first, second));
}

}  // namespace

TEST_CASE_FIXTURE(TwoSiteWorld, "the most specific network with a site decides the coverage") {
  check_allowed(london, allocation_in("net-2"));
  check_forbidden(london, allocation_in("net-4"), "10.1.128.0/24");
  check_forbidden(london, allocation_in("net-6", R"("metadata":{"site":"London"})"));
  const Credentials both = grant("both", "allocator", R"("site":"Paris","tenant":"Acme")");
  check_allowed(both, allocation_in("net-6"));
  check_forbidden(both, allocation_in("net-4"));
  // A grant for a CIDR covers only networks that lie completely inside it. It does not matter which
  // address is requested.
  check_forbidden(servers, allocation_in("net-1", R"("ip":"10.1.0.9")"), "10.1.0.0/16");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a refusal says where the caller has the missing role") {
  const http::Request outside = post("networks", R"({"cidr":"10.0.9.0/24"})");
  check_forbidden(london, outside,
                  "You have that role for the networks of the site London in VRF default. An");
  grant("london", "allocator", R"("site":"Paris")");
  grant("london", "editor", R"("within":"10.7.0.0/16")");
  check_forbidden(session(verified_person("ann", {"london"})), outside,
                  "site London in VRF default, and for the networks within 10.7.0.0/16 in VRF "
                  "default. An admin can add a grant\"");
  for (int i = 0; i < 4; ++i)
    grant("london", "editor", fmt::format(R"("within":"10.8.{}.0/24")", i));
  check_forbidden(london, outside, "10.8.2.0/24 in VRF default, among others.");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 1: an allocator changes the allocations of other people") {
  succeed(*this, allocation_in("net-2", R"("ttl":60)"));
  check_allowed(servers, patch("allocations/alloc-1", R"({"hostname":"web"})"));
  check_allowed(servers, post("allocations/alloc-1/renew", R"({"ttl":90})"));
  check_allowed(servers, post("allocations/alloc-1/release"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rules 1 and 2: only an editor takes an address that is not free") {
  http::Request claim;
  SUBCASE("the gateway") { claim = allocation_in("net-2", R"("ip":"10.1.1.1")"); }
  SUBCASE("the gateway through NetBox") {
    claim = post("/api/ipam/ip-addresses/", R"({"address":"10.1.1.1/24"})");
  }
  SUBCASE("the gateway through an import") { claim = post("import?format=csv", "ip\n10.1.1.1\n"); }
  SUBCASE("a reservation") {
    succeed(*this, post("networks/net-2/reservations", R"({"start":"10.1.1.50"})"));
    claim = allocation_in("net-2", R"("ip":"10.1.1.50","force":true)");
  }
  SUBCASE("a block that reaches into a reservation") {
    succeed(*this, post("networks/net-2/reservations", R"({"start":"10.1.1.50"})"));
    claim = allocation_in("net-2", R"("ip":"10.1.1.48","count":4,"force":true)");
  }
  SUBCASE("a quarantine") {
    succeed(*this, allocation_in("net-2", R"("ip":"10.1.1.60")"));
    succeed(*this, post("allocations/alloc-1/release"));
    claim = allocation_in("net-2", R"("ip":"10.1.1.60","force":true)");
  }
  SUBCASE("a network that is not active") {
    succeed(*this, patch("networks/net-2", R"({"status":"deprecated"})"));
    claim = allocation_in("net-2", R"("ip":"10.1.1.60","force":true)");
  }
  check_forbidden(servers, claim, "role editor");
  check_forbidden(token("robot", "allocator"), claim, "role editor");
  check_allowed(london, claim);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 1: an allocator may record an observed host") {
  succeed(*this, post("observations", R"({"hosts":[{"ip":"10.1.1.7"}],"trust":true})"));
  check_allowed(servers, allocation_in("net-2", R"("ip":"10.1.1.7","force":true)"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 1: naming an owner does not end a quarantine") {
  const http::Request claim = allocation_in("net-2", R"("owner":"db","strategy":"sticky")");
  const std::string first = text_at(perform(claim), "ip");
  succeed(*this, post("allocations/alloc-1/release"));
  SUBCASE("for an allocator") { CHECK(text_at(as(servers, claim), "ip") != first); }
  SUBCASE("but it does for an editor") { CHECK(text_at(as(london, claim), "ip") == first); }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 1: an allocator leaves DNS and DHCP metadata unchanged") {
  for (const char* entry : {R"("dns.sync":"off")", R"("dhcp.sync":"off")",
                            R"("dnsmasq":"ignore")"}) {
    const std::string metadata = fmt::format(R"("metadata":{{{}}})", entry);
    check_forbidden(servers, allocation_in("net-2", metadata), "role editor");
    const std::string path =
        "allocations/" + text_at(check_allowed(servers, allocation_in("net-2")), "id");
    check_forbidden(servers, patch(path, "{" + metadata + "}"), "role editor");
    check_allowed(london, patch(path, "{" + metadata + "}"));
    check_forbidden(servers, undo_of_last_write(), "role editor");
    check_forbidden(servers, patch(path, R"({"metadata":null})"), "role editor");
    check_allowed(servers, patch(path, R"({"metadata":{"dnsserver":"yes"}})"));
    check_allowed(servers, patch(path, "{" + metadata + "}"));
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 1: command version 8 lets an allocator set dnsmasq") {
  version = rules = 8;
  check_allowed(servers, allocation_in("net-2", R"("metadata":{"dnsmasq":"ignore"})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 2: an editor manages the subnets of its scope") {
  succeed(*this, allocation_in("net-3", R"("ip":"10.1.2.9")"));
  for (const http::Request& write : {
           post("networks", R"({"cidr":"10.1.4.0/24"})"),
           patch("networks/10.1.4.0/24", R"({"cidr":"10.1.4.0/23"})"),
           del("networks/10.1.4.0/23"),
           post("networks/net-3/split", R"({"prefix_length":25})"),
           post("networks/merge", R"({"ids":["10.1.2.0/25","10.1.2.128/25"]})"),
           patch("networks/net-1", R"({"description":"The grant comes from this network."})"),
       }) {
    check_forbidden(servers, with_key(write, "k" + std::to_string(++now)));
    check_allowed(london, write);
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 2: observations of a foreign subnet are protected") {
  check_forbidden(london,
                  post("observations", R"({"hosts":[{"ip":"10.1.1.7"},{"ip":"10.1.128.7"}]})"),
                  "10.1.128.0/24");
  check_forbidden(london, del("observations?within=10.1.0.0/16"), "10.1.128.0/24");
  check_allowed(london, del("observations?within=10.1.1.0/24"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 3: a prefix must be covered before the operation") {
  succeed(*this, allocation_in("net-6"));
  check_forbidden(london,
                  post("networks", R"({"cidr":"10.0.1.0/28","metadata":{"site":"London"}})"),
                  "10.0.1.0/28");
  check_forbidden(london,
                  post("networks", R"({"cidr":"10.7.0.0/24","metadata":{"site":"London"}})"));
  check_forbidden(london, patch("networks/net-6", R"({"metadata":{"site":"London"}})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 3: a prefix must be covered after the operation") {
  const Credentials team = grant("team", "editor", R"("within":"10.1.2.0/24")");
  check_forbidden(team, patch("networks/net-3", R"({"cidr":"10.1.2.0/23"})"), "10.1.2.0/23");
  check_allowed(team, patch("networks/net-3", R"({"cidr":"10.1.2.0/25"})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 3: a parent that gains hosts must be covered") {
  const Credentials team = grant("team", "editor", R"("within":"10.1.8.0/22")");
  succeed(*this, allocation_in("net-1", R"("ip":"10.1.8.9")"));
  const http::Request takeover = post("networks", R"({"cidr":"10.1.8.0/24"})");
  check_allowed(team, takeover);  // The host's address is inside the team's CIDR.
  const http::Request handover = undo_of_last_write();
  check_forbidden(team, handover, "10.1.0.0/16");
  check_allowed(london, handover);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 4: a grant for a site changes no site and no tenant") {
  // These changes are forbidden even though the site stays London, so that the grant covers the
  // networks both before and after.
  const http::Request relabel = patch("networks/net-2", R"({"metadata":{"tenant":"Acme"}})");
  check_forbidden(london, relabel, "would change");
  check_forbidden(london, post("networks", R"({"cidr":"10.1.7.0/24","metadata":{"tenant":"New"}})"),
                  "would change");
  check_allowed(grant("team", "editor", R"("within":"10.1.0.0/16")"), relabel);
  check_forbidden(london, del("networks/net-2"), "would change");
  check_forbidden(london, patch("networks/net-2", R"({"cidr":"10.1.0.0/23"})"), "would change");
  check_allowed(london, post("networks/net-2/split", R"({"prefix_length":25})"));
  check_allowed(london, patch("networks/net-3", R"({"metadata":{"site":"London"}})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 4: a team keeps the network that its permission comes from") {
  const Credentials paris = grant("paris", "editor", R"("site":"Paris")");
  for (const char* change : {R"({"metadata":{"site":"Rome"}})", R"({"metadata":{"site":null}})",
                             R"({"cidr":"10.1.128.0/23"})", R"({"cidr":"10.1.128.0/25"})"})
    check_forbidden(paris, patch("networks/net-4", change));
  check_forbidden(paris, del("networks/net-4"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 5: reading all VRFs does not allow changing the catalog") {
  grant("*", "viewer");
  const Credentials every_vrf = grant("every", "editor", R"("vrfs":["default","blue"])");
  const Credentials limited = token("limited", "editor", R"("vrfs":["blue"],"groups":["read"])");
  grant("read", "viewer");
  for (const Credentials& who : {london, every_vrf, limited}) {
    check_forbidden(who, post("vlans", R"({"vid":30})"), "whole address plan");
    check_forbidden(who, post("vrfs", R"({"name":"red"})"), "whole address plan");
    check_forbidden(who, patch(label_path(ipam::LabelKind::site, "Paris"), R"({"name":"Rome"})"));
    CHECK(as(who, post("import?format=csv", "cidr,vrf\n10.1.9.0/24,red\n")).status >= 400);
    CHECK(perform(get("vrfs/red")).status == 404);
  }
  check_forbidden(limited, allocation_in("net-2"));
  check_allowed(london, patch("networks/net-2", R"({"vlan":30,"tags":["fresh"]})"));
  CHECK(parsed(perform(get("vlans"))).as_array().size() == 1);
  CHECK_NOTHROW(label_path(ipam::LabelKind::tag, "fresh"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 5: a move requires one grant for the whole of both VRFs") {
  const http::Request move = patch("networks/net-3", R"({"vrf":"blue"})");
  check_forbidden(grant("scoped", "editor", R"("vrfs":["default","blue"],"within":"10.0.0.0/8")"),
                  move, "both VRFs");
  grant("two", "editor", R"("vrfs":["default"])");
  check_forbidden(grant("two", "editor", R"("vrfs":["blue"])"), move, "both VRFs");
  check_allowed(grant("one", "editor", R"("vrfs":["default","blue"])"), move);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 6: one grant must allow a whole operation") {
  grant("team", "editor", R"("within":"10.1.1.0/24")");
  const Credentials team = grant("team", "editor", R"("within":"10.1.2.0/24")");
  check_forbidden(team, post("observations", R"({"hosts":[{"ip":"10.1.1.7"},{"ip":"10.1.2.7"}]})"),
                  "one grant");
  check_allowed(team, transaction_of(R"({"op":"allocation.create","network_id":"net-2"})",
                                     R"({"op":"allocation.create","network_id":"net-3"})"));
  check_allowed(team, post("import?format=csv", "ip\n10.1.1.20\n10.1.2.20\n"));
  check_allowed(team, post("bulk", R"({"op":"network.update","ids":["net-2","net-3"],)"
                                   R"("add_tags":["ours"]})"));
  // Give the team the allocator role in all networks. Its editor role must still apply only within
  // its narrower grant.
  grant("team", "allocator");
  check_forbidden(team, allocation_in("net-6", R"("metadata":{"dns.sync":"off"})"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 5: a team does not name a VLAN that it shares") {
  const Credentials team = grant("team", "editor", R"("within":"10.1.2.0/24")");
  succeed(*this, patch("networks/net-3", R"({"metadata":{"vlan":"7"}})"));
  const http::Request naming = patch("networks/net-3", R"({"metadata":{"vlan_name":"ours"}})");
  SUBCASE("with no other network") {
    check_allowed(team, naming);
    CHECK(text_at(perform(get("vlans/vlan-1")), "name") == "ours");
  }
  SUBCASE("with a foreign network") {
    succeed(*this, patch("networks/net-2", R"({"metadata":{"vlan":"7"}})"));
    check_forbidden(team, naming, "10.1.1.0/24 uses that VLAN too");
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 7: a filter chooses only among covered networks") {
  const http::Request by_tag = post("allocations", R"({"where":{"tag":"app"}})");
  CHECK(text_at(perform(by_tag), "network_id") == "net-6");
  CHECK(text_at(as(servers, by_tag), "network_id") == "net-3");
  check_forbidden(servers, post("allocations", R"({"where":{"tag":"paris"}})"), "10.0.1.0/24");

  grant("london", "allocator");
  for (const std::string id : {"net-3", "net-6"})
    succeed(*this, patch("networks/" + id, R"({"status":"container"})"));
  const http::Response subnets = check_allowed(
      london, post("networks/subnets", R"({"prefix_length":26,"where":{"tag":"app"}})"));
  // The first /26 has a host, and the allocator's grant in Paris does not allow subnets.
  CHECK_MESSAGE(subnets.body.find("10.1.2.64/26") != std::string::npos, subnets.body);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 8: an undo requires what its changes would require") {
  const http::Request foreign = written(allocation_in("net-6"));
  check_forbidden(london, foreign, "10.0.1.0/24");
  check_allowed(servers, written(allocation_in("net-3")));

  const http::Request edit = written(patch("networks/net-3", R"({"description":"new"})"));
  check_forbidden(servers, edit, "role editor");
  check_allowed(london, edit);
  check_forbidden(london, written(patch("networks/net-3", R"({"metadata":{"tenant":"Acme"}})")),
                  "would change");
  check_forbidden(london, written(del("networks/net-4")));
  check_forbidden(london,
                  written(transaction_of(R"({"op":"allocation.create","network_id":"net-2"})",
                                         R"({"op":"allocation.create","network_id":"net-6"})")),
                  "10.0.1.0/24");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 8: an undo does not give the gateway to an allocator") {
  SUBCASE("with a quarantine") {}
  SUBCASE("without one") {
    succeed(*this, patch("networks/net-2", R"({"quarantine_seconds":null})"));
  }
  succeed(*this, allocation_in("net-2", R"("ip":"10.1.1.1")"));
  succeed(*this, allocation_in("net-2", R"("ip":"10.1.1.9")"));
  const http::Request gateway = written(post("allocations/alloc-1/release"));
  check_allowed(servers, written(post("allocations/alloc-2/release")));
  check_forbidden(servers, gateway, "required to allocate 10.1.1.1, which is the gateway");
  check_allowed(london, gateway);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "rule 8: an allocator's undo ends only the release's quarantine") {
  const http::Request claim = allocation_in("net-2", R"("ip":"10.1.1.9","force":true)");
  check_allowed(servers, claim);
  check_allowed(servers, post("allocations/alloc-1/release"));
  const http::Request undo = undo_of_last_write();
  SUBCASE("its own") { check_allowed(servers, undo); }
  SUBCASE("that of a later host") {
    succeed(*this, claim);
    succeed(*this, post("allocations/alloc-2/release"));
    CHECK(as(servers, undo).status == 409);
  }
  SUBCASE("in command version 4") {
    version = rules = 4;
    check_forbidden(servers, undo, "is required;");
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a dry run is checked like its write") {
  const std::string before = everything_in(*this);
  check_allowed(servers, allocation_in("net-2", R"("dry_run":true)"));
  check_allowed(london, del("networks/net-3?dry_run=true"));
  check_forbidden(servers, allocation_in("net-6", R"("dry_run":true)"), "10.0.1.0/24");
  check_forbidden(london, del("networks/net-4?dry_run=true"), "10.1.128.0/24");
  check_forbidden(london, patch("networks/net-3", R"({"metadata":{"tenant":"A"},"dry_run":true})"),
                  "would change");
  CHECK(everything_in(*this) == before);
}
