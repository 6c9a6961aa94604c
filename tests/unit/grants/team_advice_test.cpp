// Tests the warnings about grants and subnets, and the spare VLANs that a site's team can see.
#include "guarded_world.hpp"

using namespace api_test;

namespace {

struct AdviceWorld : TwoSiteWorld {
  // Returns the reasons of a write's warnings, which its dry run must have too.
  std::string reasons_of(const std::string& path, const std::string& fields) {
    const http::Response tried = perform(post(path, "{" + fields + R"(,"dry_run":true})"));
    const http::Response made = perform(post(path, "{" + fields + "}"));
    REQUIRE_MESSAGE(made.status < 300, made.body);
    CHECK(header_of(tried, "Warning") == header_of(made, "Warning"));
    return header_of(made, "X-Ipam-Warning-Reason");
  }
};

}  // namespace

TEST_CASE_FIXTURE(AdviceWorld, "a grant that reaches nobody or nothing gets a warning") {
  token("robot", "viewer", R"("groups":["Robots"])");
  CHECK(reasons_of("grants", R"("group":"robots","role":"editor")") == "0=GROUP_SPELLING");
  CHECK(reasons_of("grants", R"("group":"Robots","role":"editor")") == "");
  const std::string within = R"("group":"a","role":"editor","within":)";
  CHECK(reasons_of("grants", within + R"("10.1.1.0/25")") == "0=COVERS_NO_NETWORK");
  for (const char* block : {R"("10.1.2.0/25")", R"("10.1.64.0/20")", R"("172.16.0.0/12")"})
    CHECK(reasons_of("grants", within + block) == "");
}

TEST_CASE_FIXTURE(AdviceWorld, "every write that puts two subnets into one VLAN gets a warning") {
  const auto add = [this](std::string_view cidr, std::string_view site) {
    return reasons_of(
        "networks", fmt::format(R"("cidr":"{}","vlan":7,"metadata":{{"site":"{}"}})", cidr, site));
  };
  CHECK(add("10.7.0.0/24", "London") == "");
  CHECK(add("2001:db8::/64", "London") == "");
  CHECK(add("10.8.0.0/24", "Leeds") == "");
  CHECK(add("10.9.0.0/24", "York") == "");
  CHECK(add("10.7.1.0/24", "London") == "0=SHARED_VLAN");
  CHECK(header_of(perform(patch("networks/net-7", R"({"metadata":{"rack":"1"}})")), "Warning") ==
        "");
  const std::string york = label_path(ipam::LabelKind::site, "York").substr(sizeof("labels"));
  CHECK(reasons_of(label_path(ipam::LabelKind::site, "Leeds") + "/merge",
                   fmt::format(R"("into":"{}")", york)) == "0=SHARED_VLAN");
  CHECK(add("10.10.0.0/24", "Hull") == "");
  CHECK(reasons_of("networks/net-12/split", R"("prefix_length":25)") == "0=SHARED_VLAN");
  CHECK(add("fd00::/64", "London") == "");
}

TEST_CASE_FIXTURE(AdviceWorld, "a new subnet names the reservation that it covers") {
  succeed(*this, post("networks/net-1/reservations", R"({"start":"10.1.9.1","end":"10.1.9.20"})"));
  CHECK(reasons_of("networks", R"("cidr":"10.1.8.0/24")") == "");
  CHECK(reasons_of("networks", R"("cidr":"10.1.9.0/24")") == "0=COVERS_RESERVATION");
}

TEST_CASE_FIXTURE(AdviceWorld, "a team sees the unused VLANs of its site, and no others") {
  for (const char* vlan :
       {R"({"vid":301,"metadata":{"site":"London"}})", R"({"vid":302,"metadata":{"site":"Paris"}})",
        R"({"vid":303,"metadata":{"site":"London","tenant":"Acme"}})",
        R"({"vid":304,"metadata":{"site":"London"}})", R"({"vid":305})"})
    succeed(*this, post("vlans", vlan));
  succeed(*this, post("networks", R"({"cidr":"10.9.0.0/24","vrf":"blue","vlan":"vlan-4"})"));
  const auto listed = parsed(as(london, get("vlans")));
  REQUIRE(listed.as_array().size() == 1);
  CHECK(listed.at(0).at("vid") == 301);
  CHECK(parsed(as(servers, get("vlans"))).as_array().empty());
  CHECK(parsed(as(london, get("placement?site=London&vlan=301"))).at("vlan").at("result") ==
        "joins");
  check_allowed(london, get("vlans/vlan-1"));
  check_allowed(london, post("networks", R"({"cidr":"10.1.7.0/24","vlan":"vlan-1"})"));
}

TEST_CASE_FIXTURE(AdviceWorld, "a copy needs no site on the outermost network of its model") {
  for (const char* network : {R"({"cidr":"10.20.0.0/16"})",
                              R"({"cidr":"10.20.1.0/24","vlan":11,"metadata":{"site":"Hull"}})",
                              R"({"cidr":"10.30.0.0/16"})", R"({"cidr":"10.30.1.0/24","vlan":12})"})
    succeed(*this, post("networks", network));
  for (const auto& [block, vid] : {std::pair(20, "11"), std::pair(30, "12")}) {
    const http::Response made = perform(
        post("networks",
             fmt::format(
                 R"({{"cidr":"10.{}.0.0/16","like":"10.{}.0.0/16","metadata":{{"site":"Bath"}}}})",
                 block + 1, block)));
    CHECK(header_of(made, "Warning") == "");
    CHECK(parsed(made).at("contents").at("networks").at(0).at("metadata").at("vlan") == vid);
  }
}

TEST_CASE_FIXTURE(AdviceWorld, "a filter knows a custom field by its label") {
  succeed(*this,
          post("custom-fields", R"({"key":"env","label":"Stage name","kinds":["network"]})"));
  succeed(*this, patch("networks/net-2", R"({"metadata":{"env":"prod"}})"));
  for (const auto& [filter, count] :
       {std::pair("StageName=prod", 1U), std::pair("stage_name!=prod", 5U),
        std::pair("%22Stage%20name%22=prod", 1U), std::pair("Stage-name~pr*", 1U),
        std::pair("ENV=prod", 1U)})
    CHECK_MESSAGE(
        parsed(perform(get(fmt::format("networks?filter={}", filter)))).as_array().size() == count,
        filter);
  succeed(*this, patch("networks/net-3", R"({"metadata":{"StageName":"prod"}})"));
  CHECK(perform(get("networks?filter=StageName!=prod")).status == 400);
}
