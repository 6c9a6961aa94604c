// The routes for signing in and out, and for the sessions and personal tokens of people.
#include <fmt/format.h>

#include <algorithm>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/routes/access/tokens.hpp"
#include "base/ascii.hpp"

namespace api {
namespace {

// The maximum length of an authorization code. Codes from Microsoft Entra ID have more than 1,000
// characters.
constexpr std::size_t code_bytes_max = 8192;
constexpr std::size_t verifier_bytes_max = 128;  // RFC 7636 §4.1
// Active Directory allows passwords of 256 characters, each of which can take four bytes.
constexpr std::size_t credential_bytes_max = 1024;

Body start_sign_in(const Call& call) {
  if (call.fields().problem()) return Answer{*call.fields().problem()};
  return AskProvider{};
}

// Reads a field that holds a secret. The error message never quotes the value.
std::string read_sign_in_secret(Fields& fields, std::string_view name, std::size_t bytes_max) {
  std::string text = fields.unchecked_text(name).value_or("");
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  if (text.empty() || text.size() > bytes_max || !std::ranges::all_of(text, is_printable))
    fields.refuse(name,
                  fmt::format("{} must have 1 to {} printable ASCII characters", name, bytes_max));
  return text;
}

Body finish_sign_in(const Call& call) {
  Fields& fields = call.fields();
  AskProvider ask{.step = AskProvider::Step::code,
                  .code = read_sign_in_secret(fields, "code", code_bytes_max),
                  .verifier = read_sign_in_secret(fields, "verifier", verifier_bytes_max)};
  if (fields.problem()) return Answer{*fields.problem()};
  return ask;
}

// The error message never quotes the value, because people also type passwords into the wrong
// field. A directory that is written in C could take a zero byte for the end of the value.
std::string read_credential(Fields& fields, std::string_view name) {
  std::string text = fields.unchecked_text(name).value_or("");
  if (text.empty() || text.size() > credential_bytes_max || text.contains('\0'))
    fields.refuse(name, fmt::format("{} must have 1 to {} bytes, none of which is zero", name,
                                    credential_bytes_max));
  return text;
}

Body sign_in_with_password(const Call& call) {
  Fields& fields = call.fields();
  AskProvider ask{.step = AskProvider::Step::password,
                  .user = read_credential(fields, "user"),
                  .password = read_credential(fields, "password")};
  if (fields.problem()) return Answer{*fields.problem()};
  return ask;
}

Answer needs_credential(std::string_view credential) {
  return {problem(
      Problem::forbidden,
      fmt::format("this request needs {}; sign in to the web UI with your account", credential))};
}

Body sign_out(const Call& call) {
  if (call.fields().problem()) return Answer{*call.fields().problem()};
  if (!call.caller.is_session) return needs_credential("a session");
  return Write{{.body = ipam::RevokeOwnToken{call.caller.token}}, render_revoked_token};
}

Body list_own_tokens(const Call& call) {
  if (call.caller.identity.empty()) return needs_credential("a session or a personal token");
  return Read{call.consistency, [identity = call.caller.identity](const ipam::StateMachine& state) {
                std::string body;
                JsonWriter json(body);
                json.begin_array();
                for (const ipam::Token* const token : state.tokens_of_person(identity))
                  if (!token->is_session()) write_token(json, *token);
                json.end_array();
                return json_response(200, std::move(body));
              }};
}

Body create_own_token(const Call& call) {
  Fields& fields = call.fields();
  const std::uint64_t seconds_max = call.caller.personal_token_seconds;
  ipam::CreatePersonalToken command{.name = read_token_name(fields, /*is_personal=*/true),
                                    .is_read_only = fields.boolean("read_only").value_or(false),
                                    .ttl_seconds = read_ttl(fields).value_or(seconds_max)};
  if (fields.problem()) return Answer{*fields.problem()};
  if (!call.caller.is_session) return needs_credential("a session");
  if (seconds_max == 0)
    return Answer{problem(Problem::forbidden,
                          "this server does not allow personal tokens, because its "
                          "--personal-token-lifetime is 0")};
  if (command.ttl_seconds > seconds_max) {
    fields.refuse("ttl", fmt::format("a personal token can be valid for at most {} seconds, which "
                                     "is the server's --personal-token-lifetime",
                                     seconds_max));
    return Answer{*fields.problem()};
  }
  return IssueToken{{.body = std::move(command)}, render_created_token};
}

Body revoke_own_token(const Call& call) {
  if (call.caller.identity.empty()) return needs_credential("a session or a personal token");
  return revocation(call.id, {.body = ipam::RevokeOwnToken{parse_token(call.id)}});
}

std::expected<std::string, http::Response> read_user_parameter(const Call& call) {
  const std::string* const user = call.query.find("user");
  if (user == nullptr || user->empty())
    return std::unexpected(
        invalid_parameter("the user parameter is required, and must name a person"));
  if (auto checked = check_text("user", *user, ipam::subject_bytes_max); !checked)
    return std::unexpected(invalid_parameter(checked.error()));
  return *user;
}

// A search ignores letter case. A revocation does not, because that could affect another person.
bool matches_user(const ipam::TokenOwner& owner, std::string_view user) {
  return user.empty() || owner.subject == user || base::equal_ignoring_case(owner.name, user);
}

Body list_tokens_of_person(const Call& call) {
  std::expected<std::string, http::Response> user = std::string();
  if (call.query.find("user") != nullptr) user = read_user_parameter(call);
  if (!user) return Answer{user.error()};
  return list_matching_tokens(call.consistency, [name = *user](const ipam::Token& token) {
    return token.owner && matches_user(*token.owner, name);
  });
}

Body revoke_tokens_of_person(const Call& call) {
  const auto user = read_user_parameter(call);
  if (!user) return Answer{user.error()};
  return Write{{.body = ipam::RevokePerson{*user}}, render_revoked_token};
}

}  // namespace

Routes people_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/sign-in/start",
       .handler = start_sign_in,
       .access = for_everybody,
       .group = "sign-in",
       .summary = "Get the URL at which a person signs in",
       .returns = "SignInStart",
       .problems = {sign_in_off, provider_failed}},
      {.method = http::Method::post,
       .pattern = "/sign-in",
       .handler = finish_sign_in,
       .access = for_everybody,
       .body = {required("code"), required("verifier")},
       .group = "sign-in",
       .summary = "Exchange the provider's code for a session cookie",
       .returns = "Session",
       .problems = {invalid_field, sign_in_off, provider_failed, unauthenticated, forbidden}},
      {.method = http::Method::post,
       .pattern = "/sign-in/password",
       .handler = sign_in_with_password,
       .access = for_everybody,
       .body = {required("user"), required("password")},
       .group = "sign-in",
       .summary = "Exchange a directory password for a session cookie",
       .returns = "Session",
       .problems = {invalid_field, sign_in_off, provider_failed, unauthenticated, forbidden,
                    too_many_attempts}},
      {.method = http::Method::post,
       .pattern = "/sign-out",
       .handler = sign_out,
       .access = for_viewers,
       .traits = Trait::repeatable,
       .group = "sign-in",
       .summary = "End your session and clear its cookie",
       .status = 204},
      {.method = http::Method::get,
       .pattern = "/whoami/tokens",
       .handler = list_own_tokens,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "sign-in",
       .summary = "List your personal tokens",
       .returns = "[]Token"},
      {.method = http::Method::post,
       .pattern = "/whoami/tokens",
       .handler = create_own_token,
       .access = for_viewers,
       .body = {required("name"), "read_only", "ttl", "ttl_hours"},
       .group = "sign-in",
       .summary = "Create a personal token and return its secret, which is shown only once",
       .header = "X-Ipam-Message",
       .status = 201,
       .returns = "NewToken",
       .problems = {invalid_field, token_exists, too_many_tokens}},
      {.method = http::Method::delete_,
       .pattern = "/whoami/tokens/{id}",
       .handler = revoke_own_token,
       .access = for_viewers,
       .traits = Trait::keyed,
       .group = "sign-in",
       .summary = "Revoke one of your personal tokens, by ID or name",
       .status = 204,
       .problems = {Problem::token_not_found}},
      {.method = http::Method::get,
       .pattern = "/people/tokens",
       .handler = list_tokens_of_person,
       .access = for_admins,
       .traits = Trait::reads_data,
       .parameters = {"user"},
       .group = "sign-in",
       .summary = "List the sessions and personal tokens of one person or of all people",
       .returns = "[]Token"},
      {.method = http::Method::delete_,
       .pattern = "/people/tokens",
       .handler = revoke_tokens_of_person,
       .access = for_admins,
       .traits = Trait::keyed | Trait::changes_access,
       .parameters = {"user"},
       .group = "sign-in",
       .summary = "Revoke all sessions and personal tokens of a person",
       .required_parameter = "user",
       .status = 204,
       .problems = {Problem::token_not_found}},
  };
}

}  // namespace api
