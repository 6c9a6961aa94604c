// GET /openapi.json: the API as OpenAPI 3.1, from the route table that serves the requests, the
// table of problems, and the texts of openapi_text.cpp.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/openapi/openapi_operations.hpp"
#include "api/openapi/openapi_records.hpp"
#include "api/openapi/openapi_text.hpp"
#include "base/text.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {

namespace {

// Returns a name such as "get_networks_id_stats". Released clients derive their methods from it.
std::string operation_id(const Route& route) {
  std::string id = base::lower_case(http::to_string(route.method));
  for (const char c : route.pattern)
    if (c == '/' || c == '.' || c == '-')
      id += '_';
    else if (c != '{' && c != '}')
      id += c;
  return id;
}

// The order of the tags, which are the groups of the routes.
std::vector<std::string> route_groups() {
  std::vector<std::string> groups = {"vrfs", "reservations", "observations", "networks"};
  ipam::CatalogKinds::for_each(
      [&groups]<class Record>() { groups.push_back(ipam::collection_in_path<Record>()); });
  groups.insert(groups.end(), {"allocations", "search", "bulk", "changes", "tokens", "grants",
                               "sign-in", "services", "cluster", "server"});
  return groups;
}

void write_parameter(JsonWriter& json, const Route& route, std::string_view in,
                     std::string_view name, bool required) {
  json.begin_object();
  json.text("name", name);
  json.text("in", in);
  json.boolean("required", required);
  const FieldText* text = parameter_text(route, name);
  const std::string_view schema = text ? text->schema : R"({"type":"string"})";
  // In words: Swagger UI and Postman would send an `example` with every request.
  if (text && text->example.starts_with('"') && schema.find("enum") == std::string_view::npos)
    json.text("description", fmt::format("{}. Example: `{}`", text->description, text->example));
  else if (text)
    json.text("description", text->description);
  if (name == "metadata") json.text("style", "deepObject"), json.boolean("explode", true);
  json.key("schema");
  if (std::find(route.filters.begin(), route.filters.end(), name) == route.filters.end())
    json.raw(schema);
  else
    json.raw(fmt::format(R"({{"oneOf":[{0},{{"type":"array","items":{0}}}]}})", schema));
  json.end_object();
}

void write_parameters(JsonWriter& json, const Route& route) {
  json.key("parameters");
  json.begin_array();
  for (std::size_t begin = route.pattern.find('{'); begin != std::string_view::npos;
       begin = route.pattern.find('{', begin + 1)) {
    const std::size_t end = route.pattern.find('}', begin);
    write_parameter(json, route, "path", route.pattern.substr(begin + 1, end - begin - 1), true);
  }
  for (const std::string_view name : route.parameters)
    write_parameter(json, route, "query", name, name == route.required_parameter);
  if (std::ranges::count(route.parameters, metadata_filter) > 0)
    write_parameter(json, route, "query", "metadata", false);
  if (route.has_vrf_for_cidr()) write_parameter(json, route, "query", "vrf", false);
  if (route.has(Trait::reads_data)) write_parameter(json, route, "query", "consistency", false);
  constexpr std::pair<Trait, std::string_view> headers[] = {
      {Trait::reads_data, "X-Ipam-Min-Revision"},
      {Trait::keyed, "Idempotency-Key"},
      {Trait::if_match, "If-Match"},
      {Trait::if_none_match, "If-None-Match"}};
  for (const auto& [trait, name] : headers)
    if (route.has(trait)) write_parameter(json, route, "header", name, false);
  if (!route.header.empty()) write_parameter(json, route, "header", route.header, false);
  if (route.has(Trait::keyed)) write_parameter(json, route, "header", "X-Ipam-Message", false);
  json.end_array();
}

void write_example(JsonWriter& json, const Route& route) {
  json.begin_object();
  for (const BodyField& field : route.body) {
    const auto text = describe_field(route, field.name);
    if (!field.is_in_example || !text) continue;
    json.key(field.name);
    json.raw(text->example);
  }
  json.end_object();
}

// "@text/csv application/json": a body that is read or written as a text.
void write_texts(JsonWriter& json, std::string_view media_types) {
  json.begin_object();
  for (const std::string_view media_type : base::split_list(media_types, " ")) {
    json.key(media_type);
    // A client would put a string in quotes.
    json.raw(media_type == "application/octet-stream" ? "{}"
             : media_type == "application/json"
                 ? R"({"schema":{"type":["object","array"],"items":{}},"example":[]})"
                 : R"({"schema":{"type":"string"},"example":""})");
  }
  json.end_object();
}

void write_text_body(JsonWriter& json, std::string_view media_types) {
  json.key("requestBody");
  json.begin_object();
  json.boolean("required", false);
  json.key("content");
  write_texts(json, media_types);
  json.end_object();
}

// What the field means stands among the members of its schema.
void write_schema(JsonWriter& json, const FieldDescription& text) {
  json.begin_object();
  json.text("description", text.description);
  json.raw(text.schema.substr(1, text.schema.size() - 2));
  json.end_object();
}

void write_request_body(JsonWriter& json, const Route& route) {
  const std::vector<BodyField>& fields = route.body;
  json.key("requestBody");
  json.begin_object();
  json.boolean("required", route.needs_body());
  json.key("content");
  json.begin_object();
  json.key("application/json");
  json.begin_object();
  json.key("schema");
  json.begin_object();
  json.text("type", "object");
  json.boolean("additionalProperties", false);
  json.key("properties");
  json.begin_object();
  for (const BodyField& field : fields) {
    json.key(field.name);
    if (const auto text = describe_field(route, field.name)) write_schema(json, *text);
    else json.raw("true");
  }
  json.end_object();
  json.key("required");
  json.begin_array();
  for (const BodyField& field : fields)
    if (field.is_required) json.text(field.name);
  json.end_array();
  json.end_object();
  json.key("example");
  write_example(json, route);
  json.end_object();
  json.end_object();
  json.end_object();
}

void write_response_headers(JsonWriter& json, const Route& route, int status) {
  const auto declare = [&json](std::string_view name, std::string_view description) {
    json.key(name);
    json.raw(fmt::format(R"({{"description":"{}","schema":{{"type":"string"}}}})", description));
  };
  const auto takes = [&route](std::string_view parameter) {
    return std::ranges::count(route.parameters, parameter) > 0;
  };
  const bool returns_object = !route.returns.empty() && route.returns.find_first_of("[@") != 0;
  json.key("headers");
  json.begin_object();
  declare("Warning", "A warning for people. The header can repeat");
  if (route.has(Trait::reads_data) || route.has(Trait::keyed))
    declare("X-Ipam-Revision", "The revision of the data");
  if (route.has(Trait::keyed)) declare("Idempotent-Replayed", "It is true for a repeated response");
  if (status == 201) declare("Location", "The path of the new object, if there is only one");
  if (returns_object && (route.has(Trait::keyed) || route.pattern.ends_with('}')))
    declare("ETag", "The object's version for If-Match, if it has one");
  if (takes("cursor")) declare("Link", "The URL of the next page, if there is one");
  if (takes("cursor") && takes("count"))
    declare("X-Total-Count", "The number of results, if count is true");
  json.end_object();
}

void write_success(JsonWriter& json, const Route& route, int status,
                   std::string_view description) {
  json.key(fmt::format("{}", status));
  json.begin_object();
  json.text("description", description);
  write_response_headers(json, route, status);
  std::string_view schema = route.returns;
  if (schema.starts_with('@')) {
    json.key("content");
    write_texts(json, schema.substr(1));
  } else if (!schema.empty()) {
    const bool array = schema.starts_with("[]");
    if (array) schema.remove_prefix(2);
    const std::string reference = fmt::format(R"({{"$ref":"#/components/schemas/{}"}})", schema);
    json.key("content");
    json.begin_object();
    json.key(schema == "Event" ? "text/event-stream" : "application/json");
    json.begin_object();
    json.key("schema");
    json.raw(array ? fmt::format(R"({{"type":"array","items":{}}})", reference) : reference);
    json.end_object();
    json.end_object();
  } else if (status != route.status) {  // This is the dry run of a write that returns no body.
    json.key("content");
    json.raw(R"({"application/json":{"schema":{"type":"object","required":["dry_run"],)"
             R"("properties":{"dry_run":{"type":"boolean"}}}}})");
  }
  json.end_object();
}

// One response a status; its description names the reasons.
void write_problems(JsonWriter& json, const Route& route) {
  std::vector<Problem> problems = route.problems;
  if (route.access.role)
    problems.insert(problems.end(), {Problem::unauthenticated, Problem::forbidden,
                                     Problem::too_many_attempts, Problem::too_many_requests});
  std::map<int, std::string> by_status;
  for (const Problem one : problems) {
    const ProblemRow& row = row_of(one);
    std::string& text = by_status[row.status];
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", row.title, row.reason);
  }
  by_status.try_emplace(0, "Any other error. The `reason` field identifies it");
  for (const auto& [status, description] : by_status) {
    json.key(status == 0 ? "default" : fmt::format("{}", status));
    json.begin_object();
    json.text("description", description);
    json.key("content");
    json.raw(R"({"application/problem+json":{"schema":{"$ref":"#/components/schemas/Problem"}}})");
    json.end_object();
  }
}

// OpenAPI 3.1 §4.8.30: the names in the array are the role that is needed.
void write_security(JsonWriter& json, const Route& route) {
  json.key("security");
  if (route.access.role)
    json.raw(fmt::format(R"([{{"bearer":["{}"]}}])", ipam::to_string(*route.access.role)));
  else
    json.raw("[]");
}

void write_operation(JsonWriter& json, const Route& route) {
  json.key(base::lower_case(http::to_string(route.method)));
  json.begin_object();
  json.text("operationId", operation_id(route));
  json.text("x-operation-name", readable_name(route));
  json.key("tags");
  ASSERT(std::ranges::count(route_groups(), route.group) == 1);
  json.raw(fmt::format(R"(["{}"])", route.group));
  json.text("summary", route.summary);
  write_security(json, route);
  write_parameters(json, route);
  if (!route.body_types.empty()) write_text_body(json, route.body_types);
  if (!route.body.empty()) write_request_body(json, route);
  json.key("responses");
  json.begin_object();
  write_success(json, route, route.status,
                route.status == 204 ? "Success. The response has no body" : route.summary);
  const auto is_reuse = [](const auto& field) { return field.name == "reuse"; };
  if (route.has(Trait::dry_run) && route.status != 200)
    write_success(json, route, 200,
                  std::ranges::any_of(route.body, is_reuse)
                      ? "The result of a dry run, or what reuse has found"
                      : "The result of a dry run. Nothing was changed");
  if (route.has(Trait::if_none_match)) {
    json.key("304");
    json.raw(R"({"description":"Not modified. The object's ETag matches If-None-Match"})");
  }
  write_problems(json, route);
  json.end_object();
  json.end_object();
}

void write_paths(JsonWriter& json) {
  std::map<std::string_view, std::vector<const Route*>> by_path;
  for (const Route& route : route_table()) by_path[route.pattern].push_back(&route);
  json.key("paths");
  json.begin_object();
  for (const auto& [path, routes] : by_path) {
    json.key(path.empty() ? "/" : path);
    json.begin_object();
    for (const Route* route : routes) write_operation(json, *route);
    json.end_object();
  }
  json.end_object();
}

std::string openapi_document(std::string_view prefix) {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.text("openapi", "3.1.0");
  json.key("info");
  json.begin_object();
  json.text("title", "ipam");
  json.text("version", IPAM_VERSION);
  json.text("description",
            "IP address management that never allocates an address twice. You can send any "
            "request to any node. Errors are problem details (RFC 9457) with a stable `reason`.");
  json.end_object();
  json.key("servers");
  json.raw(fmt::format(R"([{{"url":"{}/api/v1"}}])", prefix));
  json.key("tags");
  json.begin_array();
  for (const std::string& group : route_groups())
    json.raw(fmt::format(R"({{"name":"{}"}})", group));
  json.end_array();
  write_paths(json);
  json.key("components");
  json.begin_object();
  json.key("securitySchemes");
  json.raw(R"({"bearer":{"type":"http","scheme":"bearer","description":)"
           R"("The secret of a token. Send it if the server runs with --auth required"}})");
  json.key("schemas");
  json.begin_object();
  for (const SchemaText& text : schema_texts()) json.key(text.name), json.raw(text.schema);
  json.end_object();
  json.end_object();
  json.end_object();
  return body;
}

Body get_openapi(const Call& call) {
  return Answer{json_response(200, openapi_document(forwarded_prefix(call.request)))};
}

}  // namespace

Routes openapi_routes() {
  return {
      {.method = http::Method::get,
       .pattern = "/openapi.json",
       .handler = get_openapi,
       .access = for_viewers,
       .group = "server",
       .summary = "Get the OpenAPI document",
       .returns = "OpenApi"},
  };
}

}  // namespace api
