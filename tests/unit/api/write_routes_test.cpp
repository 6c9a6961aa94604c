// Sends a dry run and a repeated idempotency key to every write of the route table.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <map>
#include <set>
#include <string>

#include "api/core/route_table.hpp"
#include "harness.hpp"

using namespace api_test;

namespace {

struct SampleWrite {
  std::string target;
  std::string body = {};
  bool has_same_preview = true;  // The dry run returns exactly the body of the real write.
};

// Each of these requests succeeds after fill_for_sample_writes(). Its tag is label-1.
const std::map<std::string, SampleWrite>& sample_writes() {
  static const std::map<std::string, SampleWrite> samples = {
      {"POST /vrfs", {"vrfs", R"({"name":"red"})"}},
      {"PATCH /vrfs/{id}", {"vrfs/blue", R"({"name":"green"})"}},
      {"DELETE /vrfs/{id}", {"vrfs/blue"}},
      {"POST /networks", {"networks", R"({"cidr":"10.0.0.0/16","vlan":7})"}},
      {"PATCH /networks/{id}", {"networks/10.0.1.0/24", R"({"vrf":"blue","vlan":8})"}},
      {"DELETE /networks/{id}", {"networks/10.0.2.0/24"}},
      {"POST /networks/{id}/subnets", {"networks/net-2/subnets", R"({"prefix_length":26})"}},
      {"POST /networks/subnets",
       {"networks/subnets", R"({"prefix_length":26,"where":{"tag":"spare"}})"}},
      {"POST /networks/{id}/reservations",
       {"networks/net-1/reservations", R"({"start":"10.0.1.50"})"}},
      {"PATCH /networks/{id}/reservations/{reservation_id}",
       {"networks/net-1/reservations/res-1", R"({"end":"10.0.1.99"})"}},
      {"DELETE /networks/{id}/reservations/{reservation_id}",
       {"networks/net-1/reservations/res-1"}},
      {"POST /networks/{id}/split", {"networks/net-2/split", R"({"prefix_length":25})"}},
      {"POST /networks/{id}/release", {"networks/net-1/release"}},
      {"POST /networks/merge", {"networks/merge", R"({"ids":["net-2","net-3"]})"}},
      {"POST /vlans", {"vlans", R"({"vid":30})"}},
      {"PATCH /vlans/{id}", {"vlans/vlan-1", R"({"vid":31})"}},
      {"DELETE /vlans/{id}", {"vlans/vlan-1"}},
      {"POST /labels", {"labels", R"({"kind":"site","name":"Paris"})"}},
      {"PATCH /labels/{id}", {"labels/label-2", R"({"name":"Leeds"})"}},
      {"DELETE /labels/{id}", {"labels/label-2"}},
      {"POST /allocations", {"allocations", R"({"network_id":"10.0.1.0/24"})"}},
      {"PATCH /allocations/{id}", {"allocations/alloc-1", R"({"mac":"00:1c:c4:78:ec:46"})"}},
      {"POST /allocations/{id}/renew", {"allocations/alloc-1/renew", R"({"ttl":900})"}},
      {"POST /allocations/{id}/release", {"allocations/alloc-1/release"}},
      {"POST /transactions",
       {"transactions", R"({"operations":[{"op":"network.delete","id":"net-2"}]})"}},
      {"POST /bulk", {"bulk", R"({"op":"network.delete","where":{"tag":"spare"}})", false}},
      {"POST /observations", {"observations", R"({"hosts":[{"ip":"10.0.1.7"}]})"}},
      {"DELETE /observations", {"observations?within=10.0.1.0/24"}},
      {"POST /import", {"import?format=csv", "cidr\n10.0.9.0/24\n", false}},
      {"POST /revisions/{id}/undo", {"revisions/4/undo", "", false}},
      {"DELETE /tokens/{id}", {"tokens/ci"}},
  };
  return samples;
}

void fill_for_sample_writes(World& world) {
  for (const http::Request& creation : {
           post("networks", R"({"cidr":"10.0.1.0/24"})"),
           post("networks", R"({"cidr":"10.0.2.0/24","tags":["spare"]})"),
           post("networks", R"({"cidr":"10.0.3.0/24"})"),
           post("vrfs", R"({"name":"blue"})"),
           post("allocations", R"({"network_id":"net-1","ttl":60})"),
           post("networks/net-1/reservations", R"({"start":"10.0.1.90"})"),
           post("labels", R"({"kind":"site","name":"London"})"),
           post("vlans", R"({"vid":120})"),
           post("tokens", R"({"name":"ci","role":"viewer"})"),
           post("observations", R"({"hosts":[{"ip":"10.0.1.5"}]})"),
       })
    REQUIRE(world.perform(creation).status < 300);
}

std::string name_of_write(const api::Route& route) {
  return fmt::format("{} {}", http::to_string(route.method), route.pattern);
}

const SampleWrite& sample_of(const api::Route& route) {
  const auto found = sample_writes().find(name_of_write(route));
  REQUIRE_MESSAGE(found != sample_writes().end(), "add a sample for ", name_of_write(route));
  return found->second;
}

http::Request sample_request(const api::Route& route) {
  const SampleWrite& sample = sample_of(route);
  http::Request made = request(route.method, sample.target, sample.body);
  REQUIRE(api::find_route(made) == &route);
  return made;
}

// Adds dry_run in the place that the reference describes.
http::Request sample_dry_run(const api::Route& route, bool value = true) {
  const http::Request plain = sample_request(route);
  std::string target = plain.path + "?" + plain.query;
  if (!route.has_json_body())
    return request(route.method,
                   fmt::format("{}{}dry_run={}", target, plain.query.empty() ? "" : "&", value),
                   plain.body);
  boost::json::value body = boost::json::parse(plain.body.empty() ? "{}" : plain.body);
  body.as_object()["dry_run"] = value;
  return request(route.method, target, boost::json::serialize(body));
}

// The digest covers only committed changes, so these reads show what is really in memory.
std::string everything_in(World& world) {
  std::string text;
  for (const char* list : {"vrfs", "networks", "stats", "allocations", "vlans", "labels", "tokens",
                           "networks/net-1/reservations", "networks/net-1/observations"})
    text += world.perform(get(list)).body;
  return text;
}

}  // namespace

