#include <fmt/format.h>

#include <algorithm>

#include "api/capacity/host_network.hpp"
#include "base/ascii.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/field_display.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/supplies.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

// In `ipam allocate 10.0.0.5`, the argument stands for --ip.
bool has_address_argument(const Arguments& arguments) {
  return !arguments.positionals().empty() && ipam::parse_address(arguments.positional(0));
}

CommandResult check_allocate(const Arguments& arguments) {
  const bool has_network = arguments.has("network-id") || arguments.has("cidr");
  if (arguments.has("where") && has_network)
    return base::fail(usage("--where cannot be combined with --network-id or --cidr"));
  if (arguments.has("network-id") && arguments.has("cidr"))
    return base::fail(usage("--network-id and --cidr cannot be combined"));
  if (!has_network && !arguments.has("where") && !arguments.has("ip"))
    return base::fail(usage("'ipam allocate' needs a network, such as 10.0.0.0/24 or net-1"));
  if (has_address_argument(arguments) && arguments.has("ip"))
    return base::fail(usage("give the address either as the argument or with --ip, not both"));
  if (const auto name = arguments.get("network-id");
      name && arguments.positionals().empty() && ipam::parse_address(*name))
    return base::fail(failed(
        fmt::format("network not found: {0}; to allocate this address, use --ip {0}", *name)));
  if (!has_network && arguments.has("reservation"))
    return base::fail(usage("--reservation requires the network that has the reservation"));
  if (const auto count = arguments.get("count")) {
    const bool negative = count->starts_with('-') && count->size() > 1 &&
                          count->find_first_not_of("0123456789", 1) == std::string::npos;
    const bool zero =
        !count->empty() && count->find_first_not_of('0') == std::string::npos;
    if (negative || zero) return base::fail(usage("count must be at least 1"));
    const auto number = parse_number("--count", *count, 1, number_max);
    if (!number) return base::fail(usage(number.error()));
  }
  if (auto numbers = check_numbers(arguments, {"ttl", "align"}); !numbers) return numbers;
  if (const auto pairs = arguments.get("metadata"))
    if (auto read = read_metadata(*pairs, false); !read) return base::fail(read.error());
  for (const char* option : {"network-id", "cidr", "reservation"}) {
    if (arguments.get(option) == "")
      return base::fail(usage(fmt::format("--{} must not be empty", option)));
  }
  return base::Ok{};
}

// Adds the fields that choose the network and the reservation.
CommandResult put_allocation_source(Context& context, boost::json::object& body) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("where")) return put_where(context, body);
  const auto name = arguments.get(arguments.has("cidr") ? "cidr" : "network-id");
  const auto reservation = arguments.get("reservation");
  std::optional<std::string> vrf = arguments.get("vrf");
  if (arguments.has("cidr") && !is_network_id(*name)) {
    TRY(vrf, vrf_or_default(context, *name));
    if (!reservation) {
      body["cidr"] = *name;
      if (vrf) body["vrf"] = *vrf;
      return base::Ok{};
    }
    if (!vrf) vrf = "default";
  }
  const bool is_address = has_address_argument(arguments);
  const auto network = name && !is_address
                           ? find_network_in(context, *name, vrf, "vrf")
                           : find_network_of_address(context, name ? *name : *arguments.get("ip"));
  if (is_address) body["ip"] = *name;
  if (!network) return base::fail(network.error());
  body["network_id"] = *network;
  if (!reservation) return base::Ok{};
  const auto id = find_reservation(context, *network, *reservation);
  if (!id) return base::fail(id.error());
  body["reservation_id"] = *id;
  return base::Ok{};
}

base::Result<boost::json::object, CommandError> allocation_body(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body;
  if (auto put = put_allocation_source(context, body); !put) return base::fail(put.error());
  if (const auto host = arguments.get("hostname")) put_host(context.client, *host, body);
  for (const char* option : {"description", "ip", "strategy"}) {
    if (const auto text = arguments.get(option)) body[option] = *text;
  }
  if (body.contains("ip")) body["adopt"] = false;
  put_attributes(arguments, body);
  if (const auto first = arguments.get("range-start")) body["range_start"] = *first;
  if (const auto last = arguments.get("range-end")) body["range_end"] = *last;
  if (arguments.has("scattered")) body["contiguous"] = false;
  if (arguments.has("unique-hostname")) body["unique_hostname"] = true;
  if (arguments.has("reuse")) body["reuse"] = true;
  if (arguments.has("force")) body["force"] = true;
  for (const char* option : {"count", "ttl", "align"}) {
    if (const auto text = arguments.get(option)) {
      const auto number = parse_number(option, *text, 1, number_max);
      if (!number) return base::fail(usage(number.error()));
      body[option] = *number;
    }
  }
  for (const char* option : {"tags", "exclude"}) {
    if (const auto items = arguments.get(option)) body[option] = json_list(*items);
  }
  if (const auto pairs = arguments.get("metadata")) {
    auto metadata = read_metadata(*pairs, false);
    if (!metadata) return base::fail(metadata.error());
    body["metadata"] = *std::move(metadata);
  }
  return body;
}

