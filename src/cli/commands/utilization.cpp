#include "cli/commands/utilization.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cli/common/table.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/records.hpp"
#include "cli/support/supplies.hpp"

namespace cli {
namespace {

constexpr std::uint64_t fullest_limit_default = 20;

Column unusual_vrf_column() {
  return required({.title = "VRF",
                   .text = text_unless("vrf", "default"),
                   .shown = Shown::table_only,
                   .shrinks = true,
                   .hidden_if_empty = true});
}

std::string supply_title(const boost::json::object& network) {
  const std::string kind = main_supply(network).value_or(ShownSupply()).kind;
  return kind == "dhcp" ? "DHCP" : kind;
}

std::string supply_full_by(const boost::json::object& network) {
  const ShownSupply supply = main_supply(network).value_or(ShownSupply());
  if (supply.state == "full") return "now";
  if (!supply.exhaustion_date.empty()) return supply.exhaustion_date;
  const auto is_unknown = [](const ShownSupply& one) { return one.state == "unknown"; };
  return std::ranges::any_of(shown_supplies(network), is_unknown) ? "DHCP unknown" : "";
}

Column full_by_column() { return {.title = "Full by", .text = supply_full_by}; }

// Without this column, `--columns capacity` would print the JSON of that field.
Column capacity_column() {
  Column column = usage_column();
  column.title = "Capacity";
  return column;
}

std::string capacity_state_text(const boost::json::object& stats) {
  const std::string state =
      client::string_of(client::member(client::member(stats, "capacity"), "state"));
  return state == "unknown" ? "DHCP unknown" : state;
}

// Returns a text such as "19 of 20 DHCP (low)", unless the network has enough room.
std::string shortage_text(const boost::json::object& stats) {
  const std::string state = capacity_state_text(stats);
  return state == "low" || state == "full" ? usage_column().text(stats) : "";
}

// The last bar is today's, and the highest one means that the supply is full.
std::string usage_sparkline(const boost::json::object& network) {
  constexpr std::array bars = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  constexpr std::size_t weeks_per_bar = 8;
  const auto supply = measured_main_supply(network);
  const boost::json::array& weeks = client::elements_of(client::member(network, "weeks"));
  std::string line;
  if (!supply || supply->kind == "dhcp" || weeks.size() <= weeks_per_bar) return line;
  const auto count = [&weeks](std::size_t i) {
    return weeks[i].is_string() ? client::string_of(weeks[i]) : boost::json::serialize(weeks[i]);
  };
  // The weeks can belong to another supply.
  if (supply->used == "0" || count(weeks.size() - 1) != supply->used) return line;
  for (std::size_t i = (weeks.size() - 1) % weeks_per_bar; i < weeks.size(); i += weeks_per_bar) {
    const double height = supply->share_of(count(i)) * static_cast<double>(bars.size() - 1);
    line += bars.at(static_cast<std::size_t>(height));
  }
  return line;
}

Column year_column() {
  return secondary(
      {.title = "Year", .text = usage_sparkline, .right_aligned = true, .hidden_if_empty = true});
}

// The hidden columns remain available to --sort and --columns.
std::vector<Column> capacity_columns() {
  return {{.title = "ID", .text = field("network_id"), .shown = Shown::csv_only},
          {.title = "CIDR", .text = field("cidr")},
          unusual_vrf_column(),
          {.title = "VRF", .text = field("vrf"), .shown = Shown::csv_only},
          usage_column(),
          year_column(),
          full_by_column(),
          {.title = "Available",
           .text = field("available_ips"),
           .shown = Shown::csv_only,
           .right_aligned = true},
          {.title = "Observed",
           .text = field("observed_ips"),
           .shown = Shown::csv_only,
           .right_aligned = true},
          {.title = "Growth per day",
           .text = field("growth_per_day"),
           .shown = Shown::csv_only,
           .right_aligned = true},
          {.title = "Description",
           .text = description_or_name,
           .shrinks = true,
           .hidden_if_empty = true}};
}

CommandResult network_fullest(Context& context) {
  Query query = {{"order", "shown"}};
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  if (context.arguments.has("host-networks")) query.emplace_back("host_networks", "true");
  // The utilization is that of the whole network, whose pools or subnets can run out before it.
  std::vector<Column> columns = piped::fullest_columns(full_by_column());
  columns.push_back({.title = "Shortage", .text = shortage_text, .hidden_if_empty = true});
  const ListLayout layout{.columns = std::move(columns),
                          .if_empty = "No networks are running out",
                          .named_only = {usage_column(),
                                         capacity_column(),
                                         year_column(),
                                         {.title = "Supply", .text = supply_title},
                                         {.title = "State", .text = capacity_state_text}},
                          .for_people = {.named_columns = capacity_columns()}};
  return print_unpaged_list(context, {"/stats/fullest", query}, fullest_limit_default, layout);
}

}  // namespace

OptionSpec subnets_64_option() {
  return {"in-64s", 0, "",
          "count large IPv6 blocks in /64 subnets instead of in addresses. This is the default if "
          "the output goes to a terminal"};
}

LayoutForPeople network_overview() {
  LayoutForPeople layout{
      .columns = {{.title = "CIDR", .text = field("cidr")},
                  unusual_vrf_column(),
                  {.title = "Description", .text = description_or_name, .shrinks = true},
                  usage_column(),
                  metadata_column("Site"),
                  metadata_column("VLAN"),
                  {.title = "Status", .text = text_unless("status", "active"), .is_state = true},
                  secondary({.title = "Tags", .text = field("tags"), .shrinks = true}),
                  secondary({.title = "ID", .text = field("id")})},
      .order = {"cidr", "vrf"}};
  // In --columns, VRF and Status show the usual values too.
  layout.named_columns = layout.columns;
  std::erase_if(layout.named_columns, [](const Column& column) {
    return column.title == "VRF" || column.title == "Status";
  });
  layout.named_columns.insert(layout.named_columns.end(),
                              {{.title = "VRF", .text = field("vrf"), .shrinks = true},
                               {.title = "Status", .text = field("status")},
                               {.title = "Created", .text = field("created_at")},
                               {.title = "Updated", .text = field("updated_at")}});
  return layout;
}

// CSV keeps the stored description, because it can be imported.
std::vector<Column> named_network_columns() {
  return {usage_column(),
          capacity_column(),
          {.title = "Description",
           .text = description_or_name,
           .shown = Shown::table_only,
           .shrinks = true}};
}

std::vector<Command> utilization_commands() {
  return {{{"network fullest",
            "List the fullest networks. Those that run out first come first, with an estimate of "
            "the date. The list omits unused networks, and those that are full by design, such as "
            "links.",
            {},
            {{"vrf", 0, "VRF", "list only networks in this VRF"},
             {"host-networks", 0, "",
              "list only networks that are meant for hosts. This omits networks that have subnets "
              "or the status 'container', and networks of at most four addresses, such as a /30"},
             {"limit", 0, "N", "maximum number of networks to list (default 20)"}},
            {"ipam network fullest --host-networks",
             "ipam network fullest --limit 5 --output json"}},
           check_limit,
           network_fullest}};
}

}  // namespace cli
