// openapi.json says what the server does: every route, parameter and field of a body, and answers
// that have the properties of their schemas. Every example is sent.
#include "api/openapi/openapi_text.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <set>

#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/openapi/openapi_records.hpp"
#include "harness.hpp"
#include "sessions.hpp"

namespace {

using api_test::text_at;
using api_test::World;
namespace json = boost::json;

bool knows_schema(std::string_view name) {
  const auto texts = api::schema_texts();
  return std::any_of(texts.begin(), texts.end(),
                     [&](const api::SchemaText& text) { return text.name == name; });
}

std::string target_of(std::string_view pattern) {
  std::string target(pattern);
  constexpr std::string_view inner = "{reservation_id}";
  if (target.ends_with(inner)) target.replace(target.size() - inner.size(), inner.size(), "res-1");
  const std::size_t at = target.find("{id}");
  if (at == std::string::npos) return "/api/v1" + target;
  return "/api/v1" + target.replace(at, 4,
                                    pattern == "/networks/{id}/split"     ? "net-2"
                                    : pattern.starts_with("/networks")    ? "net-1"
                                    : pattern.starts_with("/vrfs")        ? "vrf-2"
                                    : pattern.starts_with("/vlans")       ? "vlan-1"
                                    : pattern.starts_with("/labels")      ? "label-1"
                                    : pattern.starts_with("/custom")      ? "field-1"
                                    : pattern.starts_with("/tokens")      ? "token-1"
                                    : pattern.starts_with("/grants")      ? "grant-1"
                                    : pattern.starts_with("/allocations") ? "alloc-1"
                                    : pattern.starts_with("/revisions")   ? "7"
                                    : pattern.starts_with("/addresses")   ? "192.168.1.1"
                                                                          : "2");
}

// The same with the parameters that the route requires.
std::string target_of(const api::Route& route) {
  if (route.method == http::Method::delete_ && route.pattern == "/services/{id}")
    return "/api/v1/services/" + api::service_id({.name = "dns-ns1"});
  if (route.pattern == "/whoami/tokens/{id}") return "/api/v1/whoami/tokens/desk";
  if (route.pattern == "/people/tokens") return "/api/v1/people/tokens?user=alice";
  const bool needs_within =
      route.method == http::Method::delete_ && route.pattern == "/observations";
  return target_of(route.pattern) + (needs_within ? "?within=192.168.1.0/24" : "");
}

// Something of each kind, for the examples to find. net-2 is empty, and one block with net-3.
void fill_for_each_route(World& world) {
  world.status.cluster_mode = true;
  const char* const bodies[][2] = {
      {"vrfs", R"({"name":"empty"})"},
      {"networks", R"({"cidr":"192.168.1.0/24"})"},
      {"networks", R"({"cidr":"192.168.2.0/24"})"},
      {"networks", R"({"cidr":"192.168.3.0/24"})"},
      {"networks", R"({"cidr":"192.168.1.128/25"})"},
      {"allocations", R"({"network_id":"net-1","hostname":"web-01","ttl":60})"},
      {"allocations", R"({"network_id":"net-3","metadata":{"nat":"tcp/203.0.113.1:443"}})"},
      {"networks/net-1/reservations", R"({"start":"192.168.1.90","metadata":{"k":"v"}})"},
      {"vlans", R"({"vid":120})"},
      {"labels", R"({"kind":"site","name":"London"})"},
      {"labels", R"({"kind":"site","name":"Londres"})"},
      {"custom-fields", R"({"key":"environment","kinds":["network"]})"},
      {"tokens", R"({"name":"ci","role":"viewer"})"},
      {"grants", R"({"group":"lab","role":"viewer"})"},
  };
  for (const auto& [target, body] : bodies)
    REQUIRE(world.perform(api_test::post(target, body)).status == 201);
  const http::Request report = api_test::request(http::Method::put, "/api/v1/services/dns-ns1",
                                                 R"({"kind":"dns","state":"ok"})");
  REQUIRE(world.perform(report).status == 200);
  const char* const seen = R"({"hosts":[{"ip":"192.168.1.1"}]})";
  REQUIRE(world.perform(api_test::post("observations", seen)).status == 200);
  for (const char* const edit : {R"({"gateway":"192.168.1.126"})", R"({"gateway":null})"})
    REQUIRE(world.perform(api_test::patch("networks/net-1", edit)).status == 200);
}

const json::object& example_of(const json::value& document, const api::Route& route) {
  static const json::object none;
  std::string method(http::to_string(route.method));
  for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
  const auto& operation = document.at("paths")
                              .at(route.pattern.empty() ? "/" : json::string_view(route.pattern))
                              .at(method)
                              .as_object();
  if (!operation.contains("requestBody")) return none;
  const json::object& content = operation.at("requestBody").at("content").as_object();
  if (!content.contains("application/json")) return none;
  const json::value& example = content.at("application/json").at("example");
  return example.is_object() ? example.as_object() : none;  // else a body that is no JSON
}

void check_shape(const json::value& document, std::string_view schema, const json::value& value) {
  const json::object& shape =
      document.at("components").at("schemas").at({schema.data(), schema.size()}).as_object();
  if (shape.contains("anyOf")) return;  // tests/e2e/api/openapi.py validates the alternatives.
  if (shape.contains("oneOf")) {  // the first is the usual one
    const std::string reference(shape.at("oneOf").as_array()[0].at("$ref").as_string());
    return check_shape(document, reference.substr(reference.rfind('/') + 1), value);
  }
  if (shape.contains("allOf")) {  // more than what it refers to: that is checked
    const std::string reference(shape.at("allOf").as_array()[0].at("$ref").as_string());
    json::object rest = value.as_object();
    for (const json::value& name :
         shape.at("allOf").as_array()[1].at("required").as_array()) {
      CHECK_MESSAGE(rest.contains(name.as_string()), name);
      rest.erase(name.as_string());
    }
    return check_shape(document, reference.substr(reference.rfind('/') + 1), rest);
  }
  std::set<std::string> known;
  if (shape.contains("properties"))
    for (const auto& [name, unused] : shape.at("properties").as_object()) known.insert(name);
  CAPTURE(schema);
  for (const json::value& name : shape.at("required").as_array())
    CHECK_MESSAGE(value.as_object().contains(name.as_string()), name);
  if (known.empty()) return;
  for (const auto& [name, unused] : value.as_object())
    CHECK_MESSAGE(known.contains(name), "not in the schema: ", std::string(name));
}

json::value document() {
  World world;
  return api_test::parsed(world.perform(api_test::get("openapi.json")));
}

}  // namespace