// Adds a note if ipam has chosen the address that a router usually has.
void note_missing_gateway(Context& context, const boost::json::array& hosts) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("ip") || has_address_argument(arguments) || arguments.has("reservation"))
    return;
  const std::string id = text_of(hosts.front().as_object(), "network_id");
  const auto network = get_object(context, "/networks/" + id);
  if (!network || !text_of(*network, "gateway").empty() || text_of(*network, "pool") == "true")
    return;
  const auto prefix = ipam::parse_prefix(text_of(*network, "cidr"));
  if (!prefix || api::is_link(*prefix)) return;
  const auto ip = ipam::to_string(ipam::Address{prefix->base.family, prefix->base.value + 1});
  const auto holder = std::ranges::find_if(hosts, [&ip](const boost::json::value& host) {
    return text_of(host.as_object(), "ip") == ip && !host.as_object().contains("reused");
  });
  if (holder == hosts.end()) return;
  const auto line = [&context](const std::string& words) {
    return "\n  " + printable(context.hints.command(words));
  };
  std::string commands = line(fmt::format("network edit {} --gateway {}", id, ip));
  if (!arguments.has("dry-run")) commands += line("release " + text_of(holder->as_object(), "id"));
  context.io.print_note(fmt::format(
      "Note: {} has no gateway, and a router often has the first address.\n"
      "If yours has {}, run this and allocate again:{}",
      ipam::to_string(*prefix), ip, commands));
}

CommandResult print_allocated_hosts(Context& context, const boost::json::array& hosts,
                                    std::string_view message) {
  print_card(context, hosts_card(context, hosts), result_heading(context.arguments, message));
  note_missing_gateway(context, hosts);
  return base::Ok{};
}

// The usage includes named ranges, so it can look low although automatic allocation finds nothing.
CommandError with_reservation_advice(Context& context, CommandError error) {
  const Arguments& arguments = context.arguments;
  const auto name = arguments.get(arguments.has("cidr") ? "cidr" : "network-id");
  if (error.reason != "NETWORK_FULL" || !name || arguments.has("reservation")) return error;
  const auto id = find_network(context, *name);
  if (!id) return error;
  const auto stats = get_object(context, "/networks/" + *id + "/stats");
  const auto has_room = [](const ShownSupply& one) {
    return one.kind == "static" && one.used != one.size;
  };
  if (stats && text_of(*stats, "available_ips") == "0" &&
      std::ranges::any_of(shown_supplies(*stats), has_room))
    error.message += fmt::format("; the unused addresses are reserved, so add --reservation with "
                                 "an ID from `ipam reservation list {}`", *id);
  return error;
}

CommandResult print_scattered(Context& context, const std::string& answer) {
  auto allocations = context.client.list(answer);
  if (!allocations) return base::fail(allocations.error());
  const std::string message = std::to_string(allocations->size()) + " IPs allocated successfully";
  if (is_for_terminal(context) && !allocations->empty())
    return print_allocated_hosts(context, *allocations, message);
  if (context.format == OutputFormat::table)
    context.io.out << result_heading(context.arguments, message) << '\n';
  print_rows(context, allocation_columns(), *allocations);
  return base::Ok{};
}

CommandResult allocate(Context& context) {
  auto body = allocation_body(context);
  if (!body) return base::fail(body.error());
  auto answer = post_allocations(context, "/allocations", with_dry_run(context.arguments, *body));
  if (!answer) return base::fail(with_reservation_advice(context, answer.error()));
  name_new_records(context, *answer);
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  if (context.arguments.has("scattered")) return print_scattered(context, *answer);
  auto allocation = context.client.object(*answer);
  if (!allocation) return base::fail(allocation.error());
  if (context.format == OutputFormat::csv) {
    print_rows(context, allocation_columns(), {*allocation});
    return base::Ok{};
  }
  const bool block = !text_of(*allocation, "end_ip").empty();
  const char* message = block ? "IP range allocated successfully" : "IP allocated successfully";
  if (allocation->contains("reused")) message = "Existing allocation reused";
  if (is_for_terminal(context))
    return print_allocated_hosts(context, boost::json::array(1, boost::json::value(*allocation)),
                                 message);
  context.io.out << result_heading(context.arguments, message) << '\n';
  print_field(context.io, block ? "IP range" : "IP", address_text(*allocation));
  print_field(context.io, "ID", text_of(*allocation, "id"));
  print_field(context.io, "Network", text_of(*allocation, "network_id"));
  print_field(context.io, "Hostname", text_of(*allocation, "hostname"));
  print_field(context.io, "Name", text_of(*allocation, "name"));
  print_field(context.io, "Expires", text_of(*allocation, "expires_at"));
  return base::Ok{};
}

