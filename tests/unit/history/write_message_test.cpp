// Tests the message that a client can attach to a write, for every route of both APIs.
#include <doctest/doctest.h>

#include "ipam/model/audit_chain.hpp"
#include "ipam/model/records/audit_actions.hpp"
#include "netbox/route.hpp"
#include "tests/unit/api/sample_writes.hpp"
#include "tests/unit/api/sessions.hpp"

using namespace api_test;

namespace {

http::Request with_message(http::Request sent, std::string message) {
  return with_header(std::move(sent), "X-Ipam-Message", std::move(message));
}

// Collects the audit entries that are written during this object's lifetime.
struct NewAuditEntries {
  explicit NewAuditEntries(World& world) {
    world.on_stored = [this](ipam::Revision, const std::vector<ipam::Change>& changes) {
      for (const ipam::Change& change : changes)
        if (const auto* const appended = std::get_if<ipam::AuditAppended>(&change))
          all.push_back(appended->entry);
    };
  }
  std::vector<ipam::AuditEntry> all;
};

http::Response send_to_netbox(World& world, http::Method method, const std::string& path,
                              std::string body) {
  return world.perform(netbox::route(request(method, "/api/" + path, std::move(body)),
                                     api::Caller(), nullptr, false));
}

std::string newest_message(World& world) {
  const boost::json::value items = parsed(world.perform(get("history?limit=1")));
  const boost::json::value* const message = items.at(0).as_object().if_contains("message");
  return message != nullptr ? std::string(message->as_string()) : "(none)";
}

}  // namespace

TEST_CASE("each write gives its message to all of its audit entries, and their hashes cover it") {
  auto samples = sample_writes();
  samples["POST /tokens"] = {"tokens", R"({"name":"second","role":"viewer"})"};
  samples["POST /whoami/tokens"] = {"whoami/tokens", R"({"name":"second"})"};
  for (const api::Route& route : api::route_table()) {
    if (!samples.contains(name_of_write(route))) continue;
    CAPTURE(name_of_write(route));
    CHECK((route.has(api::Trait::keyed) || route.header == "X-Ipam-Message"));
    World world;
    fill_for_sample_writes(world);
    RouteUser user(world, route);
    NewAuditEntries written(world);
    const SampleWrite& sample = samples.at(name_of_write(route));
    const http::Request plain = request(route.method, sample.target, sample.body);
    const ipam::Revision before = world.revision();
    CHECK(text_at(user.perform(with_message(plain, "100%")), "reason") == "INVALID_HEADER");
    CHECK(world.revision() == before);

    REQUIRE(user.perform(with_message(plain, "CHG-1+%C3%A4")).status == route.status);
    REQUIRE(!written.all.empty());
    for (ipam::AuditEntry entry : written.all) {
      CHECK(entry.message == "CHG-1+ä");
      CHECK(ipam::is_audit_action(entry.action));
      CHECK(ipam::chain_hash(entry) == entry.hash);
      entry.message.clear();
      CHECK(ipam::chain_hash(entry) != entry.hash);
    }
  }
}

TEST_CASE("a message is checked after decoding") {
  World world;
  const http::Request write = post("vrfs", R"({"name":"red"})");
  std::string longest;
  for (int i = 0; i < 250; ++i) longest += "%C3%A4";
  for (const std::string& bad : std::vector<std::string>{longest + "x", "%ff", "a%00", "%1b[2J"})
    CHECK(world.perform(with_message(write, bad)).status == 400);
  CHECK(world.perform(with_message(get("vrfs"), "%")).status == 200);
  CHECK(world.perform(with_message(del("cluster/nodes/2"), "a")).status == 400);
  CHECK(world.member_changes.empty());
  REQUIRE(world.perform(with_message(write, longest)).status == 201);
  CHECK(newest_message(world).size() == 500);
  REQUIRE(world.perform(with_message(del("vrfs/red"), "")).status == 204);
  CHECK(newest_message(world) == "(none)");
}

TEST_CASE("a retry keeps the first message, and an undo has its own") {
  World world;
  const http::Request write = with_key(post("vrfs", R"({"name":"red"})"), "k");
  REQUIRE(world.perform(with_message(write, "first")).status == 201);
  CHECK(header_of(world.perform(with_message(write, "second")), "Idempotent-Replayed") == "true");
  CHECK(newest_message(world) == "first");
  REQUIRE(world.perform(post("revisions/1/undo")).status == 200);
  CHECK(newest_message(world) == "(none)");
}

TEST_CASE("changelog_message is the message of a write to the NetBox API") {
  using http::Method;
  World world;
  const auto message_of = [&](http::Method method, const char* path, const char* body) {
    const http::Response response = send_to_netbox(world, method, path, body);
    REQUIRE_MESSAGE(response.status < 300, response.body);
    return newest_message(world);
  };
  CHECK(message_of(Method::post, "ipam/prefixes/",
                   R"({"prefix":"10.0.0.0/16","changelog_message":"a"})") == "a");
  CHECK(message_of(Method::patch, "ipam/prefixes/1/",
                   R"({"description":"d","changelog_message":"b"})") == "b");
  CHECK(message_of(Method::post, "ipam/prefixes/1/available-ips/",
                   R"([{"changelog_message":"c"},{},{"changelog_message":"d"},
                       {"changelog_message":"c"}])") == "c; d");
  CHECK(message_of(Method::post, "ipam/prefixes/1/available-prefixes/",
                   R"({"prefix_length":24,"changelog_message":"e"})") == "e");
  CHECK(message_of(Method::post, "dcim/sites/",
                   R"({"name":"s","slug":"s","changelog_message":"f"})") == "f");
  CHECK(message_of(Method::delete_, "ipam/ip-addresses/1/", R"({"changelog_message":"g"})") == "g");
  CHECK(message_of(Method::delete_, "ipam/ip-addresses/",
                   R"([{"id":2,"changelog_message":"h"}])") == "h");
  CHECK(message_of(Method::post, "ipam/vrfs/", R"({"name":"v","changelog_message":null})") ==
        "(none)");

  const ipam::Revision before = world.revision();
  const std::string half(250, 'x');
  for (const std::string& body :
       {fmt::format(R"({{"name":"w","changelog_message":"{0}{0}x"}})", half),
        fmt::format(R"([{{"name":"w","changelog_message":"{0}"}},
                        {{"name":"x","changelog_message":"{0}y"}}])",
                    half),
        std::string(R"({"name":"w","changelog_message":["a"]})")}) {
    const http::Response refused = send_to_netbox(world, Method::post, "ipam/vrfs/", body);
    CHECK(refused.status == 400);
    CHECK(refused.body.find("changelog_message") != std::string::npos);
  }
  CHECK(world.revision() == before);
}
