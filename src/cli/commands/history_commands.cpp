// `ipam history` and `ipam undo`.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "api/core/token_secret.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/card.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/confirmation.hpp"
#include "cli/support/lookup.hpp"
#include "client/json.hpp"
#include "ipam/model/history.hpp"
#include "ipam/model/plan_object.hpp"

namespace cli {
namespace {

constexpr std::uint64_t history_limit_default = 50;
// The number of audit entries to search for the user's last write. One is not enough, because a
// write can also produce entries that cannot be undone, such as a crossed utilization threshold.
constexpr std::uint64_t entries_searched_for_last_write = 1000;
constexpr std::uint64_t namesakes_listed_max = 10;
constexpr std::size_t undo_rows_on_terminal_max = 20;

// Returns true if the row of a created or deleted object makes this field needless.
bool is_evident(const boost::json::object& item, const std::string& key, const std::string& value) {
  constexpr auto keys = std::to_array<std::string_view>(
      {"ip", "end_ip", "cidr", "start", "end", "vid", "name", "key", "group"});
  constexpr auto defaults = std::to_array<std::string_view>(
      {"status=allocated", "status=active", "strategy=first", "vrf_id=vrf-1"});
  if (value.empty() || key == "network_id" || std::ranges::contains(defaults, key + "=" + value))
    return true;
  const std::string name = text_of(item, "name");
  return std::ranges::contains(keys, key) &&
         (name == value || std::ranges::contains(base::split(name, " -"), std::string_view(value)));
}

// Says where a host came from or went to. Its values were copied, so they are not listed again.
std::string link_line(const boost::json::object& item) {
  for (const bool is_earlier : {true, false}) {
    const boost::json::value& link = client::member(item, is_earlier ? "predecessor" : "successor");
    if (!link.is_object()) continue;
    const std::string id = text_of(link, "resource");
    if (text_of(link, "cause") != "move")
      return fmt::format("restored {} {}", is_earlier ? "from" : "as", id);
    return fmt::format("moved {} {}", is_earlier ? "from" : "to",
                       joined({text_of(link, "name"), "(" + id + ")"}, " "));
  }
  return "";
}

// Returns one line for each changed field. The fields of a created or deleted object share a line.
// A VRF that has been deleted keeps its ID.
std::string change_lines(const boost::json::object& item, const VrfNames& vrfs) {
  if (const std::string link = link_line(item); !link.empty()) return printable(link);
  const std::string action = text_of(item, "action");
  const bool is_new = action.ends_with("_created") || action == "ip_allocated";
  const bool is_deleted = action.ends_with("_deleted");
  const boost::json::array& changes = client::elements_of(client::member(item, "changes"));
  if (changes.empty()) return printable(text_of(item, "details"));
  std::vector<std::string> parts;
  for (const boost::json::value& value : changes) {
    if (!value.is_object()) continue;
    const std::string key = text_of(value.get_object(), "field");
    const auto shown = [&](const char* side) {
      const std::string text = text_of(value.get_object(), side);
      return key == "vrf_id" && vrfs.contains(text) ? vrfs.at(text) : text;
    };
    const std::string before = shown("old");
    const std::string after = shown("new");
    const std::string name = key == "vrf_id"                ? "vrf"
                             : key.starts_with("metadata.") ? key.substr(key.find('.') + 1)
                                                            : key;
    if (!is_new && !is_deleted)
      parts.push_back(fmt::format("{}: {} -> {}", name, before.empty() ? "(none)" : before,
                                  after.empty() ? "(none)" : after));
    else if (!is_evident(item, key, text_of(value.get_object(), is_new ? "new" : "old")))
      parts.push_back(fmt::format("{}: {}", name, is_new ? after : before));
  }
  for (std::string& part : parts) part = printable(part);
  return is_deleted ? prefixed("had", joined(parts, "; ")) : joined(parts, is_new ? "; " : "\n");
}

// With `with_networks`, it also names the tenant, which may be that of the object's network.
std::vector<Column> history_columns_for_people(bool with_networks, const VrfNames& vrfs) {
  const auto changes = [with_networks, &vrfs](const boost::json::object& item) {
    const std::string lines = change_lines(item, vrfs);
    const std::string tenant = prefixed("tenant:", printable(changed_tenant(item)));
    const bool adds_tenant = with_networks && !lines.contains(tenant);
    return joined({lines, adds_tenant ? tenant : "",
                   prefixed("Message:", printable(text_of(item, "message")))}, "\n");
  };
  return {{.title = "Revision", .text = field("revision")},
          {.title = "Time",
           .text = [](const auto& item) { return aligned_time(text_of(item, "timestamp")); }},
          {.title = "User", .text = field("user"), .shrinks = true},
          {.title = "Action", .text = field("action")},
          required({.title = "Object", .text = field("name"), .shrinks = true}),
          secondary({.title = "ID", .text = field("resource")}),
          {.title = "Changes", .text = changes, .is_below = true}};
}

// The names are read into `vrfs` first, because no request can be sent while the history arrives.
ListLayout history_layout(Context& context, bool with_networks, VrfNames& vrfs) {
  const auto read_names = [&] {
    if (auto names = read_vrf_names(context)) vrfs = *std::move(names);
  };
  ListLayout layout{.columns = piped::history_columns(/*with_networks=*/false),
                    .if_empty = "No changes found",
                    .for_people = {.columns = history_columns_for_people(with_networks, vrfs),
                                   .named_columns = piped::history_columns(with_networks),
                                   .before = read_names}};
  if (with_networks) layout.for_people.query = {{"enclosing", "true"}, {"objects", "true"}};
  return layout;
}

// Returns true if the first of these allocations has all others as its twins.
bool are_one_host(Context& context, const boost::json::array& hosts) {
  const auto network = known_network(context, text_of(hosts.front(), "network_id"));
  if (!network) return false;
  const auto address = get_object(context, "/addresses/" + text_of(hosts.front(), "ip"),
                                  {{"vrf", text_of(*network, "vrf")}, {"limit", "1"}});
  if (!address) return false;
  const boost::json::array& twins = client::elements_of(client::member(*address, "twins"));
  std::set<std::string> networks{text_of(*network, "id")};
  for (const boost::json::value& twin : twins) networks.insert(text_of(twin, "network_id"));
  return twins.size() + 1 == hosts.size() && networks.size() == hosts.size();
}

// Returns the ID of the active allocation with this hostname, or else of the newest one.
FoundId find_host(Context& context, const std::string& name) {
  Query query{{"hostname", name}};
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  TRY(const auto answer, context.client.get_first("/allocations", query, namesakes_listed_max));
  TRY(const auto active, context.client.list(answer));
  if (active.size() == 1 || (!active.empty() && are_one_host(context, active)))
    return text_of(active.front(), "id");
  std::vector<std::string> hosts;
  for (const boost::json::value& one : active)
    hosts.push_back(fmt::format("{} ({})", text_of(one, "ip"), text_of(one, "id")));
  if (!hosts.empty())
    return std::unexpected(
        failed(fmt::format("several hosts have the hostname {}: {}. Give one "
                           "of these IDs with --whole-host",
                           printable(name), joined(hosts, ", "))));
  query.insert(query.end(), {{"all", "true"}, {"sort", "-id"}});
  TRY(const auto former, context.client.get_first("/allocations", query, 1));
  TRY(const auto ended, context.client.list(former));
  if (!ended.empty()) return text_of(ended.front(), "id");
  return std::unexpected(failed(fmt::format("no active or ended allocation has the hostname {}{}",
                                            printable(name), search_advice(name))));
}

std::expected<Query, CommandError> subject_query(Context& context, std::string subject) {
  if (has_host_bits(subject)) {
    TRY(subject, plain_address(context, subject));
  }
  if (subject.contains('/')) return Query{{"within", subject}};
  // A secret is not a hostname, and the server's refusal says how to find the token's name.
  if (subject.empty() || ipam::parse_object_id(subject) || api::has_secret(subject))
    return Query{{"resource", subject}};
  const bool is_like_address =
      subject.contains(':') || subject.find_first_not_of("0123456789.") == std::string::npos;
  if (is_like_address && !ipam::parse_address(subject))
    return std::unexpected(failed(
        fmt::format("invalid IP address '{}'{}", printable(subject), search_advice(subject))));
  if (is_like_address) return Query{{"ip", subject}};
  TRY(const std::string id, find_host(context, subject));
  return Query{{"resource", id}, {"host", "true"}};
}

CommandResult show_history(Context& context) {
  const Arguments& arguments = context.arguments;
  Query query;
  if (!arguments.positionals().empty()) {
    TRY(query, subject_query(context, arguments.positional(0)));
  }
  for (const char* filter : {"vrf", "actor", "revision", "action", "site", "tenant", "since",
                             "until"})
    if (const auto value = arguments.get(filter)) query.emplace_back(filter, *value);
  if (arguments.has("whole-host") &&
      !std::ranges::contains(query, "host", &Query::value_type::first))
    query.emplace_back("host", "true");
  if (const auto text = arguments.get("search")) query.emplace_back("q", *text);
  const ListRequest request{"/history", query, limit_or(arguments, history_limit_default)};
  VrfNames vrfs;
  // For people, the history of an address includes the networks around it.
  const bool with_networks = !query.empty() && query.front().first == "ip";
  return print_list(context, request, history_layout(context, with_networks, vrfs));
}

std::expected<std::string, CommandError> last_own_revision(Client& client) {
  TRY(const auto whoami, client.get("/whoami"));
  TRY(const auto caller, client.object(whoami));
  const std::string user = text_of(caller, "user");
  TRY(const auto answer,
      client.get_first("/history", {{"actor", user}}, entries_searched_for_last_write));
  TRY(const auto items, client.list(answer));
  for (const boost::json::value& item : items)
    if (text_of(item.get_object(), "undoable") == "true")
      return text_of(item.get_object(), "revision");
  return std::unexpected(
      failed(fmt::format("nothing was undone, because {} has made no recent write; "
                         "`ipam history` lists the revisions",
                         printable(user))));
}

CommandResult send_undo(Context& context, const std::string& revision, bool dry_run, bool force) {
  boost::json::object body;
  if (force) body["force"] = true;
  if (dry_run) body["dry_run"] = true;
  TRY(const auto answer, context.client.post("/revisions/" + revision + "/undo", body));
  TRY(const auto report, context.client.object(answer));
  TRY(const auto rows,
      context.client.list(boost::json::serialize(client::member(report, "objects"))));
  boost::json::array shown = rows;
  if (context.io.has_user) shown.resize(std::min(rows.size(), undo_rows_on_terminal_max));
  const std::size_t more = rows.size() - shown.size();
  const auto print_warnings = [&]() -> CommandResult {
    for (const boost::json::value& warning :
         client::elements_of(client::member(report, "warnings")))
      print_message(context, "Warning: " + client::string_of(warning) + ".");
    return {};
  };
  const Content table = table_of(context, {piped::undo_columns()}, shown);
  return print(
      context,
      {.message = fmt::format("{} revision {} {} {} object{}:", dry_run ? "Undoing" : "Undid",
                              revision, dry_run ? "would change" : "and changed", rows.size(),
                              rows.size() == 1 ? "" : "s"),
       .json = answer,
       .csv = Content::sequence({render_csv(piped::undo_columns(), rows), print_warnings}),
       .piped = Content::sequence(
           {table, more > 0 ? fmt::format("and {} more", more) : "", print_warnings})});
}

CommandResult confirm_undo(Context& context, const std::string& revision, bool force) {
  TRY_VOID(confirm(context, {.without_terminal = fmt::format(
                                 "REVISION is required without a terminal; to undo your "
                                 "last write, run `ipam undo {}`",
                                 revision),
                             .preview = [&] { return send_undo(context, revision, true, force); },
                             .question = fmt::format("Undo revision {}?", revision),
                             .if_declined = "nothing was undone"}));
  return send_undo(context, revision, false, force);
}

CommandResult undo_write(Context& context) {
  const bool dry_run = context.arguments.has("dry-run");
  const bool force = context.arguments.has("force");
  const bool is_named = !context.arguments.positionals().empty();
  std::string revision = is_named ? context.arguments.positional(0) : "";
  if (!is_named) {
    TRY(revision, last_own_revision(context.client));
  }
  CommandResult result = is_named || dry_run ? send_undo(context, revision, dry_run, force)
                                             : confirm_undo(context, revision, force);
  if (result || result.error().reason != "UNDO_NEEDS_FORCE" || !context.io.has_user) return result;
  // A terminal can confirm the undo of a zone's import. Its preview explains the danger.
  return dry_run ? send_undo(context, revision, true, true) : confirm_undo(context, revision, true);
}

CommandResult check_undo(const Arguments& arguments) {
  if (arguments.positionals().empty()) return {};
  const auto revision = parse_number("REVISION", arguments.positional(0), 1, ipam::number_max);
  if (!revision) return std::unexpected(usage(revision.error()));
  return {};
}

}  // namespace

std::vector<Command> history_commands() {
  return {
      {{"history",
        "Show changes with their old and new values. The newest change comes first.",
        {{"SUBJECT",
          "show only changes to this IP address, CIDR, hostname or object ID, such as net-1. A "
          "hostname also selects the earlier addresses of its host (default: all changes)", true}},
        {{"limit", 0, "N", "maximum number of changes to show (default 50)"},
         {"whole-host", 0, "", "with the ID of an allocation, also show the earlier and later "
                               "allocations of its host, as a hostname does"},
         {"vrf", 0, "VRF", "show only changes in this VRF"},
         {"actor", 0, "USER", "show only changes made by this user"},
         {"revision", 0, "N", "show only the change with this revision number. ipam numbers all "
                              "changes, and this command lists those numbers"},
         {"action", 0, "A,B", "show only these kinds of change, separated by commas, such as "
                              "ip_allocated,ip_released"},
         {"site", 0, "SITE", "show only changes to objects at this site"},
         {"tenant", 0, "TENANT", "show only changes to objects of this tenant"},
         {"since", 0, "TIME", "show only changes at or after this time or date, such as "
                              "2026-01-15T10:30:00Z or 2026-01-15"},
         {"until", 0, "TIME", "show only changes before this time, or up to the end of this date"},
         {"search", 0, "TEXT", "show only changes whose comment (given with --message) contains "
                               "this text"}},
        {"ipam history", "ipam history 192.168.1.0/24", "ipam history 192.168.1.7 --limit 10",
         "ipam history web-01", "ipam history --search CHG-1234"}},
       check_limit,
       show_history},
      {{"undo",
        "Reverse an earlier change. This fails if a later change conflicts with it.",
        {{"REVISION",
          "number of the change to reverse, as shown by 'ipam history'. If you omit the number, "
          "ipam shows your latest change and asks whether to reverse it",
          true}},
        {{"dry-run", 0, "", "show what would change, and change nothing"},
         {"force", 0, "",
          "undo the import of a DNS zone without asking, although 'ipam dns sync' then deletes "
          "the records of its hosts"}},
        {"ipam undo 42 --dry-run", "ipam undo 42"}},
       check_undo,
       undo_write},
  };
}

}  // namespace cli