TEST_CASE("every route is described") {
  for (const api::Route& route : api::route_table()) {
    CAPTURE(route.pattern);
    CHECK(!route.summary.empty());
    for (const std::string_view name : route.parameters)
      CHECK_MESSAGE(api::parameter_text(route, name) != nullptr, std::string(name));
    std::string_view schema = route.returns;
    if (schema.starts_with("[]")) schema.remove_prefix(2);
    CHECK_MESSAGE((schema.empty() || schema.starts_with('@') || knows_schema(schema)),
                  std::string(schema));
  }
}

TEST_CASE("the fields of each body are those that the handler takes") {
  for (const api::Route& route : api::route_table()) {
    if (route.method == http::Method::get) continue;
    if (route.has(api::Trait::own_body)) continue;
    CAPTURE(std::string(route.pattern));
    std::string described;
    for (const api::BodyField& field : route.body) {
      const std::string name(field.name);
      CHECK_MESSAGE(api::describe_field(route, name).has_value(), name);
      described += (described.empty() ? "" : ", ") + name;
    }
    World world;
    const auto answer = world.perform(
        api_test::request(route.method, target_of(route), R"({"no_such_field":1})"));
    if (answer.status != 400) {  // takes no body at all
      CHECK(described.empty());
      continue;
    }
    const std::string detail = api_test::text_at(answer, "detail");
    const std::string known = detail.substr(detail.find("known fields: ") + 14);
    CHECK(known == (described.empty() ? "none" : described));
  }
}

TEST_CASE("every example is answered as described") {
  const json::value described = document();
  for (const api::Route& route : api::route_table()) {
    std::string target = target_of(route);
    if (route.required_parameter == "q" || route.pattern == "/search") target += "?q=web";
    if (route.pattern == "/import/headings") target += "?heading=IP";
    const json::object& body = example_of(described, route);
    if (route.method == http::Method::delete_ && route.pattern == "/networks/{id}")
      target = "/api/v1/networks/net-2";  // the first holds an allocation
    CAPTURE(target);
    World world;
    fill_for_each_route(world);
    if (route.returns == "[]DhcpOption")
      api_test::patch(world, "networks/net-1", R"({"metadata":{"dhcp.option.26":"1400"}})");
    const http::Request example = api_test::request(
        route.method, target, body.empty() ? std::string() : json::serialize(body));
    // The harness has no provider. The tests in tests/e2e/api send these requests to one.
    const bool needs_provider = route.pattern.starts_with("/sign-in");
    CHECK(needs_provider == std::holds_alternative<api::AskProvider>(api::route(example).body));
    if (route.pattern == "/sign-in/start") continue;
    const http::Response answer =
        needs_provider ? api_test::finish_sign_in(world, api_test::verified_person("bob", {"lab"}))
                       : api_test::RouteUser(world, route).perform(example);
    CHECK(answer.status == route.status);
    if (route.returns.empty()) {
      CHECK(answer.body.empty());
      continue;
    }
    if (route.returns == "Event") {  // watch_hub_test.cpp reads it
      CHECK(answer.content_type == "text/event-stream; charset=utf-8");
      continue;
    }
    if (route.returns.starts_with('@')) {
      const auto media_type = answer.content_type.substr(0, answer.content_type.find(';'));
      CHECK(route.returns.find(media_type) != std::string_view::npos);
      continue;
    }
    const json::value value = api_test::parsed(answer);
    if (!route.returns.starts_with("[]")) {
      check_shape(described, route.returns, value);
      continue;
    }
    CHECK(!value.as_array().empty());
    for (const json::value& element : value.as_array())
      check_shape(described, route.returns.substr(2), element);
  }
}

