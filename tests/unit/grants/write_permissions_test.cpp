// Sends every write of both APIs with each role, both inside and outside the scope of the grant.
#include <map>
#include <memory>
#include <set>

#include "guarded_world.hpp"
#include "guarded_writes.hpp"

using namespace api_test;

namespace {

bool reaches(Level held, Level needed) {
  if (needed == Level::backup) return held >= Level::backup;
  return needed <= (held == Level::backup ? Level::viewer : held);
}

struct GuardedCaller {
  std::string name;
  Level level;
  Credentials credentials;
};

// All samples lie in 10.0.0.0/16, and inherit the site Berlin and the tenant Acme.
struct DelegatedWorld : GuardedWorld {
  std::vector<GuardedCaller> callers;
  std::string service;

  DelegatedWorld() {
    fill_for_sample_writes(*this);
    for (const char* kind : {"tenant", "role", "vlan_group", "tag"})
      succeed(*this, post("labels", fmt::format(R"({{"kind":"{}","name":"unused"}})", kind)));
    for (const char* network :
         {R"({"cidr":"10.0.0.0/8","metadata":{"site":"Berlin","tenant":"Acme"}})",
          R"({"cidr":"11.0.0.0/8","metadata":{"site":"Madrid","tenant":"Other"}})"})
      succeed(*this, post("networks", network));
    const char* const report = R"({"kind":"dhcp","state":"pending","interval_seconds":10})";
    service = text_at(perform(request(http::Method::put, "services/dhcp", report)), "id");

    using enum Level;
    for (const auto& [role, level] :
         {std::pair("viewer", viewer), std::pair("allocator", allocator),
          std::pair("editor", whole_editor), std::pair("admin", admin)}) {
      callers.push_back({fmt::format("{} token", role), level, token(role, role)});
      add_group(role, "", level);
    }
    callers.push_back({"backup token", backup, token("backup", "backup")});
    for (const auto& [role, level] :
         {std::pair("allocator", allocator), std::pair("editor", editor)}) {
      for (const char* inside : {R"("within":"10.0.0.0/16")", R"("site":"Berlin")",
                                 R"("tenant":"Acme")", R"("vrfs":["default"])"})
        add_group(role, inside, level);
      for (const char* outside : {R"("within":"10.9.0.0/16")", R"("site":"Madrid")",
                                  R"("site":"Berlin","tenant":"Other")", R"("vrfs":["blue"])"})
        add_group(role, outside, viewer);
    }
    add_person("alice", "admin", "", admin);
    add_person("bob", "editor", R"("site":"Berlin")", editor);
  }

  // Gives a person one grant, and adds three callers for that person: a session, a personal token
  // and a read-only personal token.
  void add_person(const std::string& name, const std::string& role, const std::string& scope,
                  Level level) {
    grant("team of " + name, role, scope);
    const Credentials cookie = session(verified_person(name, {"team of " + name}));
    callers.push_back({"session of " + name, level, cookie});
    callers.push_back({"personal token of " + name, level, personal_token(cookie, "desk")});
    callers.push_back({"read-only token of " + name, Level::viewer,
                       personal_token(cookie, "reports", R"("read_only":true)")});
  }

  // Gives a new group one grant, and adds two callers in that group: a person and a token.
  void add_group(const std::string& role, const std::string& scope, Level level) {
    const std::string group = fmt::format("group{}", callers.size());
    callers.push_back({"person: " + role + " " + scope, level, grant(group, role, scope)});
    callers.push_back({"token: " + role + " " + scope, level,
                       token(group, "viewer", fmt::format(R"("groups":["{}"])", group))});
  }
};

http::Request guarded_request(const api::Route& route, const GuardedWrite& write,
                              const DelegatedWorld& world) {
  SampleWrite sample{write.target, write.body};
  if (sample.target.empty()) sample = sample_writes().at(name_of_write(route));
  if (sample.target.ends_with("SERVICE")) sample.target = "services/" + world.service;
  return request(route.method, sample.target, sample.body);
}

void check_guarded_write(const api::Route& route, const GuardedWrite& write) {
  auto world = std::make_unique<DelegatedWorld>();
  const std::vector<GuardedCaller> callers = world->callers;
  const http::Request plain = guarded_request(route, write, *world);
  INFO(name_of_write(route), " ", plain.path, " ", plain.body);
  const api::Action routed =
      netbox::has_path(plain.path) ? netbox::route(plain, api::Caller()) : api::route(plain);
  REQUIRE(routed.route == &route);

  const std::string before = everything_in(*world);
  for (const GuardedCaller& caller : callers) {
    if (reaches(caller.level, write.needed)) continue;
    // Also send the request with an idempotency key. In that case, the state machine checks the
    // role instead of the router.
    for (const http::Request& sent : {plain, with_key(plain, "k" + std::to_string(++world->now))}) {
      const http::Response response = world->as(caller.credentials, sent);
      CHECK_MESSAGE(response.status == 403, caller.name, ": ", response.body);
    }
  }
  CHECK((everything_in(*world) == before));

  for (const GuardedCaller& caller : callers) {
    if (!reaches(caller.level, write.needed)) continue;
    const http::Response response = world->as(caller.credentials, plain);
    CHECK_MESSAGE(response.status < 300, caller.name, ": ", response.body);
    world = std::make_unique<DelegatedWorld>();
  }
}

void check_guarded_writes(std::span<const api::Route> routes, GuardedWrites writes) {
  for (const api::Route& route : routes) {
    if (route.method == http::Method::get || route.method == http::Method::options) continue;
    // Skip the routes whose access does not depend on a role. session_test.cpp and
    // personal_token_test.cpp cover them.
    if (!route.access.role || is_only_for_people(route)) continue;
    const auto [first, last] = writes.equal_range(name_of_write(route));
    CHECK_MESSAGE((first != last), "add a row for ", name_of_write(route));
    for (auto row = first; row != last; ++row) check_guarded_write(route, row->second);
    writes.erase(first, last);
  }
  for (const auto& row : writes) FAIL_CHECK("there is no route ", row.first);
}

}  // namespace

TEST_CASE("each native write requires its role within the scope") {
  check_guarded_writes(api::route_table(), guarded_native_writes());
}

TEST_CASE("each NetBox write requires its role within the scope") {
  check_guarded_writes(netbox::route_table(), guarded_netbox_writes());
}

TEST_CASE("moving a range to another VRF, and undoing that, requires an editor of both") {
  GuardedWorld world;
  succeed(world, post("vrfs", R"({"name":"blue"})"));
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24"})"));
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24","vrf":"blue"})"));
  succeed(world, post("networks/net-1/reservations", R"({"start":"10.0.0.1"})"));
  const Credentials source = world.grant("source", "editor", R"("vrfs":["default"])");
  const Credentials destination = world.grant("destination", "editor", R"("vrfs":["blue"])");
  const Credentials both = world.grant("both", "editor", R"("vrfs":["default","blue"])");
  // A hidden VRF would be reported as missing before the role is checked.
  for (const char* group : {"source", "destination"}) world.grant(group, "viewer");
  const auto check = [&](const http::Request& write) {
    world.check_forbidden(source, write);
    world.check_forbidden(destination, write);
    CHECK(world.as(both, write).status == 200);
  };
  check(patch("/api/ipam/ip-ranges/1/", R"({"vrf":2})"));
  check(post(fmt::format("revisions/{}/undo", world.revision().value())));
}
