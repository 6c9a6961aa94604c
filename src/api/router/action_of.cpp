// Applies the rules that all routes of the native API and the NetBox API share. They cover the
// required role, the query parameters, the conditional headers, X-Ipam-Min-Revision and
// X-Ipam-Message.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "api/core/conditions.hpp"
#include "api/core/metadata_warnings.hpp"
#include "api/core/new_secrets.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/core/token_secret.hpp"
#include "api/router/idempotency.hpp"
#include "api/router/networks_by_cidr.hpp"
#include "base/ascii.hpp"

namespace api {
namespace {

// Returns true if the request may be the retry of a write. The role check is then left to the state
// machine. A retry must get its stored response even if the caller's grant has been deleted since
// the first request. The state machine still refuses an unauthorized write that is not a retry.
bool may_be_retry(const Route& route, const http::Request& request, const Caller& caller) {
  return caller.has_grants && route.has(Trait::keyed) &&
         ipam::includes(ipam::Role::editor, route.access.role.value_or(ipam::Role::admin)) &&
         request.header("Idempotency-Key") != nullptr;
}

Refusable<> check_route_access(const Route& route, const http::Request& request,
                               const Caller& caller) {
  if (!route.access.role) return {};
  const char* const advice = caller.identity.empty() ? "" : ipam::new_groups_advice;
  const auto who = [&] { return caller.is_person ? caller.actor : "the token " + caller.actor; };
  const ipam::Role needed = *route.access.role;
  if (caller.is_read_only && !caller.has_role(needed))
    return std::unexpected(
        problem(Problem::forbidden,
                fmt::format("this request needs the role {}, but this personal token is "
                            "read-only. Nothing was changed. Use a token that is not read-only",
                            ipam::to_string(needed))));
  if (!caller.has_role(needed) && !may_be_retry(route, request, caller)) {
    const bool is_partial = !ipam::includes(caller.role, caller.highest_role);
    return std::unexpected(problem(
        Problem::forbidden,
        fmt::format("this request needs the role {}{}; {} has {}the role {}{}",
                    needed == ipam::Role::allocator ? "editor or " : "", ipam::to_string(needed),
                    who(), is_partial ? "at most " : "",
                    ipam::to_string(is_partial ? caller.highest_role : caller.role), advice)));
  }
  if (caller.is_limited() && !route.access.for_limited)
    return std::unexpected(problem(
        Problem::forbidden,
        fmt::format("{} is limited to certain VRFs, but this request requires access to all VRFs{}",
                    who(), advice)));
  return {};
}

std::expected<std::uint64_t, http::Response> min_revision(const http::Request& request) {
  const std::string* const header = request.header("X-Ipam-Min-Revision");
  if (header == nullptr) return std::uint64_t{0};
  if (const auto revision = parse_whole_number(*header)) return *revision;
  return std::unexpected(
      problem(Problem::invalid_header,
              fmt::format("X-Ipam-Min-Revision must be a whole number, not {}", quoted(*header))));
}

// Refuses a compressed body (RFC 9110 §15.5.16). Unknown values of Content-Encoding are ignored,
// because some clients put a charset there.
Refusable<> check_uncompressed(const http::Request& request) {
  if (request.body.empty()) return {};
  bool is_compressed = request.body.starts_with("\x1f\x8b");  // RFC 1952 §2.3.1
  if (const std::string* const coding = request.header("Content-Encoding"))
    for (const std::string_view known : {"gzip", "x-gzip", "deflate", "br", "zstd", "compress"})
      is_compressed = is_compressed || base::equal_ignoring_case(*coding, known);
  if (!is_compressed) return {};
  http::Response response = problem(Problem::unsupported_media_type,
                                    "the body is compressed (gzip or the like): send it "
                                    "uncompressed and without a Content-Encoding header");
  response.headers.push_back({"Accept-Encoding", "identity"});
  return std::unexpected(response);
}

std::expected<Query, http::Response> read_query(const Route& route, const http::Request& request) {
  if (request.query.empty()) return Query();
  std::vector<std::string_view> known;
  known.reserve(route.parameters.size() + 2);
  known.assign(route.parameters.begin(), route.parameters.end());
  if (route.has(Trait::reads_data)) known.emplace_back("consistency");
  if (route.has_vrf_for_cidr()) known.emplace_back("vrf");
  const auto is_other_filter = [&route](std::string_view name) {
    return route.is_other_filter != nullptr && route.is_other_filter(route, name);
  };
  return Query::parse(request.query, known, route.filters, is_other_filter);
}

// Refuses a token's secret wherever a URL names a token or a user. A command would carry the secret
// into the Raft log and the stored outcomes, and the link to a list's next page would repeat it.
Refusable<> check_name_is_no_secret(const Route& route, std::string_view id, const Query& query) {
  const auto is_secret_name = [](const auto& parameter) {
    const auto& [name, value] = parameter;
    return (name == "user" || name == "actor" || name == "resource") && has_secret(value);
  };
  const bool is_in_path = has_secret(id) && route.pattern.ends_with("/tokens/{id}");
  if (!is_in_path && std::ranges::none_of(query.pairs(), is_secret_name)) return {};
  return std::unexpected(invalid_parameter(
      secret_refusal(route.method == http::Method::delete_, "GET /api/v1/whoami")));
}

// Returns the command in the action, or nullptr if the action has none.
ipam::Command* command_in_action(Body& body) {
  if (auto* const write = std::get_if<Write>(&body)) return &write->command;
  if (auto* const issue = std::get_if<IssueToken>(&body)) return &issue->command;
  return nullptr;
}

// Copies the X-Ipam-Message header into the command. Reads ignore the header.
void set_write_message(const http::Request& request, Body& body) {
  const std::string* const header = request.header("X-Ipam-Message");
  if (header == nullptr || header->empty()) return;
  TextCheck checked;
  // Refuse a message for a membership change. Such a change has no command that could store the
  // message.
  if (std::holds_alternative<ChangeMembers>(body))
    checked = std::unexpected(
        "a change of the cluster's members or leader cannot have a message. Remove the "
        "header X-Ipam-Message");
  if (ipam::Command* const command = command_in_action(body)) {
    if (http::percent_decode(*header, command->message))
      checked = check_text("X-Ipam-Message", command->message, ipam::write_message_bytes_max);
    else
      checked = std::unexpected(
          "X-Ipam-Message must be percent-encoded UTF-8 without %00. Write % as %25");
  }
  if (!checked) body = Answer{problem(Problem::invalid_header, checked.error())};
}

// Copies the caller's name, token and groups into the command, for the audit log and the permission
// checks.
void set_caller(const Caller& caller, Body& body) {
  ipam::Command* const command = command_in_action(body);
  if (auto* const stream = std::get_if<Watch>(&body)) stream->caller = caller;
  if (auto* const change = std::get_if<ChangeMembers>(&body)) change->actor = caller.actor;
  if (command == nullptr) return;
  command->actor = caller.actor;
  command->token = caller.token;
  command->groups = caller.granted_groups;
}

// Adds the caller, the message, the conditional headers and the idempotency key to the action that
// the handler returned.
void finish_action(const Route& route, const Conditions& conditions, const http::Request& request,
                   const Caller& caller, Body& body) {
  set_caller(caller, body);
  set_write_message(request, body);
  // Service reports and members are stored without a command, so propose() does not see them.
  if ((std::holds_alternative<UseServices>(body) || std::holds_alternative<ChangeMembers>(body)) &&
      !request.body.empty() && (has_secret(request.body) || has_secret(request.path)))
    body = Answer{problem(Problem::invalid_field, secret_complaint("the request"))};
  if (conditions.are_given())
    body = route.method == http::Method::get ? with_conditions(route, conditions, std::move(body))
                                             : with_precondition(conditions, std::move(body));
  set_idempotency_key(route, request, caller, body);
  // propose() adds these warnings, and a plain write would bypass it.
  if (auto* const write = std::get_if<Write>(&body);
      write != nullptr && write->is_plain() && may_have_metadata_warnings(write->command.body))
    write->run = propose_and_render;
}

Body body_of_action(const Route& route, const http::Request& request, const Caller& caller,
                    std::string_view id, std::string_view inner_id,
                    std::optional<ipam::TimeMs> now, bool is_netbox_strict) {
  const auto query = read_query(route, request);
  if (!query) return Answer{query.error()};
  if (auto checked = check_name_is_no_secret(route, id, *query); !checked)
    return Answer{checked.error()};
  const auto consistency = query->consistency();
  if (!consistency) return Answer{consistency.error()};
  const auto conditions = Conditions::read(request);
  if (!conditions) return Answer{conditions.error()};
  if (auto checked = check_uncompressed(request); !checked) return Answer{checked.error()};
  const Call call{request, id, *query, *consistency, caller, inner_id, nullptr, now,
                  is_netbox_strict};
  Fields fields = read_fields(route, call);
  if (has_cidrs(route, call, fields))
    return with_networks_by_cidr(route, call, std::move(fields),
                                 std::bind_front(finish_action, std::cref(route), *conditions));
  if (query->find("vrf") != nullptr && route.has_vrf_for_cidr())
    return Answer{invalid_parameter(
        "vrf can be used only if the network is given by its CIDR, not by its id")};
  Body body = call_handler(route, call, std::move(fields));
  finish_action(route, *conditions, request, caller, body);
  return body;
}

}  // namespace

Action action_of(const Route& route, const http::Request& request, const Caller& caller,
                 std::string_view id, std::string_view inner_id, std::optional<ipam::TimeMs> now,
                 bool is_netbox_strict) {
  if (auto checked = check_route_access(route, request, caller); !checked)
    return {0, Answer{checked.error()}, &route};
  const auto revision = min_revision(request);
  if (!revision) return {0, Answer{revision.error()}, &route};
  Action action{*revision,
                body_of_action(route, request, caller, id, inner_id, now, is_netbox_strict), &route,
                caller.token};
  if (caller.has_grants && !proposes_command(action.body))
    action.grantee = std::make_shared<const Caller>(caller);
  return action;
}

}  // namespace api
