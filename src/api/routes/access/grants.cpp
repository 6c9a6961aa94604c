// The routes of grants, and GET /whoami, which tells a caller what its token and grants allow.
#include "api/routes/access/grants.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/query/network_name.hpp"
#include "ipam/index/access/permissions.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/rules/limits.hpp"

namespace api {
namespace {

// Writes one field of a grant's scope. An empty string is written as null.
void write_scope_part(JsonWriter& json, std::string_view key, std::string_view value) {
  if (value.empty())
    json.null(key);
  else
    json.text(key, value);
}

void write_grant(JsonWriter& json, const ipam::Grant& grant, std::string_view site,
                 std::string_view tenant) {
  json.begin_object();
  json.id("id", grant.id);
  json.text("group", grant.group);
  json.text("role", ipam::to_string(grant.role));
  json.key("vrfs");
  json.begin_array();
  for (const ipam::VrfId vrf : grant.vrfs) json.id(vrf);
  json.end_array();
  write_scope_part(json, "within", grant.within ? ipam::to_string(*grant.within) : "");
  write_scope_part(json, "site", site);
  write_scope_part(json, "tenant", tenant);
  json.moment("created_at", grant.created_at);
  if (grant.doubt) json.boolean("unknown_group", true);
  if (grant.doubt && !grant.doubt->spelling.empty())
    json.text("directory_spelling", grant.doubt->spelling);
  json.end_object();
}

void write_grant(JsonWriter& json, const ipam::Grant& grant, const ipam::StateMachine& state) {
  const auto name_of = [&state](ipam::LabelId id) {
    const auto label = state.catalog().labels().find(id);
    return label ? label->name : std::string();
  };
  write_grant(json, grant, name_of(grant.site), name_of(grant.tenant));
}

http::Response grant_not_found(std::string_view id) {
  return problem(Problem::grant_not_found,
                 "grant not found: " + std::string(id.substr(0, quoted_bytes_max)));
}

using OptionalNetwork = std::expected<std::optional<NetworkName>, http::Response>;

// Reads the parameter `network`, which is an id or a CIDR. The parameter `vrf` can give the VRF of
// a CIDR.
OptionalNetwork read_network_parameter(const Call& call) {
  const std::string* const text = call.query.find("network");
  const std::string* const vrf = call.query.find("vrf");
  if (text == nullptr && vrf == nullptr) return std::optional<NetworkName>();
  const auto id = text != nullptr ? ipam::parse_network_id(*text) : std::nullopt;
  if (vrf != nullptr && (text == nullptr || id))
    return std::unexpected(
        invalid_parameter("vrf can be used only together with a CIDR in network"));
  if (id) return std::optional(NetworkName(call.caller, *id));
  const auto prefix = parse_cidr(*text);
  if (!prefix) return std::unexpected(invalid_cidr(prefix.error()));
  return std::optional(NetworkName(call.caller, *prefix,
                                   vrf != nullptr ? std::optional(parse_vrf(*vrf)) : std::nullopt));
}

// Looks up the network that the parameter `network` names, and responds with the result of
// `render`. `render` receives the network's ipam::Position, or nullopt if the parameter is absent.
template <class Render>
Body read_with_position(const Call& call, Consistency consistency, Render render) {
  auto name = read_network_parameter(call);
  if (!name) return Answer{name.error()};
  return Read{consistency, [network = *std::move(name), render](const ipam::StateMachine& state) {
                std::optional<ipam::Position> position;
                if (network) {
                  const auto found = network->find(state);
                  if (!found) return found.error();
                  position = state.position(**found);
                }
                return json_response(200, render(state, position));
              }};
}

Body list_grants(const Call& call) {
  return read_with_position(
      call, call.consistency,
      [](const ipam::StateMachine& state, const std::optional<ipam::Position>& position) {
        std::string body;
        JsonWriter json(body);
        json.begin_array();
        for (const auto& entry : state.grants().all())
          if (!position || ipam::covers(entry.second, *position))
            write_grant(json, entry.second, state);
        json.end_array();
        return body;
      });
}

Body get_grant(const Call& call) {
  const auto id = ipam::parse_id<ipam::GrantId>(call.id);
  if (!id) return Answer{grant_not_found(call.id)};
  return Read{call.consistency, [id = *id](const ipam::StateMachine& state) {
                const ipam::Grant* const grant = state.grants().find(id);
                if (grant == nullptr) return grant_not_found(ipam::to_string(id));
                return json_response(200, grant_json(*grant, state));
              }};
}

// Reads one field of a grant's scope. An empty value is refused, because it would silently widen
// the grant. An unset variable in a script could produce such a value.
std::string read_scope_text(Fields& fields, std::string_view name, std::size_t bytes_max) {
  std::string text = fields.text(name, bytes_max);
  if (fields.has(name) && text.empty())
    fields.refuse(name, fmt::format("{} must not be empty; omit it instead", name));
  return text;
}

ipam::CreateGrant read_grant(Fields& fields) {
  ipam::CreateGrant command{.group = fields.text("group", ipam::group_name_bytes_max)};
  const std::string role = fields.unchecked_text("role").value_or("");
  if (const auto known = ipam::parse_role(role))
    command.role = *known;
  else
    fields.refuse("role", fmt::format("role must be viewer, allocator, editor or admin, not {}",
                                      quoted(role)));
  for (const std::string& vrf : fields.texts("vrfs", ipam::token_vrfs_max))
    command.vrfs.push_back(parse_vrf(vrf));
  if (const auto within = fields.unchecked_text("within")) {
    if (const auto prefix = parse_cidr(*within))
      command.within = *prefix;
    else
      fields.complain(Problem::invalid_cidr, prefix.error());
  }
  command.site = read_scope_text(fields, "site", ipam::label_name_bytes_max);
  command.tenant = read_scope_text(fields, "tenant", ipam::label_name_bytes_max);
  if (const auto checked = ipam::check_limits(command, ipam::command_version_latest); !checked)
    fields.complain(Problem::invalid_field, checked.error().detail);
  return command;
}

// The outcome has only the ids of the labels, so the response takes their names from the request.
http::Response render_created_grant(const ipam::Outcome& outcome, const std::string& site,
                                    const std::string& tenant) {
  if (const auto* const error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto& grant = std::get<ipam::Grant>(outcome);
  std::string body;
  JsonWriter json(body);
  write_grant(json, grant, site, tenant);
  return created("/api/v1/grants/" + ipam::to_string(grant.id), std::move(body));
}

Body create_grant(const Call& call) {
  const ipam::CreateGrant command = read_grant(call.fields());
  if (const auto& refusal = call.fields().problem()) return Answer{*refusal};
  return Write{{.body = command}, [command](const ipam::Outcome& outcome) {
                 return render_created_grant(outcome, command.site, command.tenant);
               }};
}

Body delete_grant(const Call& call) {
  const auto id = ipam::parse_id<ipam::GrantId>(call.id);
  if (!id) return Answer{grant_not_found(call.id)};
  return Write{{.body = ipam::DeleteGrant{*id}}, [](const ipam::Outcome& outcome) {
                 const auto* const error = std::get_if<ipam::Error>(&outcome);
                 return error != nullptr ? problem(*error) : no_content();
               }};
}

// Writes the role and VRFs of the token itself. `token` is nullptr if the token was revoked during
// the request.
void write_own_grant(JsonWriter& json, const ipam::Token* token) {
  if (token == nullptr) return;
  json.key("token");
  json.begin_object();
  json.text("role", ipam::to_string(token->role));
  json.key("vrfs");
  json.begin_array();
  for (const ipam::VrfId vrf : token->vrfs) json.id(vrf);
  json.end_array();
  json.end_object();
}

std::string caller_json(const Caller& caller, const ipam::StateMachine& state,
                        const std::optional<ipam::Position>& position) {
  const ipam::Permissions permissions = caller.permissions(state);
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.text("user", caller.actor);
  json.text("role", ipam::to_string(caller.role));
  json.key("vrfs");
  json.begin_array();
  for (const ipam::VrfId vrf : caller.vrfs) json.id(vrf);
  json.end_array();
  json.key("groups");
  json.begin_array();
  for (const std::string& group : caller.group_names(state)) json.text(group);
  json.end_array();
  json.key("grants");
  json.begin_array();
  for (const ipam::Grant* const grant : permissions.grants()) write_grant(json, *grant, state);
  json.end_array();
  // The token's own role and VRFs act as an additional grant. They are written separately, because
  // the fields `role` and `vrfs` above do not show them.
  if (caller.has_grants && caller.token && caller.identity.empty())
    write_own_grant(json, state.token(caller.token));
  if (!caller.identity.empty())
    json.text("credential", caller.is_session ? "session" : "personal_token");
  const ipam::Token* const token = caller.token ? state.token(caller.token) : nullptr;
  if (token != nullptr && token->expires_at) json.moment("expires_at", *token->expires_at);
  if (position)
    json.text("permission",
              ipam::to_string(caller.has_grants ? permissions.role_at(*position) : caller.role));
  json.end_object();
  return body;
}

// Without the parameter `network`, this route reads only the local state, so that it also works
// without a quorum.
Body get_whoami(const Call& call) {
  const bool has_network = call.query.find("network") != nullptr;
  return read_with_position(call, has_network ? call.consistency : Consistency::stale,
                            [caller = call.caller](const ipam::StateMachine& state,
                                                   const std::optional<ipam::Position>& position) {
                              return caller_json(caller, state, position);
                            });
}

}  // namespace

std::string grant_json(const ipam::Grant& grant, const ipam::StateMachine& state) {
  std::string body;
  JsonWriter json(body);
  write_grant(json, grant, state);
  return body;
}

Routes grant_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/whoami",
       .handler = get_whoami,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"network", "vrf"},
       .group = "tokens",
       .summary = "Get your user name and permissions",
       .returns = "Caller",
       .problems = {Problem::network_not_found}},
      {.method = http::Method::get,
       .pattern = "/grants",
       .handler = list_grants,
       .access = for_admins,
       .traits = Trait::reads_data,
       .parameters = {"network", "vrf"},
       .group = "grants",
       .summary = "List grants, sorted by ID",
       .returns = "[]Grant",
       .problems = {Problem::network_not_found}},
      {.method = http::Method::post,
       .pattern = "/grants",
       .handler = create_grant,
       .access = for_admins,
       .traits = Trait::keyed | Trait::dry_run | Trait::changes_access,
       .body = {required("group"), required("role"), "vrfs", in_example("within"), "site",
                "tenant"},
       .group = "grants",
       .summary = "Give a role to a group",
       .status = 201,
       .returns = "Grant",
       .problems = {invalid_field, Problem::vrf_not_found, label_not_found, grant_exists,
                    too_many_grants}},
      {.method = http::Method::get,
       .pattern = "/grants/{id}",
       .handler = get_grant,
       .access = for_admins,
       .traits = Trait::reads_data,
       .group = "grants",
       .summary = "Get a grant",
       .returns = "Grant",
       .problems = {Problem::grant_not_found}},
      {.method = http::Method::delete_,
       .pattern = "/grants/{id}",
       .handler = delete_grant,
       .access = for_admins,
       .traits = Trait::keyed | Trait::changes_access,
       .group = "grants",
       .summary = "Delete a grant",
       .status = 204,
       .problems = {Problem::grant_not_found}},
  };
}

}  // namespace api
