// Tests the routes of grants, GET /whoami, and the labels and VRFs that grants refer to.
#include "guarded_world.hpp"

using namespace api_test;

namespace {

// Joins one field of the objects in an array.
std::string column_of(const boost::json::value& list, const char* field) {
  std::string text;
  for (const boost::json::value& object : list.as_array())
    text += (text.empty() ? "" : " ") + std::string(object.at(field).as_string());
  return text;
}

}  // namespace

TEST_CASE_FIXTURE(TwoSiteWorld, "a grant is created, read, audited and deleted") {
  const http::Response made =
      perform(post("grants", R"({"group":"Lab Staff","role":"editor","vrfs":["blue","vrf-1"],)"
                             R"("within":"10.0.0.0/8","site":"Paris","tenant":"Acme"})"));
  REQUIRE(made.status == 201);
  CHECK(header_of(made, "Location") == "/api/v1/grants/grant-3");
  CHECK(parsed(made) == boost::json::parse(R"({"id":"grant-3","group":"Lab Staff","role":"editor",
    "vrfs":["vrf-1","vrf-2"],"within":"10.0.0.0/8","site":"Paris","tenant":"Acme",
    "created_at":"2024-01-15T10:30:00Z"})"));
  CHECK(perform(get("grants/grant-3")).body == made.body);
  CHECK(text_at(perform(get("grants/grant-1")), "vrfs") == R"(["vrf-1"])");
  CHECK(perform(del("grants/grant-3")).status == 204);
  CHECK(column_of(parsed(perform(get("grants"))), "id") == "grant-1 grant-2");
  CHECK(column_of(parsed(perform(get("audit?resource=grant-3"))), "action") ==
        "grant_deleted grant_created");
  for (const char* path : {"grants/grant-3", "grants/net-1"}) {
    CHECK(reason(*this, get(path)) == "GRANT_NOT_FOUND");
    CHECK(reason(*this, del(path)) == "GRANT_NOT_FOUND");
  }
  CHECK(perform(patch("grants/grant-1", R"({"role":"admin"})")).status == 405);
  grant("*", "viewer");
  CHECK(column_of(parsed(perform(get("grants"))), "id") == "grant-1 grant-2 grant-4");
  for (const char* path : {"grants", "grants/grant-1"}) check_forbidden(london, get(path), "admin");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "the list of grants can be limited to those that cover a network") {
  grant("*", "viewer");
  succeed(*this, post("networks", R"({"cidr":"10.1.1.0/24","vrf":"blue"})"));
  const auto groups_of = [this](const std::string& query) {
    return column_of(parsed(perform(get("grants?" + query))), "group");
  };
  CHECK(groups_of("network=net-2") == "london servers *");
  CHECK(groups_of("network=10.1.0.0/16") == "london *");
  CHECK(groups_of("network=net-4") == "*");
  CHECK(groups_of("network=10.1.1.0/24&vrf=blue") == "*");
  CHECK(reason(*this, get("grants?network=net-99")) == "NETWORK_NOT_FOUND");
  CHECK(reason(*this, get("grants?network=London")) == "INVALID_CIDR");
  CHECK(reason(*this, get("grants?vrf=blue")) == "INVALID_PARAMETER");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an invalid grant is refused with its reason") {
  struct Row {
    std::string fields;
    const char* reason;
    const char* text;
  };
  const std::string before = everything_in(*this);
  for (const Row& row : std::vector<Row>{
           {R"("role":"editor")", "INVALID_FIELD", "group"},
           {R"("group":"a")", "INVALID_FIELD", "role"},
           {R"("group":"a","role":"boss")", "INVALID_FIELD", "allocator"},
           {R"("group":"a","role":"backup")", "INVALID_FIELD", "backup"},
           {R"("role":"editor","group":")" + std::string(257, 'g') + '"', "INVALID_FIELD", "256"},
           {R"("group":"a","role":"viewer","site":"Paris")", "INVALID_FIELD", "only by VRF"},
           {R"("group":"a","role":"admin","vrfs":["blue"])", "INVALID_FIELD", "admin"},
           {R"("group":"a","role":"admin","within":"10.0.0.0/8")", "INVALID_FIELD", "admin"},
           {R"("group":"a","role":"editor","site":"")", "INVALID_FIELD", "empty"},
           {R"("group":"a","role":"editor","within":"")", "INVALID_CIDR", ""},
           {R"("group":"a","role":"editor","site":"paris")", "LABEL_NOT_FOUND", "paris"},
           {R"("group":"a","role":"editor","tenant":"Paris")", "LABEL_NOT_FOUND", "tenant"},
           {R"("group":"a","role":"editor","vrfs":["red"])", "VRF_NOT_FOUND", "red"},
           {R"("group":"london","role":"editor","site":"London","vrfs":["default"])",
            "GRANT_EXISTS", "grant-1"},
       }) {
    const http::Response response = perform(post("grants", "{" + row.fields + "}"));
    INFO(row.fields, ": ", response.body);
    CHECK(text_at(response, "reason") == row.reason);
    CHECK(text_at(response, "detail").find(row.text) != std::string::npos);
  }
  CHECK(everything_in(*this) == before);
  grant(std::string(256, 'g'), "editor");
}

