// POST /transactions: each operation is read by the handler of the route that does the same alone,
// so that it has the same fields, checks and errors. References to earlier results are taken out
// first: the handler sees a valid value in their place, and the state machine puts in the real one.
#include "api/core/reused.hpp"
#include "api/core/steps/refused_warnings.hpp"
#include "api/routes/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/records/record_json.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"

namespace api {

namespace {

namespace json = boost::json;

// 10,000 operations of some 800 bytes; http::Limits::body_bytes_max takes as much.
constexpr std::size_t transaction_body_bytes_max = 8u << 20;

const Route* route_of_operation(std::string_view name) {
  for (const Route& route : route_table())
    if (!name.empty() && route.operation.name == name) return &route;
  return nullptr;
}

std::string known_operations() {
  std::string names;
  for (const Route& route : route_table())
    if (!route.operation.name.empty())
      names += fmt::format("{}{}", names.empty() ? "" : ", ", route.operation.name);
  return names;
}

// Whether the operation takes more than its id. Every such route has dry_run, which does not count.
bool has_own_fields(const Route& route) { return route.body.size() + route.parameters.size() > 1; }

struct ReferenceField {
  std::string_view name;
  ipam::OperationField into;
  std::string_view stand_in;  // empty: the route's example_id
};
constexpr ReferenceField reference_fields[] = {
    {"id", ipam::OperationField::id, ""},
    {"network_id", ipam::OperationField::network_id, "net-1"},
    {"cidr", ipam::OperationField::cidr, "0.0.0.0/0"},
    {"ip", ipam::OperationField::ip, "0.0.0.0"},
    {"vrf", ipam::OperationField::vrf, "vrf-2"},
    {"vlan", ipam::OperationField::vlan, "vlan-1"},
    {"like", ipam::OperationField::like, "net-1"},
    {"twin_of", ipam::OperationField::twin_of, "alloc-1"},
};

constexpr std::pair<std::string_view, ipam::ResultField> result_fields[] = {
    {"id", ipam::ResultField::id},     {"network_id", ipam::ResultField::network_id},
    {"cidr", ipam::ResultField::cidr}, {"ip", ipam::ResultField::ip},
    {"end_ip", ipam::ResultField::end_ip},
};

// "$3.id", as the operation `index` may say it; the error is the sentence for the user.
std::expected<ipam::Reference, std::string> parse_reference(std::string_view text,
                                                            std::size_t index) {
  const std::size_t dot = text.find('.');
  const auto number = parse_whole_number(text.substr(1, dot - 1));
  const std::string_view name = dot == std::string_view::npos ? "" : text.substr(dot + 1);
  const auto field = std::find_if(std::begin(result_fields), std::end(result_fields),
                                  [&](const auto& known) { return known.first == name; });
  if (dot == std::string_view::npos || !number || field == std::end(result_fields))
    return std::unexpected(
        fmt::format("{} is not a valid reference: write an operation number and a "
                    "field, such as $0.id. The field must be id, network_id, cidr, "
                    "ip or end_ip",
                    quoted(text)));
  if (*number >= index)
    return std::unexpected(fmt::format("{} must refer to an earlier operation", quoted(text)));
  ipam::Reference reference;
  reference.operation = static_cast<std::uint32_t>(*number);
  reference.field = field->second;
  return reference;
}

class OperationReader {
 public:
  // An operation without an index is not part of a list, so its errors name none.
  explicit OperationReader(std::optional<std::uint32_t> index) : index_(index) {}

