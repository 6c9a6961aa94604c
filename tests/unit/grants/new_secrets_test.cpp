// Tests that no write of either API stores a token's secret, and that an object which has one from
// an earlier release stays usable.
#include <memory>

#include "guarded_world.hpp"
#include "guarded_writes.hpp"

namespace new_secrets_test {

using namespace api_test;
namespace json = boost::json;

// The harmless text has the same form, so a field accepts either both or neither.
std::string leaked() { return "ipam_" + std::string(48, 'e'); }
std::string harmless() { return "ipam_" + std::string(48, 'x'); }

std::unique_ptr<World> filled_world() {
  auto world = std::make_unique<World>();
  fill_for_sample_writes(*world);
  for (const char* kind : {"tenant", "role", "vlan_group", "tag"})
    succeed(*world, post("labels", fmt::format(R"({{"kind":"{}","name":"unused"}})", kind)));
  return world;
}

bool stores(World& world, const std::string& text) {
  std::string all = everything_in(world);
  for (const char* list : {"audit", "export?format=json", "services"})
    all += send(world, get(list)).body;
  for (const api::ChangeMembers& change : world.member_changes) all += change.address;
  return all.contains(text);
}

http::Request with_leak(http::Request sent) {
  const auto replace = [](std::string& text) {
    for (std::size_t at = 0; (at = text.find(harmless())) != text.npos;)
      text.replace(at, harmless().size(), leaked());
  };
  replace(sent.body);
  for (http::Header& header : sent.headers) replace(header.value);
  return sent;
}

// Sends requests that have the harmless text. If one stores it, it must fail with the secret.
class LeakProbe {
 public:
  void check(const http::Request& sent, bool has_dry_run = false) {
    if (send(*world_, sent).status >= 300) return;
    const bool is_stored = stores(*world_, harmless());
    world_ = filled_world();
    if (!is_stored) return;
    ++refusal_count;
    INFO(http::to_string(sent.method), " ", sent.path, " ", sent.body);
    std::vector<http::Request> leaks = {with_leak(sent)};
    if (sent.path != "/api/v1/tokens") leaks.push_back(with_key(leaks.front(), "once"));
    if (has_dry_run) {
      json::value body = json::parse(leaks.front().body);
      body.as_object()["dry_run"] = true;
      leaks.push_back(request(sent.method, sent.path, json::serialize(body)));
    }
    const ipam::Revision revision = world_->revision();
    for (const http::Request& leak : leaks) {
      const http::Response response = send(*world_, leak);
      CHECK_MESSAGE(response.status == 400, response.body);
      CHECK(response.body.find("must not contain a token's secret") != std::string::npos);
      CHECK(response.body.find(leaked()) == std::string::npos);
    }
    CHECK(world_->revision() == revision);
  }

  int refusal_count = 0;