TEST_CASE("only the listed writes lack dry runs or idempotency keys") {
  std::set<std::string> without_key;
  std::set<std::string> without_dry_run;
  for (const api::Route& route : api::route_table()) {
    if (route.method == http::Method::get || route.pattern.starts_with("/cluster/")) continue;
    if (route.pattern.starts_with("/services/")) continue;  // These do not use the log.
    if (!route.has(api::Trait::keyed)) without_key.insert(name_of_write(route));
    if (!route.has(api::Trait::dry_run)) without_dry_run.insert(name_of_write(route));
  }
  CHECK(without_key == std::set<std::string>{"POST /observations", "POST /tokens"});
  CHECK(without_dry_run ==
        std::set<std::string>{"DELETE /observations", "DELETE /tokens/{id}", "POST /tokens"});
}

TEST_CASE("a dry run of each write changes nothing and predicts the result") {
  for (const api::Route& route : api::route_table()) {
    if (!route.has(api::Trait::dry_run)) continue;
    CAPTURE(name_of_write(route));
    World world;
    fill_for_sample_writes(world);
    const std::string before = everything_in(world);
    const ipam::Revision revision = world.revision();
    const ipam::Counters counters = world.state.counters();
    // The real write below uses the same key, so a dry run must not use it up.
    const http::Response preview = world.perform(with_key(sample_dry_run(route), "k"));
    REQUIRE_MESSAGE(preview.status == 200, preview.body);
    CHECK(header_of(preview, "Location").empty());
    CHECK(header_of(preview, "ETag").empty());
    CHECK(world.revision() == revision);
    CHECK(world.state.counters() == counters);
    CHECK(everything_in(world) == before);

    const http::Response real = world.perform(with_key(sample_dry_run(route, false), "k"));
    CHECK_MESSAGE(real.status == route.status, real.body);
    CHECK(everything_in(world) != before);
    if (real.status == 204)
      CHECK(preview.body == R"({"dry_run":true})");
    else if (sample_of(route).has_same_preview)
      CHECK(preview.body == real.body);
  }
}