  // Takes the fields out of it.
  std::expected<ipam::Operation, http::Response> read(json::value& value) {
    json::object* const given = value.if_object();
    if (!given) return fail(Problem::invalid_field, "an operation must be an object");
    json::object& object = *given;
    const json::value* op = object.if_contains("op");
    const json::string* name = op ? op->if_string() : nullptr;
    const Route* const route = name ? route_of_operation({name->data(), name->size()}) : nullptr;
    if (!route)
      return fail(Problem::invalid_field, "\"op\" must be one of: " + known_operations());
    const RouteOperation& kind = route->operation;
    object.erase("op");
    ipam::Operation operation;
    if (auto checked = take_references(kind, object, operation.references); !checked)
      return fail(Problem::invalid_field, checked.error());
    if (const json::value* const revision = object.if_contains("if_revision");
        revision != nullptr && index_ && route->has(Trait::if_match)) {
      if (!revision->is_int64() || revision->get_int64() < 0)
        return fail(Problem::invalid_field, "if_revision must be a revision, as a whole number");
      operation.if_revision = ipam::Revision(static_cast<std::uint64_t>(revision->get_int64()));
      object.erase("if_revision");
    }
    std::string id;
    const bool chooses_parent =
        kind.name == "network.carve" && object.contains("where") && !object.contains("id");
    if (!kind.example_id.empty() && !chooses_parent) {
      const json::value* text = object.if_contains({kind.id_field.data(), kind.id_field.size()});
      if (!text || !text->is_string() || text->get_string().empty())
        return fail(Problem::invalid_field,
                    fmt::format("\"{}\" is required, as a string", kind.id_field));
      id = std::string(text->get_string());
      object.erase({kind.id_field.data(), kind.id_field.size()});
    }
    if (!has_own_fields(*route) && !object.empty())
      return fail(Problem::unknown_field,
                  fmt::format("unknown field {}; known fields: op, id",
                              quoted(std::string(object.begin()->key()))));
    return handled(*route, id, object, std::move(operation));
  }

 private:
  std::expected<ipam::Operation, http::Response> handled(const Route& route, std::string_view id,
                                                         json::object& fields,
                                                         ipam::Operation operation) const {
    http::Request request;
    request.method = http::Method::post;
    const Query query;
    // Whose operation it is stands in the whole command.
    const Caller caller;
    Call call{request, id, query, Consistency::linearizable, caller, {}, &fields};
    // An operation gives only the id of the last placeholder.
    if (std::ranges::count(route.pattern, '{') == 2) std::swap(call.id, call.inner_id);
    Body body = call_handler(route, call, read_fields(route, call));
    if (const auto* answer = std::get_if<Answer>(&body)) return refused(answer->response);
    auto* write = std::get_if<Write>(&body);
    if (!write || write->is_dry_run)
      return fail(Problem::invalid_field, "dry_run can be set only for the whole transaction");
    if (std::holds_alternative<ipam::Transaction>(write->command.body))
      return fail(Problem::invalid_field,
                  "an operation cannot have dual_stack: add a second allocation.create with "
                  "twin_of, such as \"twin_of\": \"$0.id\"");
    operation.body = std::move(write->command.body);
    return operation;
  }

  // Notes the references and puts stand-ins in their place.
  std::expected<void, std::string> take_references(const RouteOperation& kind, json::object& object,
                                                   std::vector<ipam::Reference>& references) const {
    for (const ReferenceField& field : reference_fields) {
      json::value* value = object.if_contains({field.name.data(), field.name.size()});
      const json::string* text = value ? value->if_string() : nullptr;
      if (!text || !text->starts_with('$')) continue;
      auto reference = parse_reference({text->data(), text->size()}, index_.value_or(0));
      if (!reference) return std::unexpected(reference.error());
      reference->into = field.into;
      references.push_back(*reference);
      const std::string_view stand_in = field.stand_in.empty() ? kind.example_id : field.stand_in;
      *value = json::string(stand_in.data(), stand_in.size());
    }
    return {};
  }

  decltype(std::unexpected(http::Response())) fail(Problem problem, std::string_view detail) const {
    return std::unexpected(api::problem(problem, detail, index_));
  }

  // The handler's own problem, with the number of the operation.
  decltype(std::unexpected(http::Response())) refused(const http::Response& response) const {
    const Refusal* const refusal = refusal_of(response);
    ASSERT(refusal != nullptr && !refusal->operation);
    return std::unexpected(
        api::problem({refusal->problem, refusal->detail, refusal->field, index_}));
  }

