#include "api/openapi/openapi_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <string_view>
#include <utility>

#include "api/openapi/openapi_text.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"

namespace api {
namespace {

namespace json = boost::json;

// Explicit names for the routes that would get misleading names from the rules in readable_name().
constexpr auto irregular_names = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"DELETE /people/tokens", "revokeTokensOfPerson"},
    {"DELETE /whoami/tokens/{id}", "revokePersonalToken"},
    {"GET /people/tokens", "listTokensOfPerson"},
    {"GET /whoami/tokens", "listPersonalTokens"},
    {"POST /sign-in", "signIn"},
    {"POST /sign-in/password", "signInWithPassword"},
    {"POST /sign-in/start", "startSignIn"},
    {"POST /sign-out", "signOut"},
    {"POST /whoami/tokens", "createPersonalToken"},
    {"GET ", "getIndex"},
    {"GET /addresses", "listAddresses"},
    {"GET /observations", "listAllObservations"},
    {"GET /sample-plan", "getSamplePlan"},
    {"GET /stats/totals", "listTotals"},
    {"POST /export/xlsx", "convertToWorkbook"},
    {"POST /labels/{id}/merge", "mergeLabel"},
    {"GET /addresses/{id}", "getAddress"},
    {"GET /audit/verify", "verifyAuditLog"},
    {"GET /custom-fields/{id}/invalid", "countInvalidObjects"},
    {"GET /export", "exportFile"},
    {"GET /import/headings", "listHeadingFields"},
    {"GET /networks/{id}/free", "listFreeBlocks"},
    {"GET /openapi.json", "getOpenApi"},
    {"GET /placement", "getPlacement"},
    {"GET /search", "search"},
    {"GET /stats/fullest", "listFullestNetworks"},
    {"GET /watch", "watchChanges"},
    {"POST /bulk", "changeInBulk"},
    {"POST /cluster/transfer-leader", "transferLeadership"},
    {"POST /import", "importFile"},
    {"POST /networks/subnets", "createSubnetsByFilter"},
    {"POST /observations", "reportObservations"},
    {"POST /transactions", "applyTransaction"},
});

// Path segments that name an action, not a collection, when they come last in a path.
constexpr std::array<std::string_view, 5> action_segments{"merge", "release", "renew", "split",
                                                          "undo"};

// Turns "vlan-groups" into "VlanGroups", and "network.create" into "NetworkCreate".
std::string pascal_case(std::string_view text) {
  std::string name;
  for (const std::string_view word : base::split_list(text, "-._")) {
    ASSERT(word.front() >= 'a' && word.front() <= 'z');
    name += static_cast<char>(word.front() - 'a' + 'A');
    name += word.substr(1);
  }
  return name;
}

std::string_view verb_of(const Route& route) {
  switch (route.method) {
    case http::Method::post: return "create";
    case http::Method::put: return "report";
    case http::Method::patch: return "update";
    case http::Method::delete_: return "delete";
    default: return route.returns.starts_with("[]") ? "list" : "get";
  }
}

json::object schema_reference(std::string_view name) {
  return {{"$ref", fmt::format("#/components/schemas/{}", name)}};
}

json::object result_schema(const Route& route) {
  if (route.returns.empty()) return {{"type", "null"}};
  if (!route.returns.starts_with("[]")) return schema_reference(route.returns);
  return {{"type", "array"}, {"items", schema_reference(route.returns.substr(2))}};
}

json::object described(std::string_view schema, std::string_view description) {
  json::object result = json::parse(schema).as_object();
  result["description"] = description;
  return result;
}

// Returns the schema of a transaction operation. The schema contains the id from the route's path,
// the route's body fields, and its parameters except dry_run.
json::object operation_schema(const Route& route) {
  const RouteOperation& operation = route.operation;
  json::object properties;
  json::array required;
  properties["op"] = {{"type", "string"}, {"enum", json::array(1, json::value(operation.name))}};
  required.emplace_back("op");
  if (!operation.example_id.empty()) {
    properties[operation.id_field] = described(
        R"({"type":"string"})",
        fmt::format("An ID such as {}, or a reference such as $0.id", operation.example_id));
    // The id is optional if the route has `where`, because that filter can select the parent of a
    // new subnet instead.
    if (!std::ranges::contains(route.body, "where", &BodyField::name))
      required.emplace_back(operation.id_field);
  }
  for (const BodyField& field : route.body) {
    const auto text = describe_field(route, field.name);
    ASSERT(text.has_value());
    properties[field.name] = described(text->schema, text->description);
    if (field.is_required) required.emplace_back(field.name);
  }
  for (const std::string_view name : route.parameters) {
    if (route.has_json_body()) break;  // Its parameters only shape the response.
    const FieldText* const text = parameter_text(route, name);
    ASSERT(text != nullptr);
    properties[name] = described(text->schema, text->description);
  }
  if (route.has(Trait::if_match))
    properties["if_revision"] = described(R"({"type":"integer","minimum":0})",
                                          "Change nothing unless the object has this revision");
  properties.erase("dry_run");
  return {{"description", route.summary},        {"type", "object"},
          {"additionalProperties", false},       {"required", std::move(required)},
          {"properties", std::move(properties)}, {"x-result", result_schema(route)}};
}

}  // namespace

std::string readable_name(const Route& route) {
  const std::string key = fmt::format("{} {}", http::to_string(route.method), route.pattern);
  for (const auto& [irregular, name] : irregular_names)
    if (irregular == key) return std::string(name);
  std::vector<std::string_view> segments = base::split_list(route.pattern, "/");
  ASSERT(!segments.empty());
  std::string name(verb_of(route));
  const bool is_action = std::ranges::contains(action_segments, segments.back());
  if (is_action) name = segments.back();
  const bool creates_one =
      route.method == http::Method::post && !is_action && !route.returns.starts_with("[]");
  if (is_action) segments.pop_back();
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (segments[i].starts_with('{')) continue;
    name += pascal_case(segments[i]);
    const bool is_one = i + 1 < segments.size() ? segments[i + 1].starts_with('{') : creates_one;
    if (is_one && name.ends_with('s')) name.pop_back();
  }
  return name;
}

std::vector<RecordSchema> operation_schemas() {
  std::vector<RecordSchema> schemas;
  json::array operations;
  json::object mapping;
  json::array results;
  for (const Route& route : route_table()) {
    if (route.operation.name.empty()) continue;
    const std::string name = pascal_case(route.operation.name) + "Operation";
    schemas.push_back({name, json::serialize(operation_schema(route))});
    operations.push_back(schema_reference(name));
    mapping[route.operation.name] = operations.back().at("$ref");
    const json::value result = result_schema(route);
    if (!std::ranges::contains(results, result)) results.push_back(result);
  }
  const json::object any_operation{
      {"description",
       "One write of a transaction. The x-result of its schema describes its result"},
      {"anyOf", std::move(operations)},
      {"discriminator", {{"propertyName", "op"}, {"mapping", std::move(mapping)}}}};
  const json::object any_result{
      {"description", "The response that the operation returns on its own"},
      {"anyOf", std::move(results)}};
  schemas.push_back({"TransactionOperation", json::serialize(any_operation)});
  schemas.push_back({"TransactionResult", json::serialize(any_result)});
  return schemas;
}

}  // namespace api
