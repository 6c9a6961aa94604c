#include <fmt/format.h>

#include <cmath>

#include "cli/commands.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/common/table.hpp"
#include "cli/lists/list.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/supplies.hpp"
#include "cli/write_message.hpp"

namespace cli {

namespace {

std::string utilization(const boost::json::object& stats) {
  const boost::json::value* value = stats.if_contains("utilization_percent");
  if (value == nullptr || !value->is_number()) return "";
  return fmt::format("{:.1f}%", value->to_number<double>());
}

// Returns a count of addresses in /64 subnets, rounded down, if the network has more than one.
std::optional<std::string> count_in_64s(const boost::json::object& stats, const std::string& key) {
  std::string all = subnets_64_in(text_of(stats, "cidr"));
  if (all.empty() || all == "1") return std::nullopt;
  if (key == "total_ips") return all;
  ipam::U128 count = 0;
  for (const char digit : text_of(stats, key))
    count = (count * 10) + static_cast<unsigned>(digit - '0');
  // The first address of a network is not usable, but its /64 is.
  const unsigned first = static_cast<std::uint64_t>(count) == UINT64_MAX ? 1 : 0;
  return ipam::to_string((count >> 64U) + first);
}

// A terminal abbreviates the counts of IPv6 networks, which would not fit otherwise.
Column address_count(const Context& context, std::string title, const std::string& key) {
  Column column{.title = std::move(title), .text = field(key), .right_aligned = true};
  if (!counts_subnets_64(context)) return column;
  const bool is_short = is_for_terminal(context);
  if (is_short) column.sort_text = field(key);
  column.text = [key, is_short](const boost::json::object& stats) {
    if (const auto subnets = count_in_64s(stats, key))
      return (is_short ? figure_count(*subnets) : *subnets) + " /64s";
    return is_short ? short_count(text_of(stats, key)) : text_of(stats, key);
  };
  return column;
}

// The contract's columns, in its order. Output to a pipe keeps the allocated share.
std::vector<Column> stats_columns(const Context& context) {
  const bool for_terminal = is_for_terminal(context);
  std::vector<Column> columns = {
      {.title = "Network", .text = field("cidr")},
      address_count(context, "Total IPs", "total_ips"),
      {.title = "Allocated", .text = field("allocated_ips"), .right_aligned = true},
      address_count(context, "Available", "available_ips"),
      address_count(context, "Reserved", "reserved_ips"),
      {.title = "Utilization",
       .text = for_terminal ? used_share : utilization,
       .right_aligned = true},
      {.title = "Network ID", .text = field("network_id"), .shown = Shown::csv_only},
  };
  for (Column& column : columns) column.is_required = true;
  if (for_terminal || context.arguments.has("columns"))
    columns.push_back(secondary({.title = "Observed",
                                 .text = field("observed_ips"),
                                 .shown = Shown::table_only,
                                 .right_aligned = true,
                                 .hidden_if_empty = true}));
  return columns;
}

// One network's statistics; where they do not name its CIDR, the network itself is asked for it.
base::Result<boost::json::object, CommandError> with_cidr(Client& client, const std::string& id,
                                                          const std::string& body) {
  auto stats = client.object(body);
  if (!stats || stats->contains("cidr")) return stats;
  auto answer = client.get("/networks/" + id);
  if (!answer) return base::fail(answer.error());
  auto network = client.object(*answer);
  if (!network) return base::fail(network.error());
  (*stats)["cidr"] = text_of(*network, "cidr");
  return stats;
}

// A piped table with one network is followed by the used share, if that differs from its column.
void print_used_share(Context& context, const boost::json::object& row) {
  const bool is_piped_table = context.format == OutputFormat::table && !is_for_terminal(context);
  if (is_piped_table && !is_arranged(context.arguments) && used_share(row) != utilization(row))
    print_field(context.io, "Used (allocated or reserved)", used_share(row));
}

std::uint64_t observed_ips_of(const boost::json::object& stats) {
  const boost::json::value* const count = stats.if_contains("observed_ips");
  return count != nullptr && count->is_int64() ? static_cast<std::uint64_t>(count->get_int64()) : 0;
}

// This explains the column Observed, and replaces it in a pipe.
void note_observed_ips(Context& context, std::uint64_t count, const std::string& network) {
  if (count == 0 || context.format != OutputFormat::table) return;
  print_message(context, fmt::format(
      "Note: automatic allocation skips {} of the available addresses, because hosts were observed "
      "there. `ipam observation list {}` shows them.", count, network));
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

// The columns are a promise to users, and leave no room for the usage.
void note_usage(Context& context) {
  if (!is_for_terminal(context)) return;
  print_message(context, "Note: utilization counts every reserved address, even without a host.");
  print_message(context, "`ipam network list` shows how full each network is.");
}

CommandResult stats_of_all_networks(Context& context) {
  std::size_t count = 0;
  std::uint64_t observed = 0;
  bool is_misleading = false;
  boost::json::object first;
  ListLayout layout{stats_columns(context), "No networks found"};
  if (is_for_terminal(context)) layout.order = {"Network"};
  layout.prepare = [&](const boost::json::object& row) {
    // The list begins again if its node fails.
    if (text_of(row, "network_id") == text_of(first, "network_id")) observed = 0;
    if (++count == 1) first = row;
    observed += observed_ips_of(row);
    is_misleading = is_misleading || contradicts_usage(row);
  };
  auto printed = print_list(context, {"/stats"}, layout);
  if (printed && count == 1) print_used_share(context, first);
  if (printed && is_misleading) note_usage(context);
  if (printed) note_observed_ips(context, observed, "NETWORK");
  return printed;
}

CommandResult stats(Context& context) {
  const auto name = context.arguments.get("network-id");
  if (!name) return stats_of_all_networks(context);
  const auto id = find_network(context, *name);
  if (!id) return base::fail(id.error());
  const auto answer = context.client.get("/networks/" + *id + "/stats");
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) return print_json_object(context, *answer);
  const auto row = with_cidr(context.client, *id, *answer);
  if (!row) return base::fail(row.error());
  boost::json::array rows;
  rows.emplace_back(*row);
  print_rows(context, stats_columns(context), rows);
  print_used_share(context, *row);
  if (contradicts_usage(*row)) note_usage(context);
  note_observed_ips(context, observed_ips_of(*row), *id);
  return base::Ok{};
}

CommandResult check_stats(const Arguments& arguments) {
  if (arguments.has("vrf") && !arguments.has("network-id"))
    return base::fail(usage("--vrf requires a network; for a whole VRF, use `ipam tree --vrf`"));
  if (arguments.get("network-id") == "")
    return base::fail(usage("--network-id must not be empty"));
  return base::Ok{};
}

constexpr std::uint64_t audit_limit_default = 100;

CommandResult audit(Context& context) {
  Query query;
  for (const char* filter : {"resource", "actor", "action", "since", "until"})
    if (const auto value = context.arguments.get(filter)) query.emplace_back(filter, *value);
  const Column time{.title = "Time", .text = field("timestamp")};
  const auto aligned = [](const auto& entry) { return aligned_time(text_of(entry, "timestamp")); };
  const Column action{.title = "Action", .text = field("action")};
  const Column resource{.title = "Resource", .text = field("resource")};
  const Column message = message_column(Shown::table_only);
  const auto details = [](const boost::json::object& entry) {
    return joined({printable(text_of(entry, "details")),
                   prefixed("Message:", printable(text_of(entry, "message")))}, "\n");
  };
  return print_list(context, {"/audit", query, limit_or(context.arguments, audit_limit_default)},
                    {.columns = {{.title = "ID", .text = field("id"), .shown = Shown::csv_only},
                                 time,
                                 action,
                                 resource,
                                 {.title = "Details", .text = field("details")},
                                 {.title = "User", .text = field("user")},
                                 message},
                     .if_empty = "No audit entries found",
                     .for_people = {{.title = "Time", .text = aligned},
                                    {.title = "User", .text = field("user"), .shrinks = true},
                                    action,
                                    resource,
                                    {.title = "Details", .text = details, .is_below = true}}});
}

CommandResult verify_audit(Context& context) {
  auto answer = context.client.get_after_work("/audit/verify");
  if (!answer) return base::fail(answer.error());
  auto found = context.client.object(*answer);
  if (!found) return base::fail(found.error());
  const boost::json::value* intact = found->if_contains("intact");
  const bool whole = intact != nullptr && intact->is_bool() && intact->get_bool();
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
  } else if (is_for_terminal(context)) {
    Card card({.subject = "Audit log and database", .state = whole ? "intact" : "damaged"});
    card.fact("Audit entries", text_of(*found, "entries"));
    card.fact("Rows checked", text_of(*found, "rows"));
    card.fact("Audit hash", text_of(*found, "hash"));
    print_card(context, card);
  } else {
    context.io.out << (whole ? "Intact\n" : "Damaged\n");
    print_field(context.io, "Audit entries", text_of(*found, "entries"));
    print_field(context.io, "Rows", text_of(*found, "rows"));
    print_field(context.io, "Hash of the last entry", text_of(*found, "hash"));
  }
  if (const std::string warning = text_of(*found, "warning"); !warning.empty())
    print_message(context, fmt::format("Warning: {}.", warning));
  if (whole) return base::Ok{};
  return base::fail(failed("state.db failed verification: " + text_of(*found, "problem")));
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