  std::optional<std::uint32_t> index_;
};

// ---- the body that the same request alone is answered with; null where it has none ----

void write(JsonWriter& json, std::monostate) { json.null(); }
void write(JsonWriter& json, const ipam::VrfView& vrf) { write_vrf(json, vrf, vrf.network_count); }
void write(JsonWriter& json, const ipam::NetworkView& network) {
  write_network(json, network);
}
void write(JsonWriter& json, const ipam::Allocation& allocation) {
  write_allocation(json, allocation);
}
void write(JsonWriter& json, const ipam::ReusedAllocation& reused) { write_reused(json, reused); }
void write(JsonWriter& json, const ipam::ReleaseReport& report) {
  write_release_report(json, report);
}
void write(JsonWriter& json, const ipam::Reservation& reservation) {
  write_reservation(json, reservation);
}
void write(JsonWriter& json, const ipam::CatalogRecord auto& record) { write_record(json, record); }
void write(JsonWriter& json, const std::vector<ipam::NetworkView>& networks) {
  write_networks(json, networks);
}
void write(JsonWriter& json, const std::vector<ipam::Allocation>& allocations) {
  write_allocations(json, allocations);
}

template <class T>
concept OfOperation = requires(JsonWriter& json, const T& one) { write(json, one); };

http::Response render_transaction(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) {
    if (error->code != ipam::ErrorCode::precondition_failed) return problem(*error);
    return problem(Problem::precondition_failed,
                   fmt::format("the object has revision {}, which differs from if_revision. "
                               "Nothing was changed. Read it again and retry",
                               error->current.value()),
                   error->operation);
  }
  const auto* outcomes = std::get_if<ipam::Outcomes>(&outcome);
  ASSERT(outcomes);
  std::string body;
  body.reserve(object_bytes_usual * outcomes->of_operations.size());
  JsonWriter json(body);
  const auto write_one = [&json]<class T>(const T& one) {
    if constexpr (OfOperation<T>) write(json, one);
    else UNREACHABLE();
  };
  json.begin_array();
  for (const ipam::Outcome& one : outcomes->of_operations) std::visit(write_one, one);
  json.end_array();
  return json_response(200, std::move(body));
}

}  // namespace

std::expected<ipam::Operation, http::Response> read_operation(json::value& value) {
  return OperationReader(std::nullopt).read(value);
}

namespace {

Body create_transaction(const Call& call) {
  Fields& fields = call.fields();
  json::array* const operations = fields.array("operations");
  if (!fields.problem() && (!operations || operations->empty()))
    fields.complain(Problem::invalid_field, "operations is required and must have at least one "
                                             "element");
  if (operations && operations->size() > ipam::operations_max)
    fields.complain(Problem::invalid_field,
                    fmt::format("operations must have at most {} elements, not {}",
                                 ipam::operations_max, operations->size()));
  if (fields.problem()) return Answer{*fields.problem()};
  ipam::Transaction transaction;
  transaction.operations.reserve(operations->size());
  for (std::size_t i = 0; i < operations->size(); ++i) {
    auto operation = OperationReader(static_cast<std::uint32_t>(i)).read((*operations)[i]);
    if (!operation) return Answer{std::move(operation.error())};
    transaction.operations.push_back(*std::move(operation));
  }
  return refusing_harm({{.body = std::move(transaction)}, render_transaction});
}

}  // namespace

Routes transaction_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/transactions",
       .handler = create_transaction,
       .access = for_allocators,
       .traits = Trait::plan_write,
       .body = {required("operations")},
       .body_bytes_max = transaction_body_bytes_max,
       .networks = {.in_operations = true},
       .group = "bulk",
       .summary = "Apply several writes atomically",
       .returns = "[]TransactionResult",
       .problems = {invalid_field, unknown_field, invalid_argument, body_too_large,
                    network_not_found, allocation_not_found, network_exists, network_full,
                    precondition_failed}},
  };
}

}  // namespace api