 private:
  std::unique_ptr<World> world_ = filled_world();
};

std::vector<json::value> values_with_text() {
  const std::string text = harmless();
  return {json::value(text),         json::value(text + ":4"),
          json::array{text},         json::object{{"note", text}},
          json::object{{text, "a"}}, json::object{{"name", text}}};
}

// Also sends the body as an operation of a transaction, and an update as a bulk change.
void probe_field(LeakProbe& probe, const api::Route& route, const SampleWrite& sample,
                 std::string_view field, const json::value& value) {
  json::value body = json::parse(sample.body.empty() ? "{}" : sample.body);
  (body.is_array() ? body.as_array().front() : body).as_object()[field] = value;
  probe.check(request(route.method, sample.target, json::serialize(body)),
              route.has(api::Trait::dry_run));
  const api::RouteOperation& operation = route.operation;
  if (operation.name.empty()) return;
  body.as_object()["op"] = std::string(operation.name);
  if (!operation.example_id.empty())
    body.as_object()[operation.id_field] = std::string(operation.example_id);
  probe.check(post("transactions", fmt::format(R"({{"operations":[{}]}})", json::serialize(body))),
              true);
  if (route.method != http::Method::patch) return;
  probe.check(
      post("bulk", fmt::format(R"({{"op":"{}","ids":["{}"],"set":{{"{}":{}}}}})", operation.name,
                               operation.example_id, field, json::serialize(value))),
      true);
}

int probe_routes(std::span<const api::Route> routes, const GuardedWrites& writes,
                 const std::vector<std::string_view>& more_fields) {
  LeakProbe probe;
  for (const api::Route& route : routes) {
    const auto found = writes.lower_bound(name_of_write(route));
    // write_permissions_test.cpp checks that every write has a row.
    if (found == writes.end() || found->first != name_of_write(route)) continue;
    SampleWrite sample{found->second.target, found->second.body};
    if (sample.target.empty()) sample = sample_writes().at(found->first);
    probe.check(with_header(request(route.method, sample.target, sample.body), "X-Ipam-Message",
                            harmless()));
    std::vector<std::string_view> fields = more_fields;
    for (const api::BodyField& field : route.body) fields.push_back(field.name);
    for (const std::string_view field : fields)
      for (const json::value& value : values_with_text())
        probe_field(probe, route, sample, field, value);
  }
  return probe.refusal_count;
}

// Stores the secret as an earlier release could have.
std::unique_ptr<World> world_with_stored_secrets() {
  auto world = filled_world();
  const std::string text = leaked();
  world->apply({.body = ipam::CreateVrf{text, text}});
  world->apply({.body = ipam::CreateLabel{.kind = ipam::LabelKind::site, .name = text}});
  world->apply({.body = ipam::UpdateAllocation{
                    .id = ipam::AllocationId(1),
                    .hostname = text,
                    .tags = std::vector{text},
                    .metadata = ipam::MetadataPatch{.entries = {{"note", text}, {text, "a"}}}}});
  return world;
}

std::string around_secret(std::string_view text) {
  return fmt::format(fmt::runtime(text), leaked());
}

TEST_CASE("no native write stores a token's secret") {
  CHECK(probe_routes(api::route_table(), guarded_native_writes(), {}) > 250);
}

TEST_CASE("no NetBox write stores a token's secret") {
  CHECK(probe_routes(netbox::route_table(), guarded_netbox_writes(),
                     {"name", "slug", "description", "comments", "dns_name", "rd", "tags", "role",
                      "custom_fields", "changelog_message"}) > 250);
}

TEST_CASE("a report of hosts drops a hostname that is a token's secret") {
  const auto world = filled_world();
  succeed(*world, post("observations",
                       around_secret(R"({{"hosts":[{{"ip":"10.0.1.7","hostname":"{}"}}]}})")));
  CHECK(stores(*world, "10.0.1.7"));
  CHECK(!stores(*world, leaked()));
}

TEST_CASE("an import refuses only the rows with a token's secret") {
  for (const char* column : {"hostname", "description", "tags", "vrf", "site", "rack"}) {
    CAPTURE(column);
    const auto world = filled_world();
    const std::string rows = fmt::format("ip,{}\n10.0.1.20,\n10.0.1.21,{}\n", column, leaked());
    for (const char* target : {"import?format=csv&dry_run=true", "import?format=csv"}) {
      const std::string body = succeed(*world, post(target, rows));
      CHECK(body.find(leaked()) == std::string::npos);
      CHECK(json::parse(body).at("created") == 1);
      CHECK(json::parse(body).at("refused").at(0).at("position") == 3);
    }
    CHECK(!stores(*world, leaked()));
  }
}

TEST_CASE("a token's secret is refused as the name of a VRF that does not exist") {
  const auto world = filled_world();
  const auto with_secret = [](const char* target, std::string_view body) {
    return post(around_secret(target), around_secret(body));
  };
  for (const http::Request& sent : {
           with_secret("networks", R"({{"cidr":"10.9.0.0/24","vrf":"{}"}})"),
           with_secret("allocations", R"({{"cidr":"10.0.1.0/24","vrf":"{}"}})"),
           with_secret("allocations", R"({{"network_id":"10.0.1.0/24","vrf":"{}"}})"),
           with_secret("allocations", R"({{"where":{{"site":"a","vrf":"{}"}}}})"),
           with_secret("transactions", R"({{"operations":[{{"op":"network.create",
                                           "cidr":"10.9.0.0/24","vrf":"{}"}}]}})"),
           with_secret("grants", R"({{"group":"a","role":"viewer","vrfs":["{}"]}})"),
           with_secret("tokens", R"({{"name":"a","role":"viewer","vrfs":["{}"]}})"),
           with_secret("observations", R"({{"vrf":"{}","hosts":[{{"ip":"10.0.1.7"}}]}})"),
           with_secret("import?format=csv&vrf={}", "ip\n10.0.1.7\n"),
           patch("networks/net-1", around_secret(R"({{"vrf":"{}"}})")),
           patch("vrfs/" + leaked(), R"({"description":"a"})"),
           del("vrfs/" + leaked()),
           get("networks?vrf=" + leaked()),
       }) {
    INFO(sent.path, " ", sent.body);
    const bool takes_key = !sent.path.ends_with("/tokens") && !sent.path.ends_with("/observations");
    const std::string key = std::to_string(world->revision().value());
    const http::Response response = send(*world, takes_key ? with_key(sent, key) : sent);
    CHECK_MESSAGE(response.status == 400, response.body);
    CHECK(response.body.find("vrf must not contain a token's secret") != std::string::npos);
    CHECK(response.body.find(leaked()) == std::string::npos);
  }
}

