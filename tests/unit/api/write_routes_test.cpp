// Tests every write route with a dry run and with a repeated idempotency key.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <set>
#include <string>

#include "api/core/route_table.hpp"
#include "sample_writes.hpp"
#include "sessions.hpp"

using namespace api_test;

namespace {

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

// Returns the route's sample request with dry_run set to `value`. dry_run goes into the JSON body
// if the route has one, and otherwise into the query string.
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

}  // namespace

TEST_CASE("only the listed writes lack dry runs or idempotency keys") {
  std::set<std::string> without_key;
  std::set<std::string> without_dry_run;
  for (const api::Route& route : api::route_table()) {
    if (route.method == http::Method::get || route.pattern.starts_with("/cluster/")) continue;
    if (route.has(api::Trait::reads_data)) continue;
    // The routes for services do not write to the Raft log.
    if (route.pattern.starts_with("/services/")) continue;
    if (!route.has(api::Trait::keyed)) without_key.insert(name_of_write(route));
    if (!route.has(api::Trait::dry_run)) without_dry_run.insert(name_of_write(route));
  }
  CHECK(without_key == std::set<std::string>{"POST /observations", "POST /sign-in",
                                             "POST /sign-in/password", "POST /sign-in/start",
                                             "POST /sign-out", "POST /tokens",
                                             "POST /whoami/tokens"});
  CHECK(without_dry_run == std::set<std::string>{
                               "DELETE /grants/{id}", "DELETE /observations",
                               "DELETE /people/tokens", "DELETE /tokens/{id}",
                               "DELETE /whoami/tokens/{id}", "POST /sign-in",
                               "POST /sign-in/password", "POST /sign-in/start", "POST /sign-out",
                               "POST /tokens", "POST /whoami/tokens"});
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
    // A dry run must not store its idempotency key. The real write below reuses the key to check
    // that.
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
    RouteUser user(world, route);
    const http::Request keyed = with_key(sample_request(route), "k");
    const http::Response first = user.perform(keyed);
    REQUIRE_MESSAGE(first.status == route.status, first.body);
    CHECK(header_of(first, "Idempotent-Replayed").empty());
    const std::string after = everything_in(world);
    const http::Response second = user.perform(keyed);
    CHECK(second.status == first.status);
    CHECK(second.body == first.body);
    CHECK(header_of(second, "Idempotent-Replayed") == "true");
    CHECK(everything_in(world) == after);
    CHECK(user.perform(with_key(post("vrfs", R"({"name":"other"})"), "k")).status == 422);
  }
}

TEST_CASE("a deletion with dry_run in its body never deletes") {
  for (const api::Route& route : api::route_table()) {
    if (route.method != http::Method::delete_ || !route.has(api::Trait::keyed)) continue;
    CAPTURE(name_of_write(route));
    World world;
    fill_for_sample_writes(world);
    RouteUser user(world, route);
    const ipam::Revision revision = world.revision();
    const auto status_with = [&](const char* body) {
      return user.perform(request(route.method, sample_of(route).target, body)).status;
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
