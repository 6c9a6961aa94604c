// `ipam site show` and `ipam totals`.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "base/try.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/lists/list.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/where_option.hpp"

namespace cli {
namespace {

std::string ipv4_used_text(const boost::json::object& totals) {
  const boost::json::value& percent = client::member(totals, "ipv4_used_percent");
  if (!percent.is_number() || text_of(totals, "ipv4_total") == "0") return "";
  return fmt::format("{:.1f}%", percent.to_number<double>());
}

// A terminal omits the utilization, which would contradict the usage of the networks.
std::vector<Column> totals_columns(const Context& context, const std::string& title) {
  const auto name = [](const boost::json::object& totals) {
    return text_of(totals, "name").empty() ? "(none)" : text_of(totals, "name");
  };
  const auto number = [](std::string heading, std::string key) {
    return Column{
        .title = std::move(heading), .text = field(std::move(key)), .right_aligned = true};
  };
  return {{.title = title, .text = name, .shown = Shown::table_only, .shrinks = true},
          {.title = title, .text = field("name"), .shown = Shown::csv_only},
          number("Networks", "networks"),
          secondary(number("VLANs", "vlans")),
          secondary(number("IPv4 total", "ipv4_total")),
          number("IPv4 allocated", "ipv4_allocated"),
          number("IPv4 available", "ipv4_available"),
          {.title = "IPv4 used",
           .text = ipv4_used_text,
           .shown = is_for_terminal(context) ? Shown::csv_only : Shown::always,
           .right_aligned = true},
          secondary(number("IPv6 networks", "ipv6_networks")),
          number("IPv6 allocated", "ipv6_allocated")};
}

CommandResult check_totals(const Arguments& arguments) {
  const std::string key = arguments.get("by").value_or("site");
  if (key == "site" || key == "tenant" || key == "role") return base::Ok{};
  return base::fail(usage(fmt::format("--by must be site, tenant or role, not '{}'", key)));
}

CommandResult list_totals(Context& context) {
  std::string key = context.arguments.get("by").value_or("site");
  Query query = {{"by", key}};
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  TRY_VOID(add_where(context, query));
  key.front() = static_cast<char>(key.front() - 'a' + 'A');
  return print_list(context, {"/stats/totals", query},
                    {totals_columns(context, key), "No networks found"});
}

base::Result<boost::json::array, CommandError> get_site_list(Client& client, const char* path,
                                                             const Query& query) {
  TRY(const auto body, client.get(path, query));
  return client.list(body);
}

// Returns the label, the totals, the networks and the VLANs of a site.
base::Result<boost::json::object, CommandError> read_site(Client& client, const std::string& name) {
  boost::json::object site;
  for (const char* const key : {"name", "like", "slug"}) {
    TRY(const auto labels, get_site_list(client, "/labels", {{"kind", "site"}, {key, name}}));
    if (labels.empty()) continue;
    site = labels.front().as_object();
    break;
  }
  if (site.empty())
    return base::fail(
        failed(fmt::format("site not found: {}; see `ipam label list site`", printable(name))));
  const Query of_site = {{"site", text_of(site, "name")}};
  TRY(const auto totals, get_site_list(client, "/stats/totals", of_site));
  site["totals"] = totals.empty() ? boost::json::value() : totals.front();
  TRY(auto networks, get_site_list(client, "/networks", {of_site.front(), {"stats", "true"}}));
  site["networks"] = std::move(networks);
  TRY(auto vlans, get_site_list(client, "/vlans", of_site));
  site["vlans"] = std::move(vlans);
  return site;
}

CommandResult print_site_networks(Context& context, const boost::json::object& site) {
  ListLayout layout = network_overview(context);
  for (std::vector<Column>* const columns : {&layout.columns, &layout.for_people})
    std::erase_if(*columns, [](const Column& column) { return column.title == "Site"; });
  return print_returned_list(context, boost::json::serialize(site.at("networks")), layout);
}

Card site_card(Context& context, const boost::json::object& site) {
  Card card({"Site " + text_of(site, "name"), text_of(site, "description"), "",
             text_of(site, "id")});
  if (const auto* const totals = site.at("totals").if_object()) {
    const auto count = [totals](const char* key) { return text_of(*totals, key); };
    if (count("ipv4_total") != "0")
      card.fact("IPv4", fmt::format("{} of {} addresses allocated, {} available",
                                    count("ipv4_allocated"), count("ipv4_total"),
                                    count("ipv4_available")));
    if (count("ipv6_networks") != "0")
      card.fact("IPv6", count("ipv6_allocated") + " addresses allocated");
  } else {
    card.alert("The site has no networks.", Tone::plain);
  }
  add_place_facts(context, card, site);
  add_entered_facts(context, card, "label", site);
  return card;
}

void print_site_fields(Context& context, const boost::json::object& site) {
  print_field(context.io, "Site", text_of(site, "name"));
  print_field(context.io, "Description", text_of(site, "description"));
  if (const auto* const metadata = client::member(site, "metadata").if_object())
    for (const auto& entry : *metadata)
      print_field(context.io, printable(std::string(entry.key())),
                  client::string_of(entry.value()));
  if (const auto* const totals = site.at("totals").if_object()) {
    context.io.out << '\n';
    print_rows(context, totals_columns(context, "Site"), boost::json::array(1, *totals));
  }
}

CommandResult show_site(Context& context) {
  TRY(const auto site, read_site(context.client, context.arguments.positional(0)));
  if (context.format == OutputFormat::json) {
    print_json(context.io, boost::json::serialize(site));
    return base::Ok{};
  }
  if (context.format == OutputFormat::csv) return print_site_networks(context, site);
  if (is_for_terminal(context))
    print_card(context, site_card(context, site));
  else
    print_site_fields(context, site);
  if (site.at("totals").is_object()) {
    context.io.out << '\n';
    TRY_VOID(print_site_networks(context, site));
  }
  if (site.at("vlans").as_array().empty()) return base::Ok{};
  context.io.out << '\n';
  print_rows(context,
             {{.title = is_for_terminal(context) ? "VLAN" : "VID",
               .text = field("vid"),
               .right_aligned = true},
              {.title = "Name", .text = field("name"), .shrinks = true},
              {.title = "Status", .text = field("status")},
              {.title = "Networks", .text = field("network_count"), .right_aligned = true}},
             site.at("vlans").as_array());
  return base::Ok{};
}

}  // namespace

std::vector<Command> site_commands() {
  return {{.spec = {"site show",
                    "Show a site with its totals, networks and VLANs.",
                    {{"NAME", "the site's name, such as 'New York', or its slug (its short name "
                              "for URLs, such as new-york)"}},
                    {},
                    {"ipam site show London"}},
           .perform = show_site},
          {.spec = {"totals",
                    "Count networks and addresses by site, tenant or role.",
                    {},
                    {{"by",
                      0,
                      "KEY",
                      "what to group by: site, tenant or role",
                      {"site", "tenant", "role"},
                      "site"},
                     {"vrf", 0, "VRF", "count only networks in this VRF"},
                     where_option("count only networks")},
                    {"ipam totals", "ipam totals --by tenant --where site=London --output csv"}},
           .check = check_totals,
           .perform = list_totals}};
}

}  // namespace cli
