// A route is declared once, as a row next to its handler. The router, the OpenAPI document,
// transactions and the client all read these rows. router/table.cpp joins them into one table,
// which never changes and can be used on any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/handlers.hpp"
#include "api/core/json.hpp"
#include "api/core/problems.hpp"

namespace api {

// Who may use a route. There is no default constructor, so a route that does not declare its access
// does not compile.
struct Access {
  std::optional<ipam::Role> role;  // Without a role, the route needs no authentication.
  // Whether a token that is limited to VRFs may use the route. If so, the handler or the state
  // machine must exclude the objects of other VRFs.
  bool for_limited;

  constexpr Access(std::optional<ipam::Role> needed, bool is_for_limited)
      : role(needed), for_limited(is_for_limited) {}
};

inline constexpr Access for_everybody{std::nullopt, true};
inline constexpr Access for_viewers{ipam::Role::viewer, true};
inline constexpr Access for_viewers_of_all_vrfs{ipam::Role::viewer, false};
inline constexpr Access for_allocators{ipam::Role::allocator, true};
inline constexpr Access for_editors{ipam::Role::editor, true};
inline constexpr Access for_editors_of_all_vrfs{ipam::Role::editor, false};
inline constexpr Access for_backups{ipam::Role::backup, false};
inline constexpr Access for_admins{ipam::Role::admin, false};

// The general features that a route has. They can be combined with `|`.
enum class Trait : std::uint8_t {
  none = 0,
  // The route reads replicated data and changes nothing. It accepts `consistency`.
  reads_data = 1U << 0U,
  // The write is applied only once for each Idempotency-Key, so a client may send it again.
  keyed = 1U << 1U,
  // The write is harmless to repeat without a key.
  repeatable = 1U << 2U,
  // The router turns the handler's Write into a DryRun if the request sets `dry_run`.
  dry_run = 1U << 3U,
  // The route accepts If-Match.
  if_match = 1U << 4U,
  // The route accepts If-None-Match, because its ETag covers everything in the response.
  if_none_match = 1U << 5U,
  // The handler parses the request body itself, so the router passes it no Fields.
  own_body = 1U << 6U,

  // Every write to the address plan has these traits.
  plan_write = keyed | dry_run,
};

constexpr Trait operator|(Trait left, Trait right) {
  return static_cast<Trait>(static_cast<unsigned>(left) | static_cast<unsigned>(right));
}

// A field of a JSON body. The handler must validate the value, even if the field is required.
struct BodyField {
  std::string_view name;
  bool is_required = false;
  bool is_in_example = false;  // The example in the OpenAPI document has this field.

  // These conversions are implicit, so that a row can list plain names.
  BodyField(const char* field_name) : name(field_name) {}
  BodyField(std::string_view field_name) : name(field_name) {}
};

BodyField required(std::string_view name);
BodyField in_example(std::string_view name);
// Appends the fields for the attributes of an allocation to `fields`.
std::vector<BodyField> with_attribute_fields(std::vector<BodyField> fields);

// Describes how a route is used as an operation of a transaction.
struct RouteOperation {
  std::string_view name = {};  // such as "vlan.update"; empty if transactions cannot use the route
  // Any valid id for the last placeholder of the pattern. It is used as a dummy value if the
  // operation refers to the result of an earlier operation.
  std::string_view example_id = {};
  std::string_view id_field = "id";  // the field of the operation that holds this id
};

// The parts of a request in which a network may be given by its CIDR. The router replaces each CIDR
// by an id before it calls the handler (router/networks_by_cidr.hpp).
struct NetworkPlaces {
  std::string_view in_field = {};  // a field of the body that holds one network or an array
  bool in_where = false;           // the filter `network_id` in the field `where`
  // The operations of a transaction, each according to its own route.
  bool in_operations = false;
  // A route does not set the next two members. They are derived from its pattern and parameters.
  bool in_path = false;   // /networks/{id}
  bool in_query = false;  // network_id
};

// One row of the route table. All string views must point to constants.
struct Route {
  http::Method method;
  // The path below the root of the API. It has at most two placeholders, and the first is {id}.
  std::string pattern;
  Handler* handler;
  Access access;
  Trait traits = Trait::none;

  // ---- The request. The router refuses all other parameters and fields. ----
  std::vector<std::string_view> parameters = {};
  std::vector<std::string_view> filters = {};  // the parameters that may be given several times
  // Recognizes further filters whose names cannot be listed. The handler must check them.
  bool (*is_other_filter)(const Route&, std::string_view name) = nullptr;
  // The body may be empty unless one of its fields is required or is in the example.
  std::vector<BodyField> body = {};
  std::size_t body_bytes_max = json_body_bytes_max;
  RouteOperation operation = {};
  NetworkPlaces networks = {};

  // ---- What only the OpenAPI document uses. ----
  std::string_view group = {};
  std::string_view summary = {};
  std::string_view required_parameter = {};
  // An accepted request header that `traits` does not already imply.
  std::string_view header = {};
  std::string_view body_types = {};  // with Trait::own_body, media types separated by spaces
  int status = 200;                  // the HTTP status on success
  // The body of the response: a schema such as "Vlan", an array such as "[]Vlan", or "@" followed
  // by media types separated by spaces. It is empty if the response has no body.
  std::string_view returns = {};
  std::vector<Problem> problems = {};  // The likely errors, apart from those that `traits` implies.

  bool has(Trait trait) const { return (traits | trait) == traits; }
  // Whether the router parses the body and passes it to the handler as Fields.
  bool has_json_body() const;
  bool needs_body() const;
  // Whether the route accepts a `vrf` parameter only to say which VRF a CIDR in the request belongs
  // to.
  bool has_vrf_for_cidr() const;
};

using Routes = std::vector<Route>;

// Adds the metadata filters that every type of object has, and `more`, to the route's parameters.
Route filtered(Route route, std::initializer_list<std::string_view> more);

// Adds the parameters, fields and problems that the route's traits imply.
Route with_implied_parts(Route route);

// ---- The following functions are defined in router/. ----

// The routes below /api/v1.
std::span<const Route> route_table();

// These return nullptr if there is no such route. The path includes /api/v1, and HEAD finds the
// route of GET.
const Route* find_route(http::Method method, std::string_view path);
const Route* find_route(const http::Request& request);

// Performs the checks that all routes share, and then calls the route's handler. The route need not
// be in route_table().
Action action_of(const Route& route, const http::Request& request, const Caller& caller,
                 std::string_view id, std::string_view inner_id = {},
                 std::optional<ipam::TimeMs> now = {}, bool is_netbox_strict = false);

// Parses the body if the route has fields. call_handler() checks the names of the fields.
Fields read_fields(const Route& route, const Call& call);

// Refuses unknown fields, reads `dry_run` and calls the handler. Handlers must be called only
// through this function.
Body call_handler(const Route& route, Call call, Fields fields);

}  // namespace api
