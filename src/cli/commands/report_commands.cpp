#include <fmt/format.h>

#include <cmath>

#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/common/table.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/supplies.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

// A terminal abbreviates the counts of IPv6 networks, which would not fit otherwise.
Column short_address_count(std::string title, const std::string& key) {
  const auto text = [key](const boost::json::object& stats) {
    const auto subnets = count_in_64s(stats, key);
    return subnets ? figure_count(*subnets) + " /64s" : short_count(text_of(stats, key));
  };
  return {.title = std::move(title), .text = text, .right_aligned = true, .sort_text = field(key)};
}

ListLayout stats_layout(const Arguments& arguments) {
  const auto for_people = with_replaced(
      piped::stats_columns(/*in_64s=*/true, /*with_observed=*/true),
      {required(short_address_count("Total IPs", "total_ips")),
       required(short_address_count("Available", "available_ips")),
       required(short_address_count("Reserved", "reserved_ips"))});
  return {.columns = piped::stats_columns(arguments.has("in-64s"), arguments.has("columns")),
          .if_empty = "No networks found",
          .for_people = {.named_columns = for_people, .order = {"Network"}}};
}

// One network's statistics; where they do not name its CIDR, the network itself is asked for it.
std::expected<boost::json::object, CommandError> with_cidr(Client& client, const std::string& id,
                                                           const std::string& body) {
  auto stats = client.object(body);
  if (!stats || stats->contains("cidr")) return stats;
  auto answer = client.get("/networks/" + id);
  if (!answer) return std::unexpected(answer.error());
  auto network = client.object(*answer);
  if (!network) return std::unexpected(network.error());
  (*stats)["cidr"] = text_of(*network, "cidr");
  return stats;
}

std::uint64_t observed_ips_of(const boost::json::object& stats) {
  return client::whole_number_of(client::member(stats, "observed_ips")).value_or(0);
}

// Returns true if the utilization tells a reader something else than the usage in other views.
bool contradicts_usage(const boost::json::object& stats) {
  constexpr double percent_tolerated = 5;  // The gateway alone makes a small difference.
  const auto supply = main_supply(stats);
  const boost::json::value& percent = client::member(stats, "used_percent");
  return supply && percent.is_number() &&
         std::abs(100 * supply->share_of(supply->used) - percent.to_number<double>()) >
             percent_tolerated;
}

// Prints the notes that follow the table.
CommandResult explain_stats(Context& context, bool is_misleading, std::uint64_t observed,
                            const std::string& network) {
  // The columns are a promise to users, and leave no room for the usage.
  const auto note_usage = [&] {
    if (!is_misleading) return;
    print_message(context, "Note: utilization counts every reserved address, even without a host.");
    print_message(context, "`ipam network list` shows how full each network is.");
  };
  // This explains the column Observed, and replaces it in a pipe.
  const auto note_observed = [&] {
    if (observed == 0) return;
    print_message(context, fmt::format("Note: automatic allocation skips {} of the available "
                                       "addresses, because hosts were observed "
                                       "there. `ipam observation list {}` shows them.",
                                       observed, network));
  };
  return print(context, {.notes_for_people = note_usage, .notes = note_observed});
}

CommandResult stats_of_all_networks(Context& context) {
  std::uint64_t observed = 0;
  bool is_misleading = false;
  std::string first_id;
  ListLayout layout = stats_layout(context.arguments);
  layout.prepare = [&](const boost::json::object& row) {
    // The list begins again if its node fails.
    if (first_id.empty()) first_id = text_of(row, "network_id");
    if (text_of(row, "network_id") == first_id) observed = 0;
    observed += observed_ips_of(row);
    is_misleading = is_misleading || contradicts_usage(row);
  };
  TRY_VOID(print_list(context, {"/stats"}, layout));
  return explain_stats(context, is_misleading, observed, "NETWORK");
}

CommandResult stats(Context& context) {
  const auto name = context.arguments.get("network-id");
  if (!name) return stats_of_all_networks(context);
  const auto id = find_network(context, *name);
  if (!id) return std::unexpected(id.error());
  const auto answer = context.client.get("/networks/" + *id + "/stats");
  if (!answer) return std::unexpected(answer.error());
  boost::json::object row;
  const Content table = [&]() -> std::expected<Content, CommandError> {
    TRY(row, with_cidr(context.client, *id, *answer));
    return table_of(context, stats_layout(context.arguments), boost::json::array(1, row));
  };
  TRY_VOID(
      print(context,
            {.json = unarranged_json(context.arguments, *answer), .csv = table, .piped = table}));
  return explain_stats(context, contradicts_usage(row), observed_ips_of(row), *id);
}