TEST_CASE("each keyed write is applied once and repeats its first response") {
  for (const api::Route& route : api::route_table()) {
    if (!route.has(api::Trait::keyed)) continue;
    CAPTURE(name_of_write(route));
    World world;
    fill_for_sample_writes(world);
    const http::Request keyed = with_key(sample_request(route), "k");
    const http::Response first = world.perform(keyed);
    REQUIRE_MESSAGE(first.status == route.status, first.body);
    CHECK(header_of(first, "Idempotent-Replayed").empty());
    const std::string after = everything_in(world);
    const http::Response second = world.perform(keyed);
    CHECK(second.status == first.status);
    CHECK(second.body == first.body);
    CHECK(header_of(second, "Idempotent-Replayed") == "true");
    CHECK(everything_in(world) == after);
    CHECK(world.perform(with_key(post("vrfs", R"({"name":"other"})"), "k")).status == 422);
  }
}

TEST_CASE("a deletion with dry_run in its body never deletes") {
  for (const api::Route& route : api::route_table()) {
    if (route.method != http::Method::delete_ || !route.has(api::Trait::keyed)) continue;
    CAPTURE(name_of_write(route));
    World world;
    fill_for_sample_writes(world);
    const ipam::Revision revision = world.revision();
    const auto status_with = [&](const char* body) {
      return world.perform(request(route.method, sample_of(route).target, body)).status;
    };
    CHECK(status_with(R"({"dry_run":true})") == (route.has(api::Trait::dry_run) ? 200 : 400));
    CHECK(status_with(R"({"dry_run":"yes"})") == 400);
    CHECK(status_with("{dry_run:true}") == 400);
    CHECK(world.revision() == revision);
    CHECK(status_with("any other body is ignored") == route.status);
  }
}

TEST_CASE("a dry run returns the error of the write, and checks If-Match") {
  World world;
  fill_for_sample_writes(world);
  const auto reason_of = [&world](const http::Request& sent) {
    return text_at(world.perform(sent), "reason");
  };
  CHECK(reason_of(del("networks/net-1?dry_run=true")) == "NETWORK_HAS_ALLOCATIONS");
  CHECK(reason_of(del("networks/net-2?dry_run=perhaps")) == "INVALID_PARAMETER");
  CHECK(reason_of(post("vrfs", R"({"name":"blue","dry_run":true})")) == "VRF_EXISTS");
  CHECK(reason_of(post("networks/net-1/release", R"({"dry_run":1})")) == "INVALID_FIELD");
  const http::Request deletion = del("networks/net-2?dry_run=true");
  CHECK(reason_of(with_header(deletion, "If-Match", R"("1")")) == "PRECONDITION_FAILED");
  CHECK(world.perform(with_header(deletion, "If-Match", R"("2")")).status == 200);
}

TEST_CASE("a part of a transaction or a bulk change cannot be a dry run") {
  World world;
  fill_for_sample_writes(world);
  const ipam::Revision revision = world.revision();
  for (const char* operation : {R"({"op":"network.delete","id":"net-2","dry_run":true})",
                                R"({"op":"network.update","id":"net-2","dry_run":true})",
                                R"({"op":"vrf.delete","id":"blue","dry_run":true})"}) {
    const std::string body = fmt::format(R"({{"operations":[{}]}})", operation);
    CHECK_MESSAGE(world.perform(post("transactions", body)).status == 400, body);
  }
  const char* const bulk = R"({"op":"network.update","ids":["net-2"],"set":{"dry_run":false}})";
  CHECK(world.perform(post("bulk", bulk)).status == 400);
  CHECK(world.revision() == revision);
}
