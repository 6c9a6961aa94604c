// Sends every write of both APIs with each role, both inside and outside the scope of the grant.
#include <map>
#include <memory>
#include <set>

#include "guarded_world.hpp"

using namespace api_test;

namespace {

// The access that a caller has or that a write needs. Each level up to whole_editor includes the
// levels before it. The level backup includes only viewer, and admin includes all levels.
enum class Level : std::uint8_t { viewer, allocator, editor, whole_editor, backup, admin };

bool reaches(Level held, Level needed) {
  if (needed == Level::backup) return held >= Level::backup;
  return needed <= (held == Level::backup ? Level::viewer : held);
}

struct GuardedWrite {
  Level needed;
  std::string target = {};  // If this is empty, the request comes from sample_writes().
  std::string body = {};
};
using GuardedWrites = std::multimap<std::string, GuardedWrite>;

GuardedWrites guarded_native_writes() {
  using enum Level;
  return {
      {"POST /vrfs", {whole_editor}},
      {"PATCH /vrfs/{id}", {whole_editor}},
      {"DELETE /vrfs/{id}", {whole_editor}},
      {"POST /networks", {editor}},
      {"PATCH /networks/{id}", {whole_editor}},  // The sample moves it to another VRF.
      {"PATCH /networks/{id}", {editor, "networks/net-1", R"({"description":"new"})"}},
      {"DELETE /networks/{id}", {editor}},
      {"POST /networks/{id}/subnets", {editor}},
      {"POST /networks/subnets", {editor}},
      {"POST /networks/{id}/reservations", {editor}},
      {"PATCH /networks/{id}/reservations/{reservation_id}", {editor}},
      {"DELETE /networks/{id}/reservations/{reservation_id}", {editor}},
      {"POST /networks/{id}/split", {editor}},
      {"POST /networks/{id}/release", {allocator}},
      {"POST /networks/merge", {editor}},
      {"POST /vlans", {whole_editor}},
      {"PATCH /vlans/{id}", {whole_editor}},
      {"DELETE /vlans/{id}", {whole_editor}},
      {"POST /labels", {whole_editor}},
      {"PATCH /labels/{id}", {whole_editor}},
      {"DELETE /labels/{id}", {whole_editor}},
      {"POST /labels/{id}/merge", {whole_editor}},
      {"POST /custom-fields", {whole_editor}},
      {"PATCH /custom-fields/{id}", {whole_editor}},
      {"DELETE /custom-fields/{id}", {whole_editor}},
      {"POST /export/xlsx", {viewer, "export/xlsx", "cidr\n10.0.9.0/24\n"}},
      {"POST /allocations", {allocator}},
      {"PATCH /allocations/{id}", {allocator}},
      {"POST /allocations/{id}/renew", {allocator}},
      {"POST /allocations/{id}/release", {allocator}},
      {"POST /transactions", {editor}},
      {"POST /transactions",
       {allocator, "transactions",
        R"({"operations":[{"op":"allocation.release","id":"alloc-1"}]})"}},
      {"POST /transactions",
       {whole_editor, "transactions", R"({"operations":[{"op":"vrf.create","name":"red"}]})"}},
      {"POST /bulk", {editor}},
      {"POST /bulk", {allocator, "bulk", R"({"op":"allocation.release","ids":["alloc-1"]})"}},
      {"POST /observations", {editor}},
      {"DELETE /observations", {editor}},
      {"POST /import", {editor}},
      {"POST /import", {allocator, "import?format=csv", "ip\n10.0.1.20\n"}},
      {"POST /revisions/{id}/undo", {whole_editor}},  // The sample undoes the creation of a VRF.
      {"POST /revisions/{id}/undo", {allocator, "revisions/5/undo"}},
      {"POST /revisions/{id}/undo", {editor, "revisions/6/undo"}},
      {"POST /revisions/{id}/undo", {editor, "revisions/3/undo"}},
      {"POST /tokens", {admin, "tokens", R"({"name":"new","role":"viewer"})"}},
      {"DELETE /tokens/{id}", {admin}},
      {"POST /grants", {admin}},
      {"DELETE /grants/{id}", {admin}},
      {"DELETE /people/tokens", {admin}},
      {"PUT /services/{id}",
       {viewer, "services/dns", R"({"kind":"dns","state":"pending","interval_seconds":10})"}},
      {"DELETE /services/{id}", {admin, "services/SERVICE"}},
      {"POST /cluster/nodes", {admin, "cluster/nodes", R"({"node_id":4,"addr":"127.0.0.1:4"})"}},
      {"PATCH /cluster/nodes/{id}", {admin, "cluster/nodes/4", R"({"addr":"127.0.0.1:4"})"}},
      {"DELETE /cluster/nodes/{id}", {admin, "cluster/nodes/4"}},
      {"POST /cluster/transfer-leader", {admin, "cluster/transfer-leader", R"({"node_id":2})"}},
      {"POST /cluster/snapshot", {admin, "cluster/snapshot"}},
      {"POST /cluster/backup", {backup, "cluster/backup"}},
  };
}

// Adds the write requests of one NetBox model. `created` and `changed` are the JSON members for
// creating and for updating an object.
void add_guarded_model(GuardedWrites& writes, const std::string& path, Level needed, int id,
                       const std::string& created, const std::string& changed) {
  const std::string list = "/api" + path + "/";
  const std::string object = fmt::format("{}{}/", list, id);
  const auto add = [&](const std::string& name, const std::string& target, std::string body) {
    writes.emplace(name, GuardedWrite{needed, target, std::move(body)});
  };
  add("POST " + path, list, "{" + created + "}");
  add("DELETE " + path, list, fmt::format(R"([{{"id":{}}}])", id));
  add("DELETE " + path + "/{id}", object, "");
  for (const std::string method : {"PUT ", "PATCH "}) {
    add(method + path + "/{id}", object, "{" + changed + "}");
    if (method == "PATCH " || (needed == Level::whole_editor && path != "/ipam/vrfs"))
      add(method + path, list, fmt::format(R"([{{"id":{},{}}}])", id, changed));
  }
}

GuardedWrites guarded_netbox_writes() {
  using enum Level;
  GuardedWrites writes = {
      {"POST /ipam/prefixes/{id}/available-ips",
       {allocator, "/api/ipam/prefixes/1/available-ips/", "{}"}},
      {"POST /ipam/prefixes/{id}/available-prefixes",
       {editor, "/api/ipam/prefixes/2/available-prefixes/", R"({"prefix_length":26})"}},
      {"POST /ipam/ip-ranges/{id}/available-ips",
       {editor, "/api/ipam/ip-ranges/1/available-ips/", "{}"}},
      {"POST /ipam/vlan-groups/{id}/available-vlans",
       {whole_editor, "/api/ipam/vlan-groups/6/available-vlans/", R"({"name":"new"})"}},
  };
  add_guarded_model(writes, "/ipam/prefixes", editor, 2, R"("prefix":"10.0.9.0/24")",
                    R"("prefix":"10.0.2.0/24","description":"new")");
  add_guarded_model(writes, "/ipam/ip-addresses", allocator, 1, R"("address":"10.0.1.20/24")",
                    R"("address":"10.0.1.1/24","description":"new")");
  add_guarded_model(writes, "/ipam/ip-ranges", editor, 1,
                    R"("start_address":"10.0.1.40/24","end_address":"10.0.1.49/24")",
                    R"("start_address":"10.0.1.90/24","end_address":"10.0.1.99/24")");
  const std::string name = R"("name":"new")";
  add_guarded_model(writes, "/ipam/vrfs", whole_editor, 2, name, name);
  add_guarded_model(writes, "/ipam/vlans", whole_editor, 1, name + R"(,"vid":7)",
                    name + R"(,"vid":7)");
  int label = 2;
  for (const char* path :
       {"/dcim/sites", "/tenancy/tenants", "/ipam/roles", "/ipam/vlan-groups", "/extras/tags"})
    add_guarded_model(writes, path, whole_editor, ++label, name + R"(,"slug":"new")",
                      name + R"(,"slug":"new")");
  return writes;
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