TEST_CASE("a dry run is answered with a status that is described") {
  const json::value described = document();
  for (const api::Route& route : api::route_table()) {
    if (!route.has(api::Trait::dry_run)) continue;
    CAPTURE(std::string(route.pattern));
    World world;
    fill_for_each_route(world);
    json::object body = example_of(described, route);
    std::string target = target_of(route);
    if (route.method == http::Method::delete_ && route.pattern == "/networks/{id}")
      target = "/api/v1/networks/net-2";  // The first one holds an allocation.
    if (route.has_json_body()) body["dry_run"] = true;
    else target += "?dry_run=true";
    const auto answer = world.perform(
        api_test::request(route.method, target, body.empty() ? "" : json::serialize(body)));
    CHECK(answer.status == 200);
    std::string method(http::to_string(route.method));
    for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
    CHECK(described.at("paths").at(json::string_view(route.pattern)).at(method).at("responses")
              .as_object().contains("200"));
  }
}

TEST_CASE("the routes that are said to take an Idempotency-Key are those that do") {
  const json::value described = document();
  for (const api::Route& route : api::route_table()) {
    CAPTURE(std::string(route.pattern));
    CAPTURE(std::string(http::to_string(route.method)));
    auto request = api_test::request(route.method, target_of(route));
    request.headers.push_back({"Idempotency-Key", "\x7f"});  // no key that is taken
    const json::object& body = example_of(described, route);
    if (!body.empty()) request.body = json::serialize(body);
    World world;
    fill_for_each_route(world);
    const auto answer = api_test::RouteUser(world, route).perform(request);
    const bool refused = answer.status == 400 && text_at(answer, "reason") == "INVALID_HEADER";
    if (route.method == http::Method::post && route.pattern.ends_with("/tokens")) {
      CHECK(refused);  // whatever the key is: tokens_test.cpp
      continue;
    }
    CHECK(refused == route.has(api::Trait::keyed));
  }
}

TEST_CASE("the examples of fields, parameters and schemas are JSON") {
  for (const auto texts : {api::field_texts(), api::parameter_texts()})
    for (const api::FieldText& text : texts) {
      CAPTURE(std::string(text.name));
      CHECK_NOTHROW(json::parse({text.schema.data(), text.schema.size()}));
      if (!text.example.empty())
        CHECK_NOTHROW(json::parse({text.example.data(), text.example.size()}));
      CHECK(!text.description.empty());
    }
}

TEST_CASE("each field is described for its own record") {
  const json::value described = document();
  const auto field = [&](const char* path, const char* method, const char* name) {
    const json::value& body = described.at("paths").at(path).at(method).at("requestBody");
    return body.at("content").at("application/json").at("schema").at("properties").at(name);
  };
  CHECK(field("/vlans", "post", "status").at("description") == "The status of the VLAN");
  CHECK(json::serialize(field("/vlans/{id}", "patch", "status").at("enum")) ==
        R"(["active","reserved","deprecated",null])");
  CHECK(field("/networks", "post", "status").at("enum").as_array().size() == 5);
  CHECK(field("/vrfs", "post", "name").at("maxLength") == 128);
  CHECK(field("/labels", "post", "name").at("description") == "The name of the label");
  CHECK(field("/allocations", "post", "name").at("title") == "Name");
  CHECK(field("/tokens", "post", "ttl").at("description") ==
        "The number of seconds until the token expires");
  const json::value& vlan = described.at("components").at("schemas").at("Vlan").at("properties");
  for (const auto& [name, property] : vlan.as_object())
    CHECK_MESSAGE(property.as_object().contains("description"), std::string(name));
}
