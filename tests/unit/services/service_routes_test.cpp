#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/unit/api/harness.hpp"

using namespace api_test;

namespace {

constexpr const char* ok_report = R"({"kind":"dns","state":"ok"})";

http::Response put_service(World& world, const std::string& name, const std::string& body,
                           const api::Caller& caller = {}) {
  return world.perform(
      api::route(request(http::Method::put, "/api/v1/services/" + name, body), caller));
}

boost::json::array services_seen_by(World& world, const api::Caller& caller = {}) {
  return parsed(world.perform(api::route(get("services"), caller))).as_array();
}

api::Caller service_viewer(std::string name, std::uint64_t token) {
  return {.actor = std::move(name), .role = ipam::Role::viewer, .token = ipam::TokenId(token)};
}

}  // namespace

TEST_CASE("a report is listed with all its fields, and changes no revision") {
  World world;
  const http::Response response = put_service(
      world, "dhcp-a",
      R"({"kind":"dhcp","state":"pending","target":"/etc/kea/ipam.json","interval_seconds":10,)"
      R"("seconds_since_success":90,"counts":{"hosts":0},"messages":["waits\nfor Kea"]})",
      service_viewer("sync", 1));
  REQUIRE(response.status == 200);
  boost::json::object listed = services_seen_by(world).at(0).as_object();
  CHECK(listed == parsed(response).as_object());
  listed.erase("id");
  CHECK(boost::json::value(listed) == boost::json::parse(R"({"name":"dhcp-a","kind":"dhcp",
    "state":"pending","vrf_id":"vrf-1","vrf":"default","target":"/etc/kea/ipam.json",
    "token":"sync","interval_seconds":10,"reported_at":"2024-01-15T10:30:00Z",
    "last_success_at":"2024-01-15T10:28:30Z","counts":{"hosts":0},"messages":["waits for Kea"]})"));
  CHECK(world.revision().value() == 0);
  world.now += 30'000;
  CHECK(services_seen_by(world).at(0).at("state") == "silent");
}

TEST_CASE("a report without a success keeps the stored time") {
  World world;
  const std::string failing = R"({"kind":"dns","state":"failing"})";
  CHECK(parsed(put_service(world, "a", failing)).at("last_success_at").is_null());
  put_service(world, "a", ok_report);
  world.now += 5000;
  CHECK(text_at(put_service(world, "a", failing), "last_success_at") == "2024-01-15T10:30:00Z");
}

TEST_CASE("a token or a person cannot overwrite the entry of another one") {
  World world;
  for (const api::Caller& caller : {service_viewer("one", 1), service_viewer("two", 2),
                                    service_viewer("alice", 2), service_viewer("one", 1)})
    CHECK(put_service(world, "same", ok_report, caller).status == 200);
  CHECK(services_seen_by(world).size() == 3);
}

TEST_CASE("a limited token reports and lists only the services of its VRFs") {
  World world;
  REQUIRE(world.perform(post("vrfs", R"({"name":"blue"})")).status == 201);
  api::Caller blue = service_viewer("blue", 1);
  blue.vrfs = {ipam::VrfId(2)};
  put_service(world, "hidden", ok_report);
  CHECK(text_at(put_service(world, "a", ok_report, blue), "reason") == "VRF_NOT_FOUND");
  CHECK(put_service(world, "a", R"({"kind":"dns","state":"ok","vrf":"blue"})", blue).status == 200);
  REQUIRE(services_seen_by(world, blue).size() == 1);
  CHECK(services_seen_by(world, blue).at(0).at("name") == "a");

  REQUIRE(world.perform(del("vrfs/blue")).status == 204);
  REQUIRE(services_seen_by(world).size() == 2);
  CHECK(services_seen_by(world).at(0).at("vrf").is_null());
}

TEST_CASE("only an admin removes a service") {
  World world;
  const api::Caller viewer = service_viewer("sync", 1);
  const std::string path = "services/" + text_at(put_service(world, "a", ok_report, viewer), "id");
  CHECK(world.perform(api::route(del(path), viewer)).status == 403);
  CHECK(world.perform(del(path)).status == 204);
  CHECK(text_at(world.perform(del(path)), "reason") == "SERVICE_NOT_FOUND");
  CHECK(services_seen_by(world).empty());
}

TEST_CASE("a token that has too many services does not block other tokens") {
  World world;
  const api::Caller busy = service_viewer("busy", 1);
  for (std::size_t i = 0; i < api::services_per_token_max; ++i)
    REQUIRE(put_service(world, fmt::format("s{}", i), ok_report, busy).status == 200);
  CHECK(text_at(put_service(world, "more", ok_report, busy), "reason") == "TOO_MANY_SERVICES");
  CHECK(put_service(world, "more", ok_report, service_viewer("other", 2)).status == 200);
}

TEST_CASE("an invalid report names its field and stores nothing") {
  World world;
  const std::string too_long = '"' + std::string(api::service_text_bytes_max + 1, 'x') + '"';
  boost::json::object many_counts;
  for (std::size_t i = 0; i <= api::service_counts_max; ++i) many_counts[fmt::format("c{}", i)] = 1;
  const std::vector<std::pair<std::string, std::string>> invalid = {
      {"kind", "null"},
      {"kind", R"("DNS")"},
      {"state", R"("silent")"},
      {"target", too_long},
      {"interval_seconds", "0"},
      {"interval_seconds", "31622401"},
      {"seconds_since_success", "-1"},
      {"seconds_since_success", "18446744073709551615"},
      {"counts", R"({"a":1.5})"},
      {"counts", R"({"a\"":1})"},
      {"counts", boost::json::serialize(many_counts)},
      {"messages", "[" + too_long + "]"},
      {"messages", R"(["","","","","","","","","","",""])"}};
  for (const auto& [field, value] : invalid) {
    boost::json::object body = boost::json::parse(ok_report).as_object();
    body[field] = boost::json::parse(value);
    const http::Response response = put_service(world, "a", boost::json::serialize(body));
    REQUIRE_MESSAGE(response.status == 400, value);
    CHECK(text_at(response, "field") == field);
  }
  for (const std::string& name : {std::string("-a"), std::string("a!"), std::string(129, 'a')})
    CHECK(put_service(world, name, ok_report).status == 400);
  CHECK(services_seen_by(world).empty());
}