CommandResult check_stats(const Arguments& arguments) {
  if (arguments.has("vrf") && !arguments.has("network-id"))
    return std::unexpected(usage("--vrf requires a network"));
  if (arguments.get("network-id") == "")
    return std::unexpected(usage("--network-id must not be empty"));
  return {};
}

constexpr std::uint64_t audit_limit_default = 100;

CommandResult audit(Context& context) {
  if (const std::string resource = context.arguments.get("resource").value_or("");
      ipam::parse_address(resource.substr(0, resource.find('/'))))
    return std::unexpected(failed(
        printable(fmt::format("--resource takes an ID such as net-1. To see the changes to {}, run "
                              "`ipam history {}`",
                              resource, base::shell_word(resource)))));
  Query query;
  for (const char* filter : {"resource", "actor", "action", "since", "until"})
    if (const auto value = context.arguments.get(filter)) query.emplace_back(filter, *value);
  const auto aligned = [](const auto& entry) { return aligned_time(text_of(entry, "timestamp")); };
  const auto details = [](const boost::json::object& entry) {
    return joined({printable(text_of(entry, "details")),
                   prefixed("Message:", printable(text_of(entry, "message")))}, "\n");
  };
  ListLayout layout{piped::audit_columns(), "No audit entries found"};
  layout.for_people.columns = {{.title = "Time", .text = aligned},
                               {.title = "User", .text = field("user"), .shrinks = true},
                               {.title = "Action", .text = field("action")},
                               {.title = "Resource", .text = field("resource")},
                               {.title = "Details", .text = details, .is_below = true}};
  const std::uint64_t limit = limit_or(context.arguments, audit_limit_default);
  return print_list(context, {"/audit", query, limit}, layout);
}

CommandResult verify_audit(Context& context) {
  auto answer = context.client.get_after_work("/audit/verify");
  if (!answer) return std::unexpected(answer.error());
  auto found = context.client.object(*answer);
  if (!found) return std::unexpected(found.error());
  const bool whole = client::member(*found, "intact") == true;
  Card card({.subject = "Audit log and database", .state = whole ? "intact" : "damaged"});
  card.fact("Audit entries", text_of(*found, "entries"));
  card.fact("Rows checked", text_of(*found, "rows"));
  card.fact("Audit hash", text_of(*found, "hash"));
  const std::string text = piped::audit_check(*found);
  TRY_VOID(print(context, {.json = *answer, .csv = text, .piped = text, .for_people = card}));
  if (const std::string warning = text_of(*found, "warning"); !warning.empty())
    print_message(context, fmt::format("Warning: {}.", warning));
  if (whole) return {};
  return std::unexpected(failed("state.db failed verification: " + text_of(*found, "problem")));
}

}  // namespace

std::vector<Command> report_commands() {
  return {
      {{"stats",
        "Show the utilization of each network.",
        {network_argument()},
        {{"network-id", 'n', "NETWORK", "show only this network"}, subnets_64_option()},
        {"ipam stats", "ipam stats 192.168.1.0/24", "ipam stats --sort -utilization"}},
       check_stats,
       stats},
      {{"audit",
        "Show the audit log, newest entry first.",
        {},
        {{"limit", 0, "N", "maximum number of entries to show (default 100)"},
         {"resource", 0, "ID", "show only entries about this object, such as net-1"},
         {"actor", 0, "USER", "show only changes made by this user"},
         {"action", 0, "ACTION", "show only entries for this kind of change, such as ip_allocated"},
         {"since", 0, "TIME", "show only entries at or after this time or date, such as "
                              "2026-01-15T10:30:00Z or 2026-01-15"},
         {"until", 0, "TIME", "show only entries before this time, or up to the end of this date"}},
        {"ipam audit --limit 20", "ipam audit --resource net-1 --since 2024-01-15T00:00:00Z"}},
       check_limit,
       audit},
      {{"audit verify",
        "Verify the audit log and the database. This detects damaged or altered data.",
        {},
        {},
        {"ipam audit verify"}},
       nullptr,
       verify_audit},
  };
}

}  // namespace cli
