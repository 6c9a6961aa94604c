// `ipam list`.
#include <fmt/format.h>

#include <algorithm>

#include "api/query/first_hosts.hpp"
#include "api/query/pages.hpp"
#include "base/ascii.hpp"
#include "cli/commands.hpp"
#include "cli/piped/columns.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/subnets_option.hpp"
#include "cli/support/where_option.hpp"

namespace cli {
namespace {

CommandResult check_list(const Arguments& arguments) {
  if (auto checked = check_network_option(arguments); !checked) return checked;
  if (arguments.has("network-id") && arguments.has("cidr"))
    return std::unexpected(usage("--network-id and --cidr cannot be combined"));
  if (arguments.get("cidr") == "") return std::unexpected(usage("--cidr must not be empty"));
  for (const char* const option : {"all", "status", "at", "within"})
    if (arguments.has("subnets") && arguments.has(option))
      return std::unexpected(usage(fmt::format("--subnets cannot be combined with --{}", option)));
  for (const char* const option : {"columns", "sort"})
    for (const std::string& name : names_in(arguments, option))
      if (arguments.has("at") && (name == "last_seen" || name == "-last_seen"))
        return std::unexpected(
            usage("last_seen has no history, so it cannot be combined with --at"));
  // The server would list the union of the network's block and that of the filter.
  const bool has_network = arguments.has("network-id") || arguments.has("cidr");
  for (const std::string& filter : arguments.all("where"))
    if (arguments.has("subnets") && has_network &&
        (filter.starts_with("within=") || filter.starts_with("vrf=")))
      return std::unexpected(
          usage(fmt::format("--where {} cannot be combined with a network and --subnets", filter)));
  return check_limit(arguments);
}

// Returns true if the list may have released or expired allocations. Only GET /allocations has
// those, and any filter on the status can select them.
bool may_list_ended_hosts(const Arguments& arguments) {
  return arguments.has("all") || arguments.has("status") ||
         std::ranges::any_of(arguments.all("where"), [](const std::string& filter) {
           return base::lower_case(filter).contains("status");
         });
}

// --sort also finds a metadata key of this name.
Column extra_host_column(const std::string& title, const std::string& key) {
  return {.title = title,
          .text = field(key),
          .is_secondary = true,
          .is_extra = true,
          .sort_text = column_named({}, key).text};
}

std::vector<Column> host_columns_for_people(const Arguments& arguments, bool is_one_network) {
  const bool has_ended = may_list_ended_hosts(arguments);
  std::vector<Column> columns = {{.title = "IP", .text = field("ip")},
                                 secondary({.title = "End IP", .text = field("end_ip")}),
                                 {.title = "Hostname", .text = host_text, .shrinks = true}};
  if (!arguments.has("columns"))
    columns.insert(columns.end(),
                   {extra_host_column("MAC", "mac"), extra_host_column("Owner", "owner")});
  if (has_ended) columns.push_back({.title = "Status", .text = field("status"), .is_state = true});
  if (arguments.has("subnets") || !is_arranged(arguments))  // Otherwise, `vrf` is never blank.
    columns.push_back(
        required({.title = "VRF", .text = text_unless("vrf", "default"), .shrinks = true}));
  if (arguments.has("subnets")) {
    const Column discovery = column_named(piped::address_list_columns(), "Discovery");
    columns.push_back(secondary({.title = "Network", .text = field("network")}));
    columns.push_back({.title = discovery.title, .text = discovery.text, .is_state = true});
    columns.push_back(secondary(column_named(piped::address_list_columns(), "Last seen")));
  } else if (!is_one_network) {
    columns.push_back(secondary(network_id_column()));
  }
  columns.push_back(
      secondary({.title = "Description", .text = field("description"), .shrinks = true}));
  columns.push_back(secondary(time_column("Expires", "expires_at")));
  // An allocation that has ended can be named only by its ID.
  columns.push_back({.title = "ID", .text = field("id"), .is_secondary = !has_ended});
  return columns;
}

// GET /addresses has the same rows in address order. It refuses some filters.
RouteForPeople hosts_by_address(const Arguments& arguments, const ListRequest& request,
                                ListLayout layout) {
  for (Column& column : layout.for_people.columns)
    if (column.holds_ids) column = secondary({.title = "Network", .text = field("network")});
  if (arguments.has("columns"))  // These members would hide metadata of the same names.
    layout.prepare = [](boost::json::object& host) {
      for (const char* const key : {"network", "observation"}) host.erase(key);
    };
  const auto is_refusal = [](const CommandError& error) {
    return error.status == 400 || error.status == 403 || error.status == 404;
  };
  return {{"/addresses", request.query, request.paged_limit}, std::move(layout), is_refusal};
}

// Returns the request for the first rows of a sorted list, if the server can choose them. One more
// row shows whether the list goes on.
std::optional<ListRequest> first_rows_request(const Context& context, ListRequest request) {
  const std::vector<std::string> names = names_in(context.arguments, "sort");
  const std::uint64_t limit = limit_or(context.arguments, UINT64_MAX);
  if (names.size() != 1 || limit >= api::page_limit_max) return std::nullopt;
  const bool is_descending = names.front().starts_with('-');
  const std::string column = base::lower_case(names.front().substr(is_descending ? 1 : 0));
  if (column == "host" || !std::ranges::contains(api::host_columns, column)) return std::nullopt;
  request.query.emplace_back("sort", (is_descending ? "-" : "") + column);
  request.query.emplace_back("limit", std::to_string(limit + 1));
  return request;
}

CommandResult list_allocations(Context& context) {
  Query query;
  const bool has_subnets = context.arguments.has("subnets");
  std::string network_id;
  if (const auto name =
          context.arguments.get(context.arguments.has("cidr") ? "cidr" : "network-id")) {
    auto id = find_network(context, *name);
    if (!id) return std::unexpected(id.error());
    network_id = *id;
    if (!has_subnets)
      query.emplace_back("network_id", *id);
    else if (auto added = add_block_of_network(context, *id, query); !added)
      return added;
  } else if (const auto vrf = context.arguments.get("vrf")) {
    // The list of allocations would be empty for a misspelled VRF, whereas this one fails.
    Query probe{{"vrf", *vrf}, {"limit", "1"}};
    add_at(context.arguments, probe);
    if (auto known = context.client.get("/networks", probe); !known)
      return std::unexpected(known.error());
    query.emplace_back("vrf", *vrf);
  }
  add_place_filters(context.arguments, query);
  if (context.arguments.has("all")) query.emplace_back("all", "true");
  for (const char* option : {"hostname", "owner", "tag", "status", "within"})
    if (const auto text = context.arguments.get(option)) query.emplace_back(option, *text);
  if (const auto text = context.arguments.get("query")) query.emplace_back("q", *text);
  const char* const path = has_subnets ? "/addresses" : "/allocations";
  if (auto added = add_where(context, path, query); !added) return added;
  const ListRequest request = limited_list(context.arguments, path, query);
  const Arguments& arguments = context.arguments;
  const ListLayout layout{
      .columns = has_subnets ? piped::address_list_columns() : piped::allocation_columns(),
      .if_empty = "No allocations found",
      .fields_of = "allocation",
      .for_people = {.columns = host_columns_for_people(arguments, !network_id.empty())}};
  const bool is_own = !has_subnets && !network_id.empty();
  const auto print_hosts = [&](const ListRequest& one) {
    return is_own ? print_own_list(context, network_id, one, layout)
                  : print_list(context, one, layout);
  };
  if (const auto first = first_rows_request(context, request)) {
    auto printed = print_hosts(*first);
    if (printed || printed.error().status != 400) return printed;
  }
  if (is_own || has_subnets || arguments.has("at") || arguments.has("sort") ||
      may_list_ended_hosts(arguments))
    return print_hosts(request);
  return print_list(context, request, layout, hosts_by_address(arguments, request, layout));
}

}  // namespace

std::vector<Command> host_list_commands() {
  return {
      {{"list",
        "List allocated addresses.",
        {network_argument()},
        {{"network-id", 'n', "NETWORK", "list only allocations in this network"},
         {"cidr", 'c', "CIDR", "list only allocations in the network with this CIDR"},
         subnets_option("allocations"),
         {"all", 'a', "", "include released and expired allocations"},
         {"hostname", 'H', "NAME", "list only allocations with this hostname"},
         {"owner", 0, "NAME", "list only allocations with this owner"},
         {"tag", 't', "TAG", "list only allocations with this tag"},
         {"status",
          0,
          "STATUS",
          "list only allocations with this status: allocated, released or expired",
          {"allocated", "released", "expired"}},
         {"within", 0, "CIDR", "list only allocations inside this CIDR"},
         {"query", 'q', "TEXT", "list only allocations that contain this text in any field"},
         place_filter_option("site", "allocations"),
         place_filter_option("tenant", "allocations"),
         place_filter_option("role", "allocations"),
         where_option("list only allocations"),
         {"limit", 0, "N", "maximum number of allocations to list"},
         at_option()},
        {"ipam list 192.168.1.0/24 --sort hostname --columns ip,hostname,rack",
         "ipam list -n net-1", "ipam list --within 10.0.0.0/8 --owner team-web",
         "ipam list 10.20.0.0/16 --subnets", "ipam list --subnets --where discovery=silent",
         "ipam list --all --output json", "ipam list --at 2026-01-15T10:30:00Z"}},
       check_list,
       list_allocations},
  };
}

}  // namespace cli
