// Tokens: who may use this API. {id} is the id or the name. No answer but the one to POST has the
// secret, and none its hash.
#include "api/routes/access/tokens.hpp"

#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/core/token_secret.hpp"
#include "ipam/rules/limits.hpp"

namespace api {

ipam::Command IssueToken::command_for(std::string_view secret) const {
  ipam::Command completed = command;
  const auto set_hash = [secret](auto& body) {
    if constexpr (requires { body.hash; })
      body.hash = base::sha256(secret);
    else
      ASSERT(false);
  };
  std::visit(set_hash, completed.body);
  return completed;
}

void write_token(JsonWriter& json, const ipam::Token& token, std::string_view secret) {
  const auto moment = [&json](std::string_view name, const std::optional<ipam::TimeMs>& value) {
    if (value)
      json.moment(name, *value);
    else
      json.null(name);
  };
  json.begin_object();
  json.id("id", token.id);
  json.text("name", token.name);
  json.text("role", ipam::to_string(token.role));
  json.key("vrfs");
  json.begin_array();
  for (const ipam::VrfId vrf : token.vrfs) json.id(vrf);
  json.end_array();
  json.key("groups");
  json.begin_array();
  for (const std::string& group : token.groups) json.text(group);
  json.end_array();
  json.moment("created_at", token.created_at);
  moment("expires_at", token.expires_at);
  moment("last_used_at", token.last_used_at);
  if (token.owner || token.created_by)
    json.text("created_by", token.owner ? token.owner->name : token.created_by->name);
  if (token.created_by && token.created_by->account != ipam::AccountState::active)
    json.text("creator_account", ipam::to_string(token.created_by->account));
  if (token.is_suspended()) json.text("suspended", ipam::to_string(token.owner->account));
  if (token.owner) {
    json.text("kind", token.is_session() ? "session" : "personal");
    json.text("user", token.owner->name);
    json.text("subject", token.owner->subject);
    json.boolean("read_only", token.owner->is_read_only);
  }
  if (!secret.empty()) json.text("secret", secret);
  json.end_object();
}

http::Response token_not_found(std::string_view id) {
  return problem(Problem::token_not_found,
                 "token not found: " + std::string(id.substr(0, quoted_bytes_max)));
}

ipam::TokenReference parse_token(std::string_view text) {
  if (const auto id = ipam::parse_token_id(text)) return *id;
  return std::string(text);
}

http::Response render_created_token(const ipam::Outcome& outcome, const std::string& secret) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* token = std::get_if<ipam::Token>(&outcome);
  ASSERT(token);
  std::string body;
  JsonWriter json(body);
  write_token(json, *token, secret);
  const std::string collection = token->owner ? "/api/v1/whoami/tokens/" : "/api/v1/tokens/";
  http::Response response = created(collection + ipam::to_string(token->id), std::move(body));
  response.headers.push_back({"Cache-Control", "no-store"});
  return response;
}

http::Response render_revoked_token(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  return no_content();
}

Body revocation(std::string_view id, ipam::Command command) {
  if (id.size() > ipam::token_name_bytes_max) return Answer{token_not_found(id)};
  Write write{std::move(command), render_revoked_token};
  // A secret without its prefix is a valid name, so it is proposed only if a token has that name.
  if (has_secret("ipam_" + std::string(id)))
    write.run = [name = std::string(id)](Steps& steps, Write& self) {
      bool is_name = false;
      steps.state().for_each_token([&](const ipam::Token& one) { is_name |= one.name == name; });
      if (!is_name)
        self.early_response = problem(Problem::token_not_found,
                                      "token not found, so nothing was revoked. Give the token's "
                                      "name or ID, not its secret");
      return propose_and_render(steps, self);
    };
  return write;
}

std::string read_token_name(Fields& fields, bool is_personal) {
  std::string name = fields.unchecked_text("name").value_or("");
  if (auto checked = check_tag("name", name); !checked)
    fields.complain(Problem::invalid_field, checked.error());
  else if (name.size() > ipam::token_name_bytes_max)
    fields.complain(Problem::invalid_field, "name must have at most 128 bytes");
  else if (name.find('/') != std::string::npos)
    fields.complain(Problem::invalid_field, "name must not have a slash");
  else if (ipam::parse_token_id(name))
    fields.complain(Problem::invalid_field, "name must not look like an id (token-7)");
  else if (!is_personal && ipam::is_reserved_actor(name))
    fields.complain(Problem::invalid_field, "name must not be 'system' or 'cli'");
  return name;
}

