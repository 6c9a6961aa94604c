// The commands for grants, and `ipam whoami`.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/access_columns.hpp"
#include "cli/support/lookup.hpp"
#include "client/json.hpp"

namespace cli {
namespace {

// Returns a text such as "site London, VRF default".
std::string grant_scope(const boost::json::object& grant, const VrfNames& names) {
  const bool has_vrfs = !text_of(grant, "vrfs").empty();
  const std::string scope =
      joined({text_of(grant, "within"), prefixed("site", text_of(grant, "site")),
              prefixed("tenant", text_of(grant, "tenant")),
              has_vrfs ? "VRF " + named_vrfs(grant, names) : ""});
  return scope.empty() ? "all networks" : scope;
}

// Leaving out a grant's scope would make it look wider, and `ipam grant delete` needs its ID.
std::vector<Column> grant_columns_for_people(const VrfNames& names) {
  const auto scope = [names](const boost::json::object& one) { return grant_scope(one, names); };
  return {{.title = "Group", .text = field("group"), .shrinks = true},
          {.title = "Role", .text = field("role")},
          required({.title = "Applies to", .text = scope}),
          {.title = "Note", .text = group_note, .shrinks = true},
          required({.title = "ID", .text = field("id")})};
}

Card grant_card(const boost::json::object& grant, const VrfNames& names) {
  Card card({.subject = "Grant for " + text_of(grant, "group"), .id = text_of(grant, "id")});
  card.alert(prefixed("Warning:", group_note(grant)));
  card.fact("Role", text_of(grant, "role"));
  card.fact("Applies to", grant_scope(grant, names));
  return card;
}

Card caller_card(const Context& context, const boost::json::object& caller, const VrfNames& names) {
  Card card({.subject = "User " + text_of(caller, "user")});
  card.fact("Role", text_of(caller, "role"));
  card.fact("VRFs", named_vrfs(caller, names));
  card.fact("Groups", text_of(caller, "groups"));
  if (const auto network = context.arguments.get("network"))
    card.fact("Network", *network + " as " + text_of(caller, "permission"));
  card.fact("Target", context.target);
  card.fact("Expires", shown_time(text_of(caller, "expires_at")));
  card.table("", grant_columns_for_people(names),
             client::elements_of(client::member(caller, "grants")));
  return card;
}

// The server looks up a CIDR itself, but accepts no VRF beside an ID.
std::expected<Query, CommandError> network_query(Context& context) {
  const Arguments& arguments = context.arguments;
  Query query;
  if (const auto network = arguments.get("network"); network && is_network_id(*network)) {
    TRY(const auto id, find_network(context, *network));
    query.emplace_back("network", id);
    return query;
  }
  for (const char* const name : {"network", "vrf"})
    if (const auto value = arguments.get(name)) query.emplace_back(name, *value);
  return query;
}

CommandResult check_grant_add(const Arguments& arguments) {
  if (!arguments.has("role"))
    return std::unexpected(
        usage("--role is required and must be viewer, allocator, editor or admin"));
  if (const auto vrfs = arguments.get("vrf"); vrfs && split_list(*vrfs).empty())
    return std::unexpected(usage("--vrf must name a VRF; omit it to use the default"));
  return {};
}

CommandResult grant_add(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body{{"group", arguments.positional(0)}};
  for (const char* const name : {"role", "within", "site", "tenant"})
    if (const auto value = arguments.get(name)) body[name] = *value;
  if (const auto vrfs = arguments.get("vrf"))
    body["vrfs"] = boost::json::value_from(split_list(*vrfs));
  // Read the VRF names before adding the grant. If this read failed afterwards, the command would
  // report an error although the grant was added.
  TRY(const auto names, read_vrf_names(context));
  TRY(const auto response, context.client.post("/grants", body));
  TRY(const auto grant, context.client.object(response));
  const Content table =
      table_of(context, {piped::grant_columns(names)}, boost::json::array(1, grant));
  return print(context, {.message = "Grant added successfully",
                         .json = response,
                         .csv = table,
                         .piped = table,
                         .for_people = grant_card(grant, names)});
}

CommandResult grant_list(Context& context) {
  TRY(const auto names, read_vrf_names(context));
  TRY(const auto query, network_query(context));
  return print_list(
      context, {"/grants", query},
      {.columns = piped::grant_columns(names),
       .for_people = {.columns = grant_columns_for_people(names), .if_empty = "No grants found"}});
}

CommandResult grant_delete(Context& context) {
  TRY_VOID(context.client.remove("/grants/" + context.arguments.positional(0)));
  return print(context, {.message = "Grant deleted successfully"});
}

CommandResult show_whoami(Context& context) {
  TRY(const auto query, network_query(context));
  TRY(const auto response, context.client.get("/whoami", query));
  TRY(const auto caller, context.client.object(response));
  TRY(const auto names, read_vrf_names(context));
  const auto grants = client::objects_of(client::member(caller, "grants"));
  return print(context, {.json = response,
                         .csv = render_csv(piped::grant_columns(names), grants),
                         .piped = piped::caller(caller, names, context.arguments.get("network"),
                                                context.target),
                         .for_people = caller_card(context, caller, names)});
}

}  // namespace

std::vector<Column> grant_columns_for_people() { return grant_columns_for_people(VrfNames()); }

std::vector<Command> grant_commands() {
  const OptionSpec vrf{"vrf", 0, "VRF",
                       "VRF of the network; needed only if the same CIDR exists in several VRFs"};
  return {
      {{"grant add",
        "Give a role to a group of users. The role, such as viewer or editor, applies to all "
        "networks or only to some.",
        {{"GROUP", "name of the user group, or * for every person who has signed in"}},
        {{"role",
          0,
          "ROLE",
          "role to give: viewer (read), allocator (also allocate addresses), editor (also change "
          "networks) or admin (everything)",
          {"viewer", "allocator", "editor", "admin"}},
         {"vrf", 0, "A,B",
          "give the role only in these VRFs. The default is all VRFs, or only the VRF named "
          "'default' if you use --within, --site or --tenant"},
         {"within", 0, "CIDR", "give the role only for the networks inside this CIDR"},
         {"site", 0, "NAME", "give the role only for this site's networks, including their "
                             "subnets"},
         {"tenant", 0, "NAME", "give the role only for this tenant's networks, including their "
                               "subnets"}},
        {"ipam grant add '*' --role viewer", "ipam grant add london-it --role editor --site London",
         "ipam grant add servers --role allocator --within 10.1.16.0/20"}},
       check_grant_add,
       grant_add},
      {{"grant list",
        "List the grants. Each grant gives a role, such as editor, to a group of users.",
        {},
        {{"network", 0, "NETWORK",
          "list only the grants (roles given to groups) that apply to this network, given by id or "
          "CIDR"},
         vrf},
        {"ipam grant list", "ipam grant list --network 10.1.17.0/24"}},
       nullptr,
       grant_list},
      {{"grant delete",
        "Delete a grant. The group of users loses the role that the grant gave it.",
        {{"GRANT", "ID of the grant, such as grant-3"}},
        {},
        {"ipam grant delete grant-3"}},
       nullptr,
       grant_delete},
      {{"whoami",
        "Show your user name, groups and roles. The table also shows which server or database is "
        "in use, and why.",
        {},
        {{"network", 0, "NETWORK",
          "also show your role (such as viewer or editor) for this network, given by id or "
          "CIDR"}, vrf},
        {"ipam whoami", "ipam whoami --network 10.1.17.0/24"}},
       nullptr,
       show_whoami},
  };
}

}  // namespace cli