TEST_CASE_FIXTURE(GuardedWorld, "there are at most 10,000 grants, and 64 groups per token") {
  for (std::uint64_t number = 2; number <= 10'000; ++number)
    state.load_grant({.id = ipam::GrantId(number + 10), .group = std::to_string(number)});
  grant("last", "viewer");
  const http::Request another = post("grants", R"({"group":"more","role":"viewer"})");
  CHECK(reason(*this, another) == "TOO_MANY_GRANTS");
  succeed(*this, del("grants/grant-1"));
  succeed(*this, another);

  std::string groups = R"("g1")";
  for (int number = 2; number <= 64; ++number) groups += fmt::format(R"(,"g{}")", number);
  token("many", "viewer", R"("groups":[)" + groups + "]");
  for (const std::string& list : {groups + R"(,"g65")", std::string(R"("*")")})
    CHECK(
        perform(post("tokens", R"({"name":"t","role":"viewer","groups":[)" + list + "]}")).status ==
        400);
}

TEST_CASE_FIXTURE(TwoSiteWorld, "whoami shows the common role, the groups and their grants") {
  const http::Response own = as(person_in("servers, sales,london"), get("whoami"));
  CHECK(text_at(own, "user") == "alice");
  CHECK(text_at(own, "role") == "viewer");
  CHECK(text_at(own, "vrfs") == R"(["vrf-1"])");
  CHECK(text_at(own, "groups") == R"(["london","sales","servers"])");
  CHECK(column_of(parsed(own).at("grants"), "id") == "grant-1 grant-2");
  CHECK(!parsed(own).as_object().contains("permission"));

  const auto permission = [this](const Credentials& who, const std::string& network) {
    return text_at(as(who, get("whoami?network=" + network)), "permission");
  };
  CHECK(permission(servers, "10.1.1.0/24") == "allocator");
  CHECK(permission(person_in("servers,london"), "net-2") == "editor");
  CHECK(permission(london, "net-4") == "viewer");
  CHECK(permission(token("plain", "editor"), "net-4") == "editor");
  CHECK(permission(token("ci", "viewer", R"("groups":["servers"])"), "net-3") == "allocator");
  succeed(*this, post("networks", R"({"cidr":"10.9.0.0/24","vrf":"blue"})"));
  CHECK(as(london, get("whoami?network=net-7")).status == 404);

  const Credentials blue = grant("blue", "editor", R"("vrfs":["blue"])");
  CHECK(text_at(as(blue, get("whoami")), "role") == "editor");
  grant("*", "viewer");
  CHECK(text_at(as(blue, get("whoami")), "role") == "viewer");
  CHECK(text_at(as(blue, get("whoami")), "vrfs") == "[]");
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a mapped token and the grants of a person add up") {
  token("blue", "editor", R"("vrfs":["blue"])");
  sign_in.proxy.groups = {{"lab", "blue"}};
  const Credentials both = person_in("lab,servers");
  check_allowed(both, post("networks", R"({"cidr":"10.9.0.0/24","vrf":"blue"})"));
  check_allowed(both, allocation_in("net-2"));
  check_forbidden(both, del("networks/net-3"));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "the group * has every person and no token") {
  grant("*", "allocator");
  check_allowed(person_in(""), allocation_in("net-6"));
  check_forbidden(token("ci", "viewer", R"("groups":["servers"])"), allocation_in("net-6"));
  check_forbidden(person_in("London"), del("networks/net-3"));  // Names are compared exactly.
}

TEST_CASE_FIXTURE(TwoSiteWorld, "a grant follows the rename of its label and of its VRF") {
  const Credentials blue = grant("blue", "editor", R"("vrfs":["blue"])");
  succeed(*this, patch("vrfs/blue", R"({"name":"green"})"));
  check_allowed(blue, post("networks", R"({"cidr":"10.9.0.0/24","vrf":"green"})"));

  const http::Request undo =
      written(patch(label_path(ipam::LabelKind::site, "London"), R"({"name":"Leeds"})"));
  CHECK(text_at(perform(get("grants/grant-1")), "site") == "Leeds");
  check_allowed(london, allocation_in("net-2"));
  SUBCASE("and not its former name") {
    succeed(*this, patch("networks/net-4", R"({"metadata":{"site":"London"}})"));
    check_forbidden(london, allocation_in("net-4"));
  }
  SUBCASE("and the undo of that rename") {
    succeed(*this, undo);
    CHECK(text_at(perform(get("grants/grant-1")), "site") == "London");
    check_allowed(london, allocation_in("net-2"));
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "the label of a grant stays until the grant is deleted") {
  const std::string label = label_path(ipam::LabelKind::site, "London");
  succeed(*this, patch("networks/net-1", R"({"metadata":{"site":null}})"));
  CHECK(text_at(perform(get(label)), "name") == "London");
  const http::Response refused = perform(del(label));
  CHECK(text_at(refused, "reason") == "LABEL_IN_USE");
  CHECK(text_at(refused, "detail").find("grant-1") != std::string::npos);
  const std::string number = label.substr(label.find('-') + 1);
  CHECK(send(*this, del("/api/dcim/sites/" + number + "/")).status == 409);
  succeed(*this, del("grants/grant-1"));
  succeed(*this, del(label));
}

TEST_CASE_FIXTURE(TwoSiteWorld, "an undo never removes the label of a grant") {
  const http::Request network =
      written(post("networks", R"({"cidr":"10.9.0.0/24","metadata":{"site":"Rome"}})"));
  SUBCASE("by undoing its creation") {
    const http::Request creation = written(post("labels", R"({"kind":"site","name":"Oslo"})"));
    grant("oslo", "editor", R"("site":"Oslo")");
    const http::Response refused = perform(creation);
    CHECK(refused.status == 409);
    CHECK(refused.body.find("grant-3") != std::string::npos);
  }
  SUBCASE("by making it implicit again") {
    const http::Request edit =
        written(patch(label_path(ipam::LabelKind::site, "Rome"), R"({"description":"d"})"));
    grant("rome", "editor", R"("site":"Rome")");
    succeed(*this, edit);
    succeed(*this, network);
    CHECK(text_at(perform(get("grants/grant-3")), "site") == "Rome");
  }
}

TEST_CASE_FIXTURE(TwoSiteWorld, "neither the creation nor the deletion of a grant can be undone") {
  // The grant for Paris also makes that site's label permanent. This change is recorded in the
  // history, but the undo must still be refused.
  for (const http::Request& write :
       {post("grants", R"({"group":"a","role":"admin"})"),
        post("grants", R"({"group":"a","role":"editor","site":"Paris"})"), del("grants/grant-1")}) {
    const http::Request undo = written(write);
    const std::string before = everything_in(*this);
    const http::Response response = perform(undo);
    CHECK_MESSAGE(response.status / 100 == 4, write.body, ": ", response.body);
    CHECK((everything_in(*this) == before));
  }
}