CommandResult check_list(const Arguments& arguments) {
  if (auto checked = check_network_option(arguments); !checked) return checked;
  if (arguments.has("network-id") && arguments.has("cidr"))
    return base::fail(usage("--network-id and --cidr cannot be combined"));
  if (arguments.get("cidr") == "") return base::fail(usage("--cidr must not be empty"));
  for (const char* const option : {"all", "status", "at", "within"})
    if (arguments.has("subnets") && arguments.has(option))
      return base::fail(usage(fmt::format("--subnets cannot be combined with --{}", option)));
  // The server would list the union of the network's block and that of the filter.
  const bool has_network = arguments.has("network-id") || arguments.has("cidr");
  for (const std::string& filter : arguments.all("where"))
    if (arguments.has("subnets") && has_network &&
        (filter.starts_with("within=") || filter.starts_with("vrf=")))
      return base::fail(
          usage(fmt::format("--where {} cannot be combined with a network and --subnets", filter)));
  return check_limit(arguments);
}

// The items of GET /addresses also name their network and VRF, and say when they were last seen.
std::vector<Column> address_list_columns() {
  const auto observed = [](const char* key) {
    return [key](const boost::json::object& allocation) {
      return client::string_of(client::member(client::member(allocation, "observation"), key));
    };
  };
  std::vector<Column> columns = allocation_columns();
  for (Column& column : columns)
    if (column.title == "Network") column = {.title = "Network", .text = field("network")};
  columns.push_back({.title = "VRF", .text = field("vrf")});
  columns.push_back({.title = "Discovery", .text = observed("status"), .hidden_if_empty = true});
  columns.push_back({.title = "Last seen", .text = observed("last_seen"), .hidden_if_empty = true});
  return columns;
}

// Returns true if the list may have released or expired allocations. Only GET /allocations has
// those, and any filter on the status can select them.
bool may_list_ended_hosts(const Arguments& arguments) {
  return arguments.has("all") || arguments.has("status") ||
         std::ranges::any_of(arguments.all("where"), [](const std::string& filter) {
           return base::lower_case(filter).find("status") != std::string::npos;
         });
}