TEST_CASE("references, filters and unchanged values may have a stored secret") {
  const std::string exported = succeed(*world_with_stored_secrets(), get("export?format=csv"));
  for (const http::Request& sent : {
           patch("vrfs/" + leaked(), around_secret(R"({{"name":"red","description":"{}"}})")),
           del("vrfs/" + leaked()),
           post("networks", around_secret(R"({{"cidr":"10.9.0.0/24","vrf":"{0}","tags":["{0}"],
                                               "metadata":{{"site":"{0}"}}}})")),
           patch("allocations/alloc-1", around_secret(R"({{"hostname":"{}","owner":"bob"}})")),
           patch("allocations/alloc-1", around_secret(R"({{"metadata":{{"{}":null}}}})")),
           patch("/api/ipam/ip-addresses/1/", R"({"description":"new"})"),
           post("bulk", around_secret(R"({{"op":"allocation.update","where":{{"hostname":"{}"}},
                                           "add_tags":["new"],"expected_count":1}})")),
           post("bulk", R"({"op":"allocation.move","ids":["alloc-1"],"network_id":"net-3"})"),
           post("import?format=csv&on_conflict=update&strict=true", exported),
       }) {
    INFO(sent.path, " ", sent.body);
    succeed(*world_with_stored_secrets(), sent);
  }
}

TEST_CASE("a stored secret cannot be copied to another field or object") {
  const auto world = world_with_stored_secrets();
  for (const http::Request& sent : {
           patch("allocations/alloc-1", around_secret(R"({{"description":"{}"}})")),
           post("allocations", around_secret(R"({{"network_id":"net-1","hostname":"{}"}})")),
           with_key(post("vrfs", R"({"name":"red"})"), leaked()),
       })
    CHECK_MESSAGE(send(*world, sent).status == 400, sent.body);
}

TEST_CASE("an undo restores a stored secret, and a retry gets its first response") {
  const auto world = world_with_stored_secrets();
  const http::Request edit =
      with_key(patch("allocations/alloc-1", around_secret(R"({{"hostname":"{}"}})")), "once");
  succeed(*world, edit);
  succeed(*world, patch("allocations/alloc-1", R"({"hostname":"clean"})"));
  const std::string undo = fmt::format("revisions/{}/undo", world->revision().value());
  CHECK(header_of(send(*world, edit), "Idempotent-Replayed") == "true");
  succeed(*world, post(undo));
  CHECK(text_at(send(*world, get("allocations/alloc-1")), "hostname") == leaked());
}

}  // namespace new_secrets_test
