// `ipam site show` and `ipam totals`.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "base/try.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/where_option.hpp"

namespace cli {
namespace {

CommandResult check_totals(const Arguments& arguments) {
  const std::string key = arguments.get("by").value_or("site");
  if (key == "site" || key == "tenant" || key == "role") return {};
  return std::unexpected(usage(fmt::format("--by must be site, tenant or role, not '{}'", key)));
}

CommandResult list_totals(Context& context) {
  std::string key = context.arguments.get("by").value_or("site");
  Query query = {{"by", key}};
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  TRY_VOID(add_where(context, "/stats/totals", query));
  key.front() = static_cast<char>(key.front() - 'a' + 'A');
  ListLayout layout{piped::totals_columns(key), "No networks found"};
  // A terminal omits the utilization, which would contradict the usage of the networks. The columns
  // of a pipe are frozen, so it gets the unassigned addresses only with --columns.
  layout.for_people.columns = layout.columns;
  const Column unassigned{
      .title = "Unassigned", .text = field("ipv4_unassigned"), .right_aligned = true};
  std::ranges::replace(layout.for_people.columns, "IPv4 used", unassigned, &Column::title);
  layout.named_only = {unassigned};
  return print_list(context, {"/stats/totals", query}, layout);
}

std::expected<boost::json::array, CommandError> get_site_list(Client& client, const char* path,
                                                              const Query& query) {
  TRY(const auto body, client.get(path, query));
  return client.list(body);
}

// Returns the label, the totals, the networks and the VLANs of a site.
std::expected<boost::json::object, CommandError> read_site(Client& client,
                                                           const std::string& name) {
  boost::json::object site;
  for (const char* const key : {"name", "like", "slug"}) {
    TRY(const auto labels, get_site_list(client, "/labels", {{"kind", "site"}, {key, name}}));
    if (labels.empty()) continue;
    site = labels.front().as_object();
    break;
  }
  if (site.empty())
    return std::unexpected(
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

Content site_networks(Context& context, const boost::json::object& site) {
  ListLayout layout{.columns = piped::site_network_columns(),
                    .order = {"cidr", "vrf"},
                    .named_only = named_network_columns(),
                    .for_people = network_overview()};
  std::erase_if(layout.for_people.columns, [](const Column& one) { return one.title == "Site"; });
  return table_of(context, layout, site.at("networks").as_array());
}

// Returns the tables of the networks and the VLANs, each after an empty line.
Content site_tables(Context& context, const boost::json::object& site) {
  ListLayout vlans{piped::site_vlan_columns()};
  vlans.for_people.columns = vlans.columns;
  vlans.for_people.columns.front().title = "VLAN";
  const std::string gap = "\n";
  std::vector<Content> parts;
  if (site.at("totals").is_object()) parts = {gap, site_networks(context, site)};
  if (const boost::json::array& rows = site.at("vlans").as_array(); !rows.empty())
    parts.insert(parts.end(), {gap, table_of(context, vlans, rows)});
  return Content::sequence(std::move(parts));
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
    if (const std::string left = count("ipv4_unassigned"); !left.empty() && left != "0")
      card.fact("Unassigned", left + " IPv4 addresses in containers");
    if (count("ipv6_networks") != "0")
      card.fact("IPv6", count("ipv6_allocated") + " addresses allocated");
  } else {
    card.alert("The site has no networks.", Tone::plain);
  }
  add_place_facts(context, card, site);
  add_entered_facts(context, card, "label", site);
  return card;
}

CommandResult show_site(Context& context) {
  TRY(const auto site, read_site(context.client, context.arguments.positional(0)));
  const Content tables = site_tables(context, site);
  const auto card = [&] { return site_card(context, site); };
  return print(context, {.json = boost::json::serialize(site),
                         .csv = site_networks(context, site),
                         .piped = Content::sequence({piped::site(site), tables}),
                         .for_people = Content::sequence({card, tables})});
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
                    "Count networks and addresses by site, tenant or role. The column Unassigned "
                    "has the IPv4 addresses of containers that are free for new subnets.",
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
