// Tests that a confirmed bulk change or transaction affects only what its preview has shown.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "harness.hpp"

using namespace api_test;

namespace {

http::Response change_confirmed_plan(World& world, http::Method method, const std::string& target,
                                     const std::string& body = {}) {
  world.now += 1000;
  http::Response response = world.perform(request(method, target, body));
  REQUIRE_MESSAGE(response.status < 300, target, " ", body, ": ", response.body);
  return response;
}

// net-1 has the leases alloc-1 (job-1) and alloc-2 (job-2), and the reservation res-1.
World plan_to_confirm() {
  World world;
  const std::pair<const char*, const char*> writes[] = {
      {"networks", R"({"cidr":"10.0.1.0/24","metadata":{"site":"London"}})"},
      {"networks", R"({"cidr":"10.0.2.0/24","description":"Spare"})"},
      {"allocations", R"({"network_id":"net-1","hostname":"job-1","tags":["ci"],"ttl":3600})"},
      {"allocations", R"({"network_id":"net-1","hostname":"job-2","tags":["ci"],"ttl":3600})"},
      {"networks/net-1/reservations", R"({"start":"10.0.1.200","reason":"Printer"})"},
      {"vlans", R"({"vid":7,"name":"web"})"}};
  for (const auto& [target, body] : writes)
    change_confirmed_plan(world, http::Method::post, target, body);
  return world;
}

// Performs the dry run of a bulk change, and returns the request that confirms it.
http::Request confirmation_of(World& world, const std::string& change) {
  boost::json::object body = boost::json::parse(change).as_object();
  body["dry_run"] = true;
  const http::Response response = world.perform(post("bulk", boost::json::serialize(body)));
  REQUIRE_MESSAGE(response.status == 200, response.body);
  const auto preview = parsed(response);
  body.erase("dry_run");
  boost::json::object& previewed = body["previewed"].emplace_object();
  for (const auto& object : preview.at("objects").as_array())
    previewed[object.at("id").as_string()] = object.at("updated_at");
  body.erase("ids");
  return post("bulk", boost::json::serialize(body));
}

void check_outdated(World& world, const http::Request& confirmation, const std::string& named) {
  const std::string before = world.perform(get("search?vrf=default")).body;
  const http::Response response = world.perform(confirmation);
  REQUIRE_MESSAGE(response.status == 412, response.body);
  CHECK(text_at(response, "detail") == "nothing was changed, because the preview is out of date: " +
                                           named + ". Check a new preview and confirm again");
  CHECK(world.perform(get("search?vrf=default")).body == before);
}

constexpr const char* release_of_jobs = R"({"op":"allocation.release","where":{"tag":"ci"}})";

}  // namespace

TEST_CASE("a confirmation fails if a previewed object was edited or has ended") {
  struct Case {
    const char* change;
    const char* path;
    const char* edit;
    const char* name;
  };
  const char* const host = "allocations/alloc-1";
  const char* const edit = R"({"tags":["ci","kept"]})";
  const Case cases[] = {
      {release_of_jobs, host, edit, "10.0.1.1 (job-1)"},
      {R"({"op":"allocation.update","ids":["alloc-1","alloc-2"],"set":{"owner":"a"}})", host, edit,
       "10.0.1.1 (job-1)"},
      {R"({"op":"allocation.move","where":{"tag":"ci"},"network_id":"10.0.2.0/24"})", host, edit,
       "10.0.1.1 (job-1)"},
      {R"({"op":"network.delete","ids":["net-2"]})", "networks/net-2", edit, "10.0.2.0/24 (Spare)"},
      {R"({"op":"reservation.delete","where":{"network_id":"net-1"}})",
       "networks/net-1/reservations/res-1", edit, "10.0.1.200 (Printer)"},
      {R"({"op":"vlan.delete","ids":["vlan-1"]})", "vlans/vlan-1", edit, "VLAN 7 (web)"}};
  for (const Case& one : cases) {
    CAPTURE(std::string(one.change));
    World world = plan_to_confirm();
    const http::Request confirmation = confirmation_of(world, one.change);
    change_confirmed_plan(world, http::Method::patch, one.path, one.edit);
    check_outdated(world, confirmation, std::string(one.name) + " was edited");

    // The error advises a new preview.
    CHECK(world.perform(confirmation_of(world, one.change)).status == 200);

    World other = plan_to_confirm();
    if (one.path == host)
      change_confirmed_plan(other, http::Method::post, std::string(host) + "/release");
    else
      change_confirmed_plan(other, http::Method::delete_, one.path);
    check_outdated(other, confirmation,
                   fmt::format("{} {}", one.name,
                               one.path == host ? "is no longer allocated" : "was deleted"));
  }
}

TEST_CASE("a confirmation notices an edit in the millisecond of its preview") {
  World world = plan_to_confirm();
  const auto rename = [&world](const char* body) {
    REQUIRE(world.perform(request(http::Method::patch, "allocations/alloc-2", body)).status == 200);
  };
  rename(R"({"hostname":"a"})");
  const http::Request confirmation = confirmation_of(world, release_of_jobs);
  rename(R"({"hostname":"b"})");
  check_outdated(world, confirmation, "10.0.1.2 (b) was edited");
}

