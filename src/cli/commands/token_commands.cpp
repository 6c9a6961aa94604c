#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "api/core/token_secret.hpp"
#include "base/ascii.hpp"
#include "base/shell_quoting.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/access_columns.hpp"
#include "cli/support/records.hpp"
#include "ipam/model/model.hpp"

namespace cli {

namespace {

// Derives the columns for people from those of any list of tokens.
std::vector<Column> token_columns_for_people(const std::vector<Column>& all) {
  const auto time = [](const std::string& title, const std::string& key, TimeDetail detail) {
    return Column{.title = title, .text = [key, detail](const boost::json::object& token) {
                    return shown_time(or_never(token, key), detail);
                  }};
  };
  std::vector<Column> columns;
  const auto add = [&](std::string_view title, bool is_secondary) {
    const auto found = std::ranges::find(all, title, &Column::title);
    if (found == all.end() || found->shown == Shown::csv_only) return;
    columns.push_back(*found);
    columns.back().shrinks = true;
    columns.back().is_secondary = is_secondary;
  };
  for (const std::string_view title : {"Name", "User", "Role", "Note", "VRFs", "Groups"})
    add(title, false);
  columns.push_back(time("Expires", "expires_at", TimeDetail::minute));
  columns.push_back(secondary(time("Last used", "last_used_at", TimeDetail::day)));
  for (const std::string_view title : {"Kind", "Read-only", "Created by", "Subject"})
    add(title, true);
  columns.push_back(
      required({.title = "ID", .text = field("id")}));  // Only the ID identifies a session.
  return columns;
}

Card new_token_card(Context& context, const boost::json::object& token) {
  Card card({.subject = "Token " + text_of(token, "name"), .id = text_of(token, "id")});
  card.fact("Role", text_of(token, "role"));
  card.fact("VRFs", IdNames(context).names_of(named_vrfs(token)));
  card.fact("Groups", text_of(token, "groups"));
  card.fact("Expires", shown_time(or_never(token, "expires_at")));
  card.fact("Secret", text_of(token, "secret"), Tone::strong);
  card.note("Keep the secret: it is not shown again.");
  return card;
}

// The commas of an LDAP distinguished name are part of the name.
std::vector<std::string> split_group_names(const std::string& text) {
  if (base::equal_ignoring_case(text.substr(0, 3), "cn=")) return {text};
  return split_list(text);
}

CommandResult check_token_create(const Arguments& arguments) {
  if (!arguments.has("role"))
    return std::unexpected(
        usage("--role is required and must be viewer, allocator, editor, admin or backup"));
  if (arguments.has("ttl") && arguments.has("expires"))
    return std::unexpected(usage("give --ttl or --expires, not both"));
  // Without any it would be of all VRFs.
  if (const auto vrfs = arguments.get("vrf"); vrfs && split_list(*vrfs).empty())
    return std::unexpected(
        usage("--vrf must name a VRF; omit it to give the token access to all VRFs"));
  const auto ttl = arguments.get("ttl");
  if (!ttl) return {};
  const auto seconds = parse_number("--ttl (seconds)", *ttl, 1, ipam::ttl_seconds_max);
  if (!seconds) return std::unexpected(usage(seconds.error()));
  return {};
}

// The token exists by now, so a failure to read the grants must not hide its secret.
void warn_about_groups(Context& context, const boost::json::array& groups) {
  if (groups.empty()) return;
  if (const std::string role = *context.arguments.get("role"); role != "viewer" && role != "backup")
    context.io.print_note(fmt::format(
        "Warning: the token has the role {} in all networks{}, because groups only add "
        "permissions. To limit it to the grants of its groups, revoke it and create it with --role "
        "viewer.",
        role, context.arguments.has("vrf") ? " of its VRFs" : ""));
  const auto response = context.client.get("/grants");
  if (!response) return;
  const auto grants = context.client.list(*response);
  if (!grants) return;
  std::set<std::string> granted;
  for (const boost::json::value& grant : *grants)
    granted.insert(text_of(grant.as_object(), "group"));
  for (const boost::json::value& group : groups)
    if (const std::string name(group.as_string()); granted.insert(name).second)
      print_message(context, fmt::format(
          "Warning: the group {} has no grants, so it adds no permissions yet. Check its spelling "
          "and letter case with `ipam grant list`, or run `ipam grant add {} --role ROLE`.",
          name, base::shell_word(name)));
}

CommandResult token_create(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body;
  body["name"] = arguments.positional(0);
  body["role"] = *arguments.get("role");
  if (const auto vrfs = arguments.get("vrf")) {
    boost::json::array list;
    for (const std::string& vrf : split_list(*vrfs)) list.emplace_back(vrf);
    body["vrfs"] = std::move(list);
  }
  boost::json::array groups;
  for (const std::string& names : arguments.all("group"))
    for (const std::string& name : split_group_names(names)) groups.emplace_back(name);
  if (!groups.empty()) body["groups"] = groups;
  if (const auto ttl = arguments.get("ttl"))
    body["ttl"] = *parse_number("--ttl", *ttl, 1, ipam::ttl_seconds_max);
  if (const auto time = arguments.get("expires")) body["expires_at"] = *time;
  auto answer = context.client.post("/tokens", body);
  if (!answer) return std::unexpected(answer.error());
  warn_about_groups(context, groups);
  return print_record(context, answer,
                      {"token", piped::new_token_columns(), new_token_card, piped::new_token},
                      "Token created successfully");
}

CommandResult check_token_list(const Arguments& arguments) {
  if (arguments.has("all") && arguments.has("user"))
    return std::unexpected(usage("give --all or --user, not both"));
  return {};
}

// A team without an identity provider names ordinary tokens after its people. Returns the ID of
// such a token, or an empty string.
std::string ordinary_token_of(Context& context, const std::string& user) {
  const auto response = context.client.get("/tokens");
  if (!response) return "";
  const auto tokens = context.client.list(*response);
  if (!tokens) return "";
  for (const boost::json::value& token : *tokens)
    if (text_of(token.as_object(), "name") == user) return text_of(token.as_object(), "id");
  return "";
}

CommandResult token_list(Context& context) {
  const auto print = [&context](const ListRequest& request, const std::vector<Column>& columns,
                                const char* if_empty = "No tokens found") {
    return print_list(
        context, request,
        {.columns = columns,
         .for_people = {.columns = token_columns_for_people(columns), .if_empty = if_empty}});
  };
  if (context.arguments.has("all"))
    return print({"/tokens", {{"all", "true"}}}, piped::access_columns());
  if (const auto user = context.arguments.get("user")) {
    auto printed = print({"/people/tokens", {{"user", *user}}}, piped::person_token_columns(),
                         "No sessions or personal tokens found");
    if (!printed) return printed;
    if (const std::string id = ordinary_token_of(context, *user); !id.empty())
      print_message(context,
                    fmt::format("Warning: the ordinary token {} also has the name {}, and --user "
                                "does not list it. To see it, run `ipam token list`.", id, *user));
    return printed;
  }
  auto columns = piped::token_columns();
  columns.push_back(piped::account_column());
  return print({"/tokens"}, columns);
}

CommandResult check_token_revoke(const Arguments& arguments) {
  if (arguments.has("user") != arguments.positionals().empty())
    return std::unexpected(usage("give either a token's name or id, or --user NAME"));
  // The server refuses this too, but a proxy would log the secret.
  if (api::has_secret(arguments.has("user") ? *arguments.get("user") : arguments.positional(0)))
    return std::unexpected(failed(api::secret_refusal(/*is_revocation=*/true, "`ipam whoami`")));
  return {};
}

CommandError with_ordinary_token(Context& context, const std::string& user, CommandError error) {
  if (error.reason != "TOKEN_NOT_FOUND") return error;
  if (const std::string id = ordinary_token_of(context, user); !id.empty())
    error.message = fmt::format(
        "nothing was revoked, because {} is the name of an ordinary token, and --user applies "
        "only to sessions and personal tokens. To revoke it, run `ipam token revoke {}`",
        user, id);
  return error;
}

CommandResult revoke_tokens_of(Context& context, const std::string& user) {
  auto answer = context.client.remove("/people/tokens", {{"user", user}});
  if (!answer) return std::unexpected(with_ordinary_token(context, user, answer.error()));
  return print(context,
               {.message = "All sessions and personal tokens of this person were revoked"});
}

CommandResult token_revoke(Context& context) {
  if (const auto user = context.arguments.get("user")) return revoke_tokens_of(context, *user);
  auto answer = context.client.remove("/tokens/" + context.arguments.positional(0));
  if (!answer) return std::unexpected(answer.error());
  return print(context, {.message = "Token revoked successfully"});
}

}  // namespace

std::vector<Column> access_columns_for_people() {
  std::vector<Column> columns = token_columns_for_people(piped::access_columns());
  // A restore cannot be repeated with `-o wide` to see the columns that do not fit.
  std::erase_if(columns, [](const Column& column) { return column.is_secondary; });
  return columns;
}

std::vector<Command> token_commands() {
  return {
      {{"token create",
        "Create an API token. Its secret is printed once and cannot be shown again.",
        {{"NAME", "name of the token, which appears in the audit log"}},
        {{"role", 0, "ROLE",
          "what the token may do: viewer (read), allocator (also allocate addresses), editor (also "
          "change networks), admin (everything) or backup (read and make backups)",
          {"viewer", "allocator", "editor", "admin", "backup"}},
         {"vrf", 0, "A,B", "restrict the token to these VRFs"},
         {.name = "group",
          .value_name = "A,B",
          .help = "add the token to these user groups. The token then also has the permissions "
                  "that 'ipam grant add' gave to those groups. A value that begins with cn= is "
                  "one LDAP name",
          .repeats = true},
         {"ttl", 'T', "SECONDS",
          "time until the token expires, in seconds or with a unit, such as 90, 15m, 2h or 30d"},
         {"expires", 0, "TIME",
          "time at which the token expires, such as 2030-01-15T10:30:00Z, or its last valid date"}},
        {"ipam token create ci --role editor --ttl 86400",
         "ipam token create blue-team --role editor --vrf blue",
         "ipam token create deploy --role viewer --group servers"}},
       check_token_create,
       token_create},
      {{"token list",
        "List the API tokens. With --all, list everybody who has access.",
        {},
        {{"all", 0, "",
          "also list all browser sessions and personal API tokens, and who created each token"},
         {"user", 0, "NAME",
          "list this person's browser sessions and personal API tokens. Give the user name or the "
          "OpenID Connect subject (the 'sub' claim)"}},
        {"ipam token list", "ipam token list --all", "ipam token list --user alice"}},
       check_token_list,
       token_list},
      {{"token revoke",
        "Revoke an API token, so that it no longer works.",
        {{"TOKEN", "the token's name, or its id, such as token-2", true}},
        {{"user", 0, "NAME",
          "end this person's browser sessions and revoke their personal API tokens. Give the user "
          "name or the OpenID Connect subject (the 'sub' claim)"}},
        {"ipam token revoke ci", "ipam token revoke --user alice"}},
       check_token_revoke,
       token_revoke},
  };
}

}  // namespace cli
