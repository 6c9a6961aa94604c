#include "cli/commands/utilization.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "cli/common/table.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/records.hpp"

namespace cli {
namespace {

constexpr std::uint64_t fullest_limit_default = 20;

Column metadata_column(const std::string& title) {
  return {title, column_named({}, "metadata." + title).text, Shown::always, true};
}

std::string exhaustion_text(const boost::json::object& network) {
  const std::string available = text_of(network, "available_ips");
  const bool is_full = available == "0" || available == text_of(network, "observed_ips");
  return is_full ? "now" : text_of(network, "exhaustion_date");
}

// The API sends a large count as a string.
double approximate_count(const boost::json::value& count) {
  if (count.is_number()) return count.to_number<double>();
  return std::strtod(client::string_of(count).c_str(), nullptr);
}

double share_of_supply(const boost::json::value& used, const boost::json::object& supply) {
  const double share = approximate_count(used) / approximate_count(client::member(supply, "size"));
  return share > 0 ? std::min(share, 1.0) : 0;
}

std::vector<boost::json::object> supplies_of(const boost::json::object& stats) {
  std::vector<boost::json::object> supplies;
  const boost::json::value& capacity = client::member(stats, "capacity");
  for (const auto& supply : client::elements_of(client::member(capacity, "supplies")))
    if (supply.is_object()) supplies.push_back(supply.get_object());
  return supplies;
}

bool is_supply_known(const boost::json::object& supply) {
  return !client::member(supply, "used").is_null();
}

// Returns the supply by which the server has ranked the network.
boost::json::object ranked_supply(const boost::json::object& network) {
  const std::vector<boost::json::object> supplies = supplies_of(network);
  if (supplies.empty()) return {};
  const auto known = std::ranges::find_if(supplies, is_supply_known);
  return known != supplies.end() ? *known : supplies.front();
}

std::string supply_title(const boost::json::object& supply) {
  const std::string kind = text_of(supply, "kind");
  return kind == "dhcp" ? "DHCP" : kind;
}

std::string supply_usage(const boost::json::object& supply) {
  constexpr std::size_t readable_digits_max = 10;  // Only IPv6 has longer numbers.
  if (!is_supply_known(supply)) return "no recent data";
  const std::string size = text_of(supply, "size");
  if (size.size() > readable_digits_max)
    return fmt::format("{:.1f}%", 100 * share_of_supply(supply.at("used"), supply));
  return fmt::format("{} of {}{}", text_of(supply, "used"), size,
                     text_of(supply, "kind") == "dhcp" ? " seen" : "");
}

std::string supply_full_by(const boost::json::object& supply) {
  if (text_of(supply, "state") == "full") return "now";
  const std::string date = text_of(supply, "exhaustion_date");
  return date.empty() ? "-" : date;
}

std::string capacity_state_text(const boost::json::object& stats) {
  const std::string state =
      client::string_of(client::member(client::member(stats, "capacity"), "state"));
  return state == "unknown" ? "DHCP unknown" : state;
}

// The last bar is today's, and the highest one means that the supply is full.
std::string usage_sparkline(const boost::json::object& network) {
  constexpr std::array bars = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  constexpr std::size_t weeks_per_bar = 8;
  const boost::json::object supply = ranked_supply(network);
  const boost::json::array& weeks = client::elements_of(client::member(network, "weeks"));
  std::string line;
  if (weeks.size() <= weeks_per_bar) return line;
  for (std::size_t i = (weeks.size() - 1) % weeks_per_bar; i < weeks.size(); i += weeks_per_bar) {
    const double height = share_of_supply(weeks[i], supply) * static_cast<double>(bars.size() - 1);
    line += bars.at(static_cast<std::size_t>(height));
  }
  return line;
}

// The hidden columns remain available to --sort and --columns.
ListLayout capacity_layout() {
  const auto of_supply = [](auto text) {
    return [text](const boost::json::object& network) { return text(ranked_supply(network)); };
  };
  const auto unusual_vrf = [](const boost::json::object& network) {
    const std::string vrf = text_of(network, "vrf");
    return vrf == "default" ? "" : vrf;
  };
  return {{{"ID", field("network_id"), Shown::csv_only},
           {"CIDR", field("cidr")},
           {"VRF", unusual_vrf, Shown::table_only, true, false, true},
           {"VRF", field("vrf"), Shown::csv_only},
           {"Supply", of_supply(supply_title)},
           {"Usage", of_supply(supply_usage)},
           {"Year", usage_sparkline, Shown::always, false, true, true},
           {"State", capacity_state_text},
           {"Full by", of_supply(supply_full_by)},
           {"Available", field("available_ips"), Shown::csv_only, false, true},
           {"Observed", field("observed_ips"), Shown::csv_only, false, true},
           {"Growth per day", field("growth_per_day"), Shown::csv_only, false, true},
           {"Description", description_or_name, Shown::always, true, false, true}},
          "No networks are running out"};
}

CommandResult network_fullest(Context& context) {
  Query query;
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  if (context.arguments.has("host-networks")) query.emplace_back("host_networks", "true");
  if (is_for_terminal(context)) {
    ListRequest request{"/stats/fullest", query};
    request.query.emplace_back("order", "capacity");
    auto printed = print_unpaged_list(context, request, fullest_limit_default, capacity_layout());
    // A server before 1.5.0 refuses the parameter.
    if (printed || printed.error().status != 400) return printed;
  }
  return print_unpaged_list(
      context, {"/stats/fullest", query}, fullest_limit_default,
      {{{"ID", field("network_id")},
        {"CIDR", field("cidr")},
        {"VRF", field("vrf")},
        {"Utilization", used_share, Shown::always, false, true},
        {"Available", field("available_ips"), Shown::always, false, true},
        {"Observed", field("observed_ips"), Shown::table_only, false, true, true},
        {"Growth per day", field("growth_per_day"), Shown::always, false, true, true},
        {"Full by", exhaustion_text, Shown::table_only},
        {"Full by", field("exhaustion_date"), Shown::csv_only},
        {"Description", field("description"), Shown::always, true, false, true}},
       "No networks with used addresses found"});
}

}  // namespace

void add_stats_parameter(const Context& context, Query& query) {
  if (context.arguments.has("at")) return;  // Statistics have no history.
  if (is_for_terminal(context) || is_arranged(context.arguments))
    query.emplace_back("stats", "true");
}

void add_usage_fields(boost::json::object& fields, const boost::json::object& stats) {
  fields["utilization"] = used_share(stats);
  boost::json::object capacity;
  capacity["state"] = capacity_state_text(stats);
  for (const boost::json::object& supply : supplies_of(stats)) {
    std::string text = supply_usage(supply);
    if (!is_supply_known(supply)) text += "; import the leases with 'ipam observation import'";
    if (const std::string date = text_of(supply, "exhaustion_date"); !date.empty())
      text += ", full by " + date;
    capacity[text_of(supply, "kind")] = text;
  }
  if (capacity.size() > 1) fields["capacity"] = std::move(capacity);
}

OptionSpec subnets_64_option() {
  return {"in-64s", 0, "",
          "count large IPv6 blocks in /64 subnets instead of in addresses. This is the default if "
          "the output goes to a terminal"};
}

bool counts_subnets_64(const Context& context) {
  if (context.format == OutputFormat::json) return false;
  return context.arguments.has("in-64s") || is_for_terminal(context);
}

std::string subnets_64_in(const std::string& cidr) {
  const auto prefix = ipam::parse_prefix(cidr);
  if (!prefix || prefix->base.family != ipam::Family::ipv6 || prefix->length > 64) return "";
  return ipam::to_string(ipam::U128{1} << (64 - prefix->length));
}

ListLayout network_overview(const Context& context) {
  const auto unusual_status = [](const boost::json::object& network) {
    const std::string status = text_of(network, "status");
    return status == "active" ? "" : status;
  };
  auto description = field("description");
  if (is_for_terminal(context)) description = description_or_name;
  const std::vector<Column> columns = {
      {"ID", field("id")},
      {"CIDR", field("cidr")},
      {"VRF", field("vrf"), Shown::always, true},
      metadata_column("VLAN"),
      metadata_column("Site"),
      {"Utilization", used_share, Shown::always, false, true, true},
      {"Status", unusual_status, Shown::table_only, false, false, true},
      {"Status", field("status"), Shown::csv_only},
      {"Description", description, Shown::always, true},
      {"Tags", field("tags"), Shown::always, true, false, true},
      {"Created", field("created_at"), Shown::csv_only},
      {"Updated", field("updated_at"), Shown::csv_only}};
  return {.columns = columns, .order = {"cidr", "vrf"}};
}

std::vector<Command> utilization_commands() {
  return {{{"network fullest",
            "List the fullest networks. The list estimates when each will run out of addresses. A "
            "terminal shows the networks that run out first, and tells static addresses and DHCP "
            "pools apart. It omits unused networks, and those that are full by design, such as "
            "links. Other output is ranked by the share of addresses that are not free.",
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