TEST_CASE("a confirmation fails if an unedited host no longer matches") {
  World world = plan_to_confirm();
  const http::Request confirmation =
      confirmation_of(world, R"({"op":"allocation.release","where":{"site":"London"}})");
  change_confirmed_plan(world, http::Method::patch, "networks/net-1",
                        R"({"metadata":{"site":"Paris"}})");
  check_outdated(world, confirmation,
                 "10.0.1.1 (job-1) no longer matches the filter, "
                 "10.0.1.2 (job-2) no longer matches the filter");
}

TEST_CASE("a confirmation ignores renewals and new matches, and its retry gets the same outcome") {
  World world = plan_to_confirm();
  const http::Request confirmation = with_key(confirmation_of(world, release_of_jobs), "k");
  change_confirmed_plan(world, http::Method::post, "allocations/alloc-1/renew", R"({"ttl":7200})");
  change_confirmed_plan(world, http::Method::post, "allocations",
                        R"({"network_id":"net-1","tags":["ci"]})");
  const http::Response first = world.perform(confirmation);
  CHECK(text_at(first, "count") == "2");
  CHECK(world.perform(confirmation).body == first.body);
  CHECK(text_at(world.perform(get("allocations/alloc-3")), "status") == "allocated");
}

TEST_CASE("a refused confirmation names five objects, and none of another VRF") {
  World world = plan_to_confirm();
  change_confirmed_plan(world, http::Method::post, "allocations",
                        R"({"network_id":"net-1","tags":["ci"],"count":5,"contiguous":false})");
  const http::Request confirmation = confirmation_of(world, release_of_jobs);
  change_confirmed_plan(world, http::Method::post, "allocations/alloc-1/release");
  change_confirmed_plan(world, http::Method::post, "vrfs", R"({"name":"blue"})");
  api::Caller limited;
  limited.vrfs = {ipam::VrfId(2)};
  const std::string detail = text_at(world.perform(api::route(confirmation, limited)), "detail");
  CHECK(detail.find("alloc-1 is no longer allocated, alloc-2 is no") != std::string::npos);
  CHECK(detail.find("alloc-5 is no longer allocated, and 2 more changed.") != std::string::npos);
}

TEST_CASE("a dry run of an empty update lists the objects that remain and match") {
  World world = plan_to_confirm();
  change_confirmed_plan(world, http::Method::patch, "allocations/alloc-2", R"({"tags":[]})");
  const std::string list = R"({"op":"allocation.update","ids":["alloc-1","alloc-2","alloc-9"])";
  CHECK(text_at(world.perform(post("bulk", list + R"(,"dry_run":true})")), "ids") ==
        R"(["alloc-1","alloc-2"])");
  CHECK(text_at(world.perform(post("bulk", list + R"(,"where":{"tag":"ci"},"dry_run":true})")),
                "objects") == R"([{"id":"alloc-1","title":"10.0.1.1","name":"job-1",)"
                              R"("updated_at":"2024-01-15T10:30:03Z","revision":3}])");
  CHECK(world.perform(post("bulk", list + "}")).status == 400);
}

TEST_CASE("an invalid list of previewed objects is refused") {
  World world = plan_to_confirm();
  for (const std::string fields :
       {R"("previewed":{})", R"("previewed":[])", R"("previewed":{"alloc-1":3})",
        R"("previewed":{"alloc-1":"today"})", R"("previewed":{"net-1":"2024-01-15T10:30:03Z"})",
        R"("previewed":{"alloc-1":"2024-01-15T10:30:03Z"},"ids":["alloc-2"])",
        R"("previewed":{},"where":{"tag":"ci"})", R"("ids":["alloc-2"],"where":{"tag":"ci"})"}) {
    const auto response =
        world.perform(post("bulk", R"({"op":"allocation.release",)" + fields + "}"));
    CHECK_MESSAGE(text_at(response, "reason") == "INVALID_FIELD", fields);
  }
}

TEST_CASE("an operation of a transaction takes the revision of its object") {
  World world = plan_to_confirm();
  const auto remove = [&world](const std::string& revision) {
    return world.perform(
        post("transactions", R"({"operations":[{"op":"allocation.release","id":"alloc-1"},)"
                             R"({"op":"network.delete","id":"net-2","if_revision":)" +
                                 revision + "}]}"));
  };
  const http::Response refused = remove("1");
  CHECK(refused.status == 412);
  CHECK(text_at(refused, "operation") == "1");
  CHECK(text_at(refused, "detail").find("if_revision") != std::string::npos);
  CHECK(remove("-1").status == 400);
  CHECK(remove(R"("2")").status == 400);
  CHECK(remove("2").status == 200);
  CHECK(world
            .perform(post("transactions", R"({"operations":[{"op":"network.create",
    "cidr":"10.0.3.0/24","if_revision":1}]})"))
            .status == 400);
}