namespace {

ipam::Role read_role(Fields& fields) {
  const std::string text = fields.unchecked_text("role").value_or("");
  const auto role = ipam::parse_role(text);
  if (!role)
    fields.complain(Problem::invalid_field,
                    fmt::format("\"role\" must be viewer, allocator, editor, admin or backup, "
                                "not {}",
                                quoted(text)));
  return role.value_or(ipam::Role::viewer);
}

Body list_tokens(const Call& call) {
  const auto all = call.query.boolean("all");
  if (!all) return Answer{all.error()};
  if (*all) return list_matching_tokens(call.consistency, [](const ipam::Token&) { return true; });
  return Read{call.consistency, [](const ipam::StateMachine& state) {
                std::string body;
                JsonWriter json(body);
                json.begin_array();
                state.for_each_token([&](const ipam::Token& token) {
                  if (!token.owner) write_token(json, token);
                });
                json.end_array();
                return json_response(200, std::move(body));
              }};
}

Body create_token(const Call& call) {
  Fields& fields = call.fields();
  ipam::CreateToken command;
  command.name = read_token_name(fields);
  command.role = read_role(fields);
  for (const std::string& vrf : fields.texts("vrfs", ipam::token_vrfs_max))
    command.vrfs.push_back(parse_vrf(vrf));
  command.groups = fields.texts("groups", ipam::token_groups_max);
  for (const std::string& group : command.groups)
    if (auto checked = check_text("groups", group, ipam::group_name_bytes_max); !checked)
      fields.refuse("groups", checked.error());
  command.ttl_seconds = read_ttl(fields);
  command.expires_at = read_expires_at(fields);
  if (command.ttl_seconds && command.expires_at)
    fields.complain(Problem::invalid_field, "give ttl or expires_at, not both");
  if (command.role == ipam::Role::admin && !command.vrfs.empty())
    fields.complain(Problem::invalid_field, "an admin token cannot be limited to VRFs: leave out "
                                             "vrfs");
  if (command.role == ipam::Role::backup && !command.vrfs.empty())
    fields.complain(Problem::invalid_field, "a backup token cannot be limited to VRFs, because a "
                                             "backup contains the data of all VRFs");
  if (fields.problem()) return Answer{*fields.problem()};
  return IssueToken{{.body = std::move(command)}, render_created_token};
}

Body get_token(const Call& call) {
  return Read{call.consistency, [name = std::string(call.id)](const ipam::StateMachine& state) {
                const ipam::Token* const token = state.token(parse_token(name));
                if (!token) return token_not_found(name);
                std::string body;
                JsonWriter json(body);
                write_token(json, *token);
                return json_response(200, std::move(body));
              }};
}

Body revoke_token(const Call& call) {
  return revocation(call.id, {.body = ipam::RevokeToken{parse_token(call.id)}});
}

}  // namespace

Routes token_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/tokens",
       .handler = list_tokens,
       .access = for_admins,
       .traits = Trait::reads_data,
       .parameters = {"all"},
       .group = "tokens",
       .summary = "List the tokens of programs, or all credentials, sorted by ID",
       .returns = "[]Token"},
      {.method = http::Method::post,
       .pattern = "/tokens",
       .handler = create_token,
       .access = for_admins,
       .traits = Trait::changes_access,
       .body = {required("name"), required("role"), "vrfs", "groups", "ttl", "ttl_hours",
                "expires_at"},
       .group = "tokens",
       .summary = "Create a token and return its secret, which is shown only once",
       .header = "X-Ipam-Message",
       .status = 201,
       .returns = "NewToken",
       .problems = {invalid_field, invalid_argument, vrf_not_found, token_exists, too_many_tokens}},
      {.method = http::Method::get,
       .pattern = "/tokens/{id}",
       .handler = get_token,
       .access = for_admins,
       .traits = Trait::reads_data,
       .group = "tokens",
       .summary = "Get a token by ID or name",
       .returns = "Token",
       .problems = {token_not_found}},
      {.method = http::Method::delete_,
       .pattern = "/tokens/{id}",
       .handler = revoke_token,
       .access = for_admins,
       .traits = Trait::keyed | Trait::changes_access,
       .group = "tokens",
       .summary = "Revoke a token",
       .status = 204,
       .problems = {token_not_found}},
  };
}

}  // namespace api
