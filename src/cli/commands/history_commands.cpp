// `ipam history` and `ipam undo`.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/card.hpp"
#include "cli/lists/list.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/lookup.hpp"
#include "cli/write_message.hpp"
#include "client/json.hpp"
#include "ipam/model/history.hpp"
#include "ipam/model/plan_object.hpp"

namespace cli {
namespace {

constexpr std::uint64_t history_limit_default = 50;
// The number of audit entries to search for the user's last write. One is not enough, because a
// write can also produce entries that cannot be undone, such as a crossed utilization threshold.
constexpr std::uint64_t entries_searched_for_last_write = 1000;
constexpr std::size_t undo_rows_on_terminal_max = 20;

// Describes the changed fields, such as "hostname: web-1 -> web-2; tags: (none) -> prod".
std::string changes_text(const boost::json::object& item) {
  const boost::json::value* const changes = item.if_contains("changes");
  if (changes == nullptr || !changes->is_array() || changes->get_array().empty())
    return text_of(item, "details");
  const std::string action = text_of(item, "action");
  const bool is_new = action.ends_with("_created") || action == "ip_allocated";
  std::string text;
  for (const boost::json::value& value : changes->get_array()) {
    if (!value.is_object()) continue;
    const auto shown = [&](std::string_view key) {
      const std::string one = text_of(value.get_object(), key);
      return one.empty() ? "(none)" : one;
    };
    text += fmt::format("{}{}: ", text.empty() ? "" : "; ", shown("field"));
    text += is_new                         ? shown("new")
            : action.ends_with("_deleted") ? shown("old")
                                           : shown("old") + " -> " + shown("new");
  }
  return text;
}

// Returns the tenant of the changed object, or else that of its network.
std::string changed_tenant(const boost::json::object& item) {
  const char* const side = client::member(item, "after").is_null() ? "before" : "after";
  for (const char* const key : {side, "network"}) {
    const boost::json::value& metadata = client::member(client::member(item, key), "metadata");
    std::string tenant = client::string_of(client::member(metadata, "tenant"));
    if (!tenant.empty()) return tenant;
  }
  return "";
}

// A created or deleted network shows its description, which a list of all fields would cut off.
std::string address_changes_text(const boost::json::object& item) {
  const std::string action = text_of(item, "action");
  const std::string description =
      client::string_of(client::member(client::member(item, "network"), "description"));
  const bool is_described = action == "network_created" || action == "network_deleted";
  return is_described && !description.empty() ? description : changes_text(item);
}

// Returns true if the row of a created or deleted object makes this field needless.
bool is_evident(const boost::json::object& item, const std::string& key, const std::string& value) {
  constexpr auto keys = std::to_array<std::string_view>(
      {"ip", "end_ip", "cidr", "start", "end", "vid", "name", "key", "group"});
  constexpr auto defaults = std::to_array<std::string_view>(
      {"status=allocated", "status=active", "strategy=first", "vrf_id=vrf-1"});
  if (value.empty() || key == "network_id" || std::ranges::count(defaults, key + "=" + value) > 0)
    return true;
  const std::string name = text_of(item, "name");
  return std::ranges::count(keys, key) > 0 && (name == value || std::ranges::count(
      base::split(name, " -"), std::string_view(value)) > 0);
}

// Returns one line for each changed field. The fields of a created or deleted object share a line.
// A VRF that has been deleted keeps its ID.
std::string change_lines(const boost::json::object& item, const VrfNames& vrfs) {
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
  const auto changes = [with_networks, vrfs](const boost::json::object& item) {
    const std::string lines = change_lines(item, vrfs);
    const std::string tenant = prefixed("tenant:", printable(changed_tenant(item)));
    const bool adds_tenant = with_networks && lines.find(tenant) == std::string::npos;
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

// With `with_networks`, the history of an address includes the networks around it.
CommandResult print_history(Context& context, Query query, bool with_networks) {
  std::vector<Column> columns = {
      {.title = "Revision", .text = field("revision"), .right_aligned = true},
      {.title = "Time", .text = field("timestamp")},
      {.title = "User", .text = field("user")},
      {.title = "Action", .text = field("action")},
      {.title = "ID", .text = field("resource")},
      {.title = "Object", .text = field("name")}};
  if (with_networks) {
    query.emplace_back("enclosing", "true");
    query.emplace_back("objects", "true");
    columns.push_back({.title = "Tenant", .text = changed_tenant, .hidden_if_empty = true});
  }
  columns.push_back(
      {.title = "Changes", .text = with_networks ? address_changes_text : changes_text});
  columns.push_back(message_column(Shown::always));
  const std::uint64_t limit = limit_or(context.arguments, history_limit_default);
  // The names are read first, because no request can be sent while the history arrives.
  VrfNames vrfs;
  if (is_for_terminal(context))
    if (auto names = read_vrf_names(context)) vrfs = *std::move(names);
  return print_list(context, {"/history", query, limit},
                    {.columns = columns,
                     .if_empty = "No changes found",
                     .for_people = history_columns_for_people(with_networks, vrfs)});
}

CommandResult list_changes(Context& context) {
  const Arguments& arguments = context.arguments;
  Query query;
  if (!arguments.positionals().empty()) {
    const std::string& subject = arguments.positional(0);
    const bool is_cidr = subject.find('/') != std::string::npos;
    const bool is_address = subject.find_first_of(".:") != std::string::npos;
    query.emplace_back(is_cidr ? "within" : is_address ? "ip" : "resource", subject);
  }
  for (const char* filter : {"vrf", "actor", "revision", "action", "site", "tenant", "since"})
    if (const auto value = arguments.get(filter)) query.emplace_back(filter, *value);
  if (const auto text = arguments.get("search")) query.emplace_back("q", *text);
  if (is_for_terminal(context) && !query.empty() && query.front().first == "ip") {
    auto printed = print_history(context, query, true);
    if (printed || printed.error().reason != "UNKNOWN_PARAMETER") return printed;
    context.client.warn("the networks around this address are omitted, because the server is older "
                        "than 1.6.0; `ipam address show IP --at DATE` shows the network of a day");
  }
  return print_history(context, query, false);
}

CommandResult show_history(Context& context) {
  auto listed = list_changes(context);
  const std::vector<std::string>& subjects = context.arguments.positionals();
  if (listed || subjects.empty() || ipam::parse_object_id(subjects[0])) return listed;
  return base::fail(with_search_advice(listed.error(), subjects[0]));
}

base::Result<std::string, CommandError> last_own_revision(Client& client) {
  TRY(const auto whoami, client.get("/whoami"));
  TRY(const auto caller, client.object(whoami));
  const std::string user = text_of(caller, "user");
  TRY(const auto answer,
      client.get_first("/history", {{"actor", user}}, entries_searched_for_last_write));
  TRY(const auto items, client.list(answer));
  for (const boost::json::value& item : items)
    if (text_of(item.get_object(), "undoable") == "true")
      return text_of(item.get_object(), "revision");
  return base::fail(failed(fmt::format("nothing was undone, because {} has made no recent write; "
                                       "`ipam history` lists the revisions",
                                       printable(user))));
}

CommandResult send_undo(Context& context, const std::string& revision, bool dry_run) {
  boost::json::object body;
  if (dry_run) body["dry_run"] = true;
  TRY(const auto answer, context.client.post("/revisions/" + revision + "/undo", body));
  if (context.format == OutputFormat::json) {
    print_json(context.io, answer);
    return base::Ok{};
  }
  TRY(const auto report, context.client.object(answer));
  const boost::json::value* const objects = report.if_contains("objects");
  TRY(auto rows, context.client.list(objects != nullptr ? boost::json::serialize(*objects) : ""));
  const std::size_t count = rows.size();
  if (context.format == OutputFormat::table) {
    context.io.out << fmt::format(
        "{} revision {} {} {} object{}:\n", dry_run ? "Undoing" : "Undid", revision,
        dry_run ? "would change" : "and changed", count, count == 1 ? "" : "s");
    if (context.io.has_user && count > undo_rows_on_terminal_max)
      rows.resize(undo_rows_on_terminal_max);
  }
  print_rows(context,
             {{.title = "Action", .text = field("action")},
              {.title = "Kind", .text = field("kind")},
              required({.title = "Object", .text = field("name"), .shrinks = true}),
              {.title = "ID", .text = field("id")},
              {.title = "Former ID", .text = field("former_id"), .hidden_if_empty = true}},
             rows);
  if (rows.size() < count) context.io.out << "and " << count - rows.size() << " more\n";
  if (const auto* const warnings = report.if_contains("warnings"); warnings != nullptr)
    for (const boost::json::value& warning : warnings->as_array())
      print_message(context, "Warning: " + std::string(warning.as_string()) + ".");
  return base::Ok{};
}

CommandResult undo_write(Context& context) {
  const bool dry_run = context.arguments.has("dry-run");
  if (!context.arguments.positionals().empty())
    return send_undo(context, context.arguments.positional(0), dry_run);
  TRY(const auto revision, last_own_revision(context.client));
  if (!dry_run && !context.io.has_user)
    return base::fail(usage(fmt::format("REVISION is required without a terminal; to undo your "
                                        "last write, run `ipam undo {}`", revision)));
  if (auto shown = send_undo(context, revision, true); !shown || dry_run) return shown;
  context.io.out.flush();
  context.io.err << "Undo revision " << revision << "? [y/N] " << std::flush;
  std::string reply;
  std::getline(*context.io.in, reply);
  if (reply != "y" && reply != "Y" && reply != "yes")
    return base::fail(failed("nothing was undone"));
  return send_undo(context, revision, false);
}

CommandResult check_undo(const Arguments& arguments) {
  if (arguments.positionals().empty()) return base::Ok{};
  const auto revision = parse_number("REVISION", arguments.positional(0), 1, ipam::number_max);
  if (!revision) return base::fail(usage(revision.error()));
  return base::Ok{};
}

}  // namespace

std::vector<Command> history_commands() {
  return {
      {{"history",
        "Show changes with their old and new values. The newest change comes first.",
        {{"SUBJECT",
          "show only changes to this IP address, CIDR or object ID, such as net-1 (default: all "
          "changes)", true}},
        {{"limit", 0, "N", "maximum number of changes to show (default 50)"},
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
         {"search", 0, "TEXT", "show only changes whose comment (given with --message) contains "
                               "this text"}},
        {"ipam history", "ipam history 192.168.1.0/24", "ipam history 192.168.1.7 --limit 10",
         "ipam history --search CHG-1234"}},
       check_limit,
       show_history},
      {{"undo",
        "Reverse an earlier change. This fails if a later change conflicts with it.",
        {{"REVISION",
          "number of the change to reverse, as shown by 'ipam history'. If you omit the number, "
          "ipam shows your latest change and asks whether to reverse it",
          true}},
        {{"dry-run", 0, "", "show what would change, and change nothing"}},
        {"ipam undo 42 --dry-run", "ipam undo 42"}},
       check_undo,
       undo_write},
  };
}

}  // namespace cli