std::vector<Column> host_columns_for_people(const Arguments& arguments, bool is_one_network) {
  const bool has_ended = may_list_ended_hosts(arguments);
  std::vector<Column> columns = {{.title = "IP", .text = field("ip")},
                                 secondary({.title = "End IP", .text = field("end_ip")}),
                                 {.title = "Hostname", .text = host_text, .shrinks = true}};
  if (has_ended) columns.push_back({.title = "Status", .text = field("status"), .is_state = true});
  if (arguments.has("subnets") || !is_arranged(arguments))  // Otherwise, `vrf` names metadata.
    columns.push_back(
        required({.title = "VRF", .text = text_unless("vrf", "default"), .shrinks = true}));
  if (arguments.has("subnets")) {
    const Column discovery = column_named(address_list_columns(), "Discovery");
    columns.push_back(secondary({.title = "Network", .text = field("network")}));
    columns.push_back({.title = discovery.title, .text = discovery.text, .is_state = true});
    columns.push_back(secondary(column_named(address_list_columns(), "Last seen")));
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

// GET /addresses has the same rows in address order. It refuses some filters, and an older server
// lacks it. A table is printed only once it is complete, so the other route can still take over.
CommandResult print_hosts_by_address(Context& context, const ListRequest& request,
                                     const ListLayout& layout) {
  ListLayout plain = layout;
  for (Column& column : plain.for_people)
    if (column.holds_ids) column = secondary({.title = "Network", .text = field("network")});
  if (context.arguments.has("columns"))  // These members would hide metadata of the same names.
    plain.prepare = [](boost::json::object& host) {
      for (const char* const key : {"network", "vrf", "observation"}) host.erase(key);
    };
  auto printed = print_list(context, {"/addresses", request.query, request.paged_limit}, plain);
  const auto status = printed ? 0 : printed.error().status;
  const bool is_refused = status == 400 || status == 403 || status == 404;
  return is_refused ? print_list(context, request, layout) : printed;
}

CommandResult list_allocations(Context& context) {
  Query query;
  const bool has_subnets = context.arguments.has("subnets");
  std::string network_id;
  if (const auto name =
          context.arguments.get(context.arguments.has("cidr") ? "cidr" : "network-id")) {
    auto id = find_network(context, *name);
    if (!id) return base::fail(id.error());
    network_id = *id;
    if (!has_subnets) query.emplace_back("network_id", *id);
    else if (auto added = add_block_of_network(context, *id, query); !added) return added;
  } else if (const auto vrf = context.arguments.get("vrf")) {
    // The list of allocations would be empty for a misspelled VRF, whereas this one fails.
    Query probe{{"vrf", *vrf}, {"limit", "1"}};
    add_at(context.arguments, probe);
    if (auto known = context.client.get("/networks", probe); !known)
      return base::fail(known.error());
    query.emplace_back("vrf", *vrf);
  }
  add_place_filters(context.arguments, query);
  if (context.arguments.has("all")) query.emplace_back("all", "true");
  for (const char* option : {"hostname", "owner", "tag", "status", "within"})
    if (const auto text = context.arguments.get(option)) query.emplace_back(option, *text);
  if (const auto text = context.arguments.get("query")) query.emplace_back("q", *text);
  if (auto added = add_where(context, query); !added) return added;
  const ListRequest request =
      limited_list(context.arguments, has_subnets ? "/addresses" : "/allocations", query);
  ListLayout layout{allocation_columns(), "No allocations found"};
  if (has_subnets) layout.columns = address_list_columns();
  layout.for_people = host_columns_for_people(context.arguments, !network_id.empty());
  layout = with_field_columns(context, "allocation", std::move(layout));
  if (is_for_terminal(context) && !has_subnets && network_id.empty() &&
      !context.arguments.has("at") && !context.arguments.has("sort") &&
      !may_list_ended_hosts(context.arguments))
    return print_hosts_by_address(context, request, layout);
  if (has_subnets || network_id.empty()) return print_list(context, request, layout);
  return print_own_list(context, network_id, request, std::move(layout));
}

}  // namespace

std::vector<Command> allocation_commands() {
  OptionSpec where = choosing_where_option("a network", "free addresses");
  where.help += ". The lowest match comes first";
  return {
      {{"allocate",
        "Allocate an address or a block of addresses. Without --ip, ipam chooses the next free "
        "ones in the network. An address in place of NETWORK means --ip.",
        {network_argument()},
        with_dry_run_option(with_attribute_options({
         {"network-id", 'n', "NETWORK", "network to allocate from, given by id or CIDR"},
         {"cidr", 'c', "CIDR", "CIDR of the network to allocate from, instead of --network-id"},
         {"vrf", 0, "VRF",
          "VRF of the network to allocate from. If you give --cidr without this option, ipam "
          "prefers the VRF named 'default'"},
         where,
         {"count", 'k', "N",
          "number of consecutive addresses to allocate as one block (default 1)"},
         {"description", 'd', "TEXT", "description of the allocation"},
         {"hostname", 'H', "NAME", "hostname to record for the address"},
         {"tags", 't', "A,B", "tags, separated by commas"},
         {"ttl", 'T', "SECONDS",
          "release the allocation automatically after this time, in seconds or with a unit, such "
          "as 90, 15m, 2h or 30d"},
         {"ip", 0, "IP",
          "allocate this specific address, which needs no NETWORK; with --count, the block starts "
          "at this address"},
         {"reservation", 0, "RESERVATION",
          "allocate the next free address of this reservation, given by its reason or its id"},
         {"force", 0, "",
          "allocate the address given with --ip even if it is normally excluded, for example "
          "because it is reserved or was released too recently. An address that is already "
          "allocated is still refused"},
         {"range-start", 0, "IP", "lowest address that may be allocated"},
         {"range-end", 0, "IP", "highest address that may be allocated"},
         {"exclude", 0, "A,B", "skip these addresses, ranges (10.0.0.5-10.0.0.9) or CIDRs"},
         {"align", 0, "N",
          "make the first allocated address a multiple of N, which must be a power of two. For "
          "example, 8 allows addresses that end in .8, .16, .24 and so on"},
         {"scattered", 0, "",
          "allocate the --count addresses individually, wherever they are free, instead of as one "
          "consecutive block"},
         {"strategy", 0, "NAME",
          "which free address to allocate: first (the lowest), last (the highest), random, sparse "
          "(the middle of the largest free range) or sticky (the address that the same --owner had "
          "before)",
          {"first", "last", "random", "sparse", "sticky"}},
         metadata_option("custom key-value pairs to store with the allocation"),
         {.name = "reuse",
          .help = "return the allocation that already has this hostname, and allocate only if "
                  "there is none",
          .needs = "hostname"},
         {"unique-hostname", 0, "", "fail if the hostname is already used in this network"}})),
        {"ipam allocate 192.168.1.0/24", "ipam allocate -n net-1 -H web-01 -t production",
         "ipam allocate --where site=London --where role=servers -H web-02",
         "ipam allocate -c 192.168.1.0/24 -k 5 -T 3600",
         "ipam allocate --ip 192.168.1.20 --owner team-web --metadata rack=7"}},
       check_allocate,
       allocate},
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
         {"status", 0, "STATUS",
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
