// The declaration of API routes. Each route is declared once, as a Route next to its handler. The
// router, the OpenAPI document, transactions and the client all read these declarations.
// router/table.cpp joins them into one constant table, which any thread can use.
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

// The callers that may use a route. There is no default constructor, so a route that does not
// declare its access does not compile.
struct Access {
  // The minimum role that the caller needs. If it is nullopt, the route needs no authentication.
  std::optional<ipam::Role> role;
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
enum class Trait : std::uint16_t {
  none = 0,
  // The route reads replicated data and changes nothing. It accepts `consistency`.
  reads_data = 1U << 0U,
  // The write is applied only once for each Idempotency-Key, so a client may send it again.
  keyed = 1U << 1U,
  // Repeating the write is harmless, even without an Idempotency-Key.
  repeatable = 1U << 2U,
  // The router marks the handler's Write as a dry run if the request sets `dry_run`.
  dry_run = 1U << 3U,
  // The route accepts If-Match.
  if_match = 1U << 4U,
  // The route accepts If-None-Match, because its ETag covers everything in the response.
  if_none_match = 1U << 5U,
  // The handler parses the request body itself, so the router passes it no Fields.
  own_body = 1U << 6U,
  // If peers must authenticate, the route gives a stranger no access to data. A server without
  // tokens then lets other machines use it, although they lack its role.
  guarded_by_peer_auth = 1U << 7U,
  // The route changes tokens or grants. That outlives the time in which a server requires no
  // tokens, so such a server demands the file local.token.
  changes_access = 1U << 8U,

  // Every write to the address plan has these traits.
  plan_write = keyed | dry_run,
};

constexpr Trait operator|(Trait left, Trait right) {
  return static_cast<Trait>(static_cast<unsigned>(left) | static_cast<unsigned>(right));
}

// A field of a JSON request body. The handler must validate the value itself, even if `is_required`
// is true.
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
  // The name of the operation, such as "vlan.update". It is empty if transactions cannot use the
  // route.
  std::string_view name = {};
  // A dummy id that is valid for the last placeholder of the route's pattern. It stands in for the
  // real id if the operation refers to the result of an earlier operation.
  std::string_view example_id = {};
  // The field of the operation that holds the id for that placeholder.
  std::string_view id_field = "id";
};

// The parts of a request in which a network may be given by its CIDR. The router replaces each CIDR
// by an id before it calls the handler (router/networks_by_cidr.hpp).
struct NetworkPlaces {
  // The name of a body field that holds a network or an array of networks.
  std::string_view in_field = {};
  // True if the filter `network_id` in the body field `where` accepts a CIDR.
  bool in_where = false;
  // True if the operations of a transaction accept CIDRs. The route of each operation defines
  // where.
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
  // Returns true if `name` is an additional filter. It is for filter names that cannot be listed in
  // advance. The handler must validate these filters.
  bool (*is_other_filter)(const Route&, std::string_view name) = nullptr;
  // The fields of the JSON request body. A request may omit the body unless a field has
  // `is_required` or `is_in_example` set.
  std::vector<BodyField> body = {};
  std::size_t body_bytes_max = json_body_bytes_max;
  RouteOperation operation = {};
  NetworkPlaces networks = {};

  // ---- Only the OpenAPI document uses the following members. ----
  std::string_view group = {};
  std::string_view summary = {};
  std::string_view required_parameter = {};
  // The name of an additional request header that the route accepts. Headers that follow from
  // `traits` are not given here.
  std::string_view header = {};
  // The media types accepted for the request body, separated by spaces. Only routes with
  // Trait::own_body set this.
  std::string_view body_types = {};
  int status = 200;                  // the HTTP status on success
  // The body of the response: a schema such as "Vlan", an array such as "[]Vlan", or "@" followed
  // by media types separated by spaces. It is empty if the response has no body.
  std::string_view returns = {};
  // The errors that the route is likely to return. Errors that follow from `traits` are not listed
  // here.
  std::vector<Problem> problems = {};

  bool has(Trait trait) const { return (traits | trait) == traits; }
  // Whether the router parses the body and passes it to the handler as Fields.
  bool has_json_body() const;
  bool needs_body() const;
  // Returns true if the route's `vrf` parameter serves only to look up a network by its CIDR.
  bool has_vrf_for_cidr() const;
};

using Routes = std::vector<Route>;

struct RouteMatch {
  const Route* route = nullptr;  // nullptr if no route matches
  // The values of the placeholders, which are views into the path. Unused ones are empty.
  std::string_view id = {};
  std::string_view inner_id = {};
};

// Returns the route with added filter parameters: the metadata filters that all object types share,
// and the filters in `more`.
Route filtered(Route route, std::initializer_list<std::string_view> more);

// Adds the parameters, fields and problems that the route's traits imply.
Route with_implied_parts(Route route);

// ---- The following functions are defined in router/. ----

// The routes below /api/v1.
std::span<const Route> route_table();

// These return the route for a request, or nullptr if there is none. `path` includes /api/v1. A
// HEAD request gets the GET route.
const Route* find_route(http::Method method, std::string_view path);
const Route* find_route(const http::Request& request);

// These are the two halves of route(), for a caller that needs the route before the body arrives.
RouteMatch match_native_route(http::Method method, std::string_view path);
Action route_matched(const RouteMatch& found, const http::Request& request,
                     const Identity& identity, std::optional<ipam::TimeMs> now);

// Performs the checks that all routes share, and then calls the route's handler. The route need not
// be in route_table().
Action action_of(const Route& route, const http::Request& request, const Caller& caller,
                 std::string_view id, std::string_view inner_id = {},
                 std::optional<ipam::TimeMs> now = {}, bool is_netbox_strict = false);

// Parses the body if the route has fields. call_handler() checks the names of the fields.
Fields read_fields(const Route& route, const Call& call);

// Refuses unknown fields, reads `dry_run` and calls the handler. Handlers must be called only
// through this function.
Body call_handler(const Route& route, Call call, Fields&& fields);

}  // namespace api
