#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/capacity/host_network.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/supplies.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/address.hpp"
#include "transfer/rows/values.hpp"

namespace cli {

namespace {

// In `ipam allocate 10.0.0.5`, the argument stands for --ip.
bool has_address_argument(const Arguments& arguments) {
  return !arguments.positionals().empty() &&
         (ipam::parse_address(arguments.positional(0)) || has_host_bits(arguments.positional(0)));
}

CommandResult check_allocate(const Arguments& arguments) {
  const bool has_network = arguments.has("network-id") || arguments.has("cidr");
  if (arguments.has("where") && has_network)
    return std::unexpected(usage("--where cannot be combined with --network-id or --cidr"));
  if (arguments.has("network-id") && arguments.has("cidr"))
    return std::unexpected(usage("--network-id and --cidr cannot be combined"));
  if (!has_network && !arguments.has("where") && !arguments.has("ip"))
    return std::unexpected(usage("'ipam allocate' needs a network, such as 10.0.0.0/24 or net-1"));
  if (has_address_argument(arguments) && arguments.has("ip"))
    return std::unexpected(usage("give the address either as the argument or with --ip, not both"));
  if (const auto name = arguments.get("network-id");
      name && arguments.positionals().empty() && ipam::parse_address(*name))
    return std::unexpected(failed(
        fmt::format("network not found: {0}; to allocate this address, use --ip {0}", *name)));
  if (const auto range = transfer::read_range(arguments.get("network-id").value_or(""));
      range && range->first < range->last && !arguments.positionals().empty() &&
      arguments.positional(0).find('/') == std::string::npos)
    return std::unexpected(
        failed(fmt::format("{} is a range; to allocate it as one block, give {} --count {} instead",
                           printable(arguments.positional(0)), ipam::to_string(range->first),
                           range->last.value - range->first.value + 1)));
  if (!has_network && arguments.has("reservation"))
    return std::unexpected(usage("--reservation requires the network that has the reservation"));
  if (const auto count = arguments.get("count")) {
    const bool negative = count->starts_with('-') && count->size() > 1 &&
                          count->find_first_not_of("0123456789", 1) == std::string::npos;
    const bool zero =
        !count->empty() && count->find_first_not_of('0') == std::string::npos;
    if (negative || zero) return std::unexpected(usage("count must be at least 1"));
    const auto number = parse_number("--count", *count, 1, number_max);
    if (!number) return std::unexpected(usage(number.error()));
  }
  if (auto numbers = check_numbers(arguments, {"ttl", "align"}); !numbers) return numbers;
  if (const auto pairs = arguments.get("metadata"))
    if (auto read = read_metadata(*pairs, false); !read) return std::unexpected(read.error());
  for (const char* option : {"network-id", "cidr", "reservation"}) {
    if (arguments.get(option) == "")
      return std::unexpected(usage(fmt::format("--{} must not be empty", option)));
  }
  return {};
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
      return {};
    }
    if (!vrf) vrf = "default";
  }
  const bool is_address = has_address_argument(arguments);
  std::string ip;
  if (!name || is_address) {
    TRY(ip, plain_address(context, name ? *name : *arguments.get("ip")));
  }
  const auto network = name && !is_address ? find_network_in(context, *name, vrf, "vrf")
                                           : find_network_of_address(context, ip);
  if (is_address) body["ip"] = ip;
  if (!network) return std::unexpected(network.error());
  body["network_id"] = *network;
  if (!reservation) return {};
  const auto id = find_reservation(context, *network, *reservation);
  if (!id) return std::unexpected(id.error());
  body["reservation_id"] = *id;
  return {};
}

CommandResult make_addresses_plain(Context& context, boost::json::object& body) {
  const AddressScope scope{text_of(body, body.contains("cidr") ? "cidr" : "network_id")};
  for (const char* field : {"ip", "range_start", "range_end"})
    TRY_VOID(make_address_plain(context, body, field, scope));
  if (!body.contains("exclude")) return {};
  for (boost::json::value& item : body["exclude"].as_array()) {
    const std::string text(client::view_of(item));
    TRY(const auto bounds, plain_range(context, split_range(text), scope));
    item = fmt::format("{}", fmt::join(bounds, "-"));
  }
  return {};
}

std::expected<boost::json::object, CommandError> allocation_body(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body;
  if (auto put = put_allocation_source(context, body); !put) return std::unexpected(put.error());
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
  if (arguments.has("dual-stack") || arguments.has("twin")) body["dual_stack"] = true;
  if (const auto twin = arguments.get("twin")) body["twin"] = *twin;
  for (const char* option : {"count", "ttl", "align"}) {
    if (const auto text = arguments.get(option)) {
      const auto number = parse_number(option, *text, 1, number_max);
      if (!number) return std::unexpected(usage(number.error()));
      body[option] = *number;
    }
  }
  for (const char* option : {"tags", "exclude"}) {
    if (const auto items = arguments.get(option)) body[option] = json_list(*items);
  }
  if (const auto pairs = arguments.get("metadata")) {
    auto metadata = read_metadata(*pairs, false);
    if (!metadata) return std::unexpected(metadata.error());
    body["metadata"] = *std::move(metadata);
  }
  TRY_VOID(make_addresses_plain(context, body));
  return body;
}

// Adds a note if ipam has chosen the address that a router usually has.
void note_missing_gateway(Context& context, const boost::json::array& hosts) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("ip") || has_address_argument(arguments) || arguments.has("reservation"))
    return;
  const std::string id = text_of(hosts.front().as_object(), "network_id");
  const auto network = known_network(context, id);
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

CommandError with_reservation_advice(Context& context, CommandError error) {
  const Arguments& arguments = context.arguments;
  const auto name = arguments.get(arguments.has("cidr") ? "cidr" : "network-id");
  if (error.reason != "NETWORK_FULL" || !name || arguments.has("reservation")) return error;
  const auto id = find_network(context, *name);
  if (!id) return error;
  const auto stats = get_object(context, "/networks/" + *id + "/stats");
  const auto has_room = [](const ShownSupply& one) {
    return one.kind == "static" && !one.reserved.empty();
  };
  if (stats && text_of(*stats, "available_ips") == "0" &&
      std::ranges::any_of(shown_supplies(*stats), has_room))
    error.message += fmt::format("; the unused addresses are reserved, so add --reservation with "
                                 "an ID from `ipam reservation list {}`", *id);
  return error;
}

// Returns the revision that released the address's last holder, if undoing it restores only that
// host, and the host has no new address. `hostname` is the name that the user wants, or is empty.
std::string restoring_revision(Context& context, const std::string& ip, const std::string& vrf,
                               const std::string& hostname) {
  const auto address = get_object(context, "/addresses/" + ip, {{"vrf", vrf}, {"limit", "1"}});
  if (!address) return "";
  const boost::json::array& holders = client::elements_of(client::member(*address, "history"));
  if (holders.empty()) return "";
  const boost::json::value& holder = holders.front();
  if (!hostname.empty() && !base::equal_ignoring_case(hostname, text_of(holder, "hostname")))
    return "";
  if (const std::string name = text_of(holder, "hostname"); !name.empty()) {
    const auto same = context.client.get(
        "/allocations", {{"network_id", text_of(holder, "network_id")}, {"hostname", name}});
    if (!client::elements_of(client::parse_or_null(same ? *same : "")).empty()) return "";
  }
  const auto history =
      context.client.get("/history", {{"resource", text_of(holder, "id")}, {"limit", "1"}});
  const boost::json::value changes = client::parse_or_null(history ? *history : "");
  for (const boost::json::value& change : client::elements_of(changes)) {
    if (text_of(change, "action") != "ip_released") continue;
    const std::string revision = text_of(change, "revision");
    const auto trial = context.client.post("/revisions/" + revision + "/undo", {{"dry_run", true}});
    context.client.take_warnings(false);  // They are not about this command.
    const boost::json::value report = client::parse_or_null(trial ? *trial : "");
    if (client::elements_of(client::member(report, "objects")).size() == 1) return revision;
  }
  return "";
}

// Returns true if the caller is known to be an editor in the request's network. Other roles can
// neither use --force nor add a subnet.
bool is_editor_for(Context& context, const boost::json::object& body) {
  Query query;
  for (const char* field : {"network_id", "cidr"})
    if (body.contains(field)) query.emplace_back("network", text_of(body, field));
  if (body.contains("cidr") && body.contains("vrf"))
    query.emplace_back("vrf", text_of(body, "vrf"));
  const auto caller = get_object(context, "/whoami", query);
  const std::string role = caller ? text_of(*caller, query.empty() ? "role" : "permission") : "";
  return role == "editor" || role == "admin";
}

// Names the other VRFs that have a subnet for the address, such as "; the VRF lab has 10.3.0.0/24".
std::string subnets_elsewhere(Context& context, const std::string& ip, const std::string& vrf) {
  const auto match = find_vrf(context, ip);
  std::string text;
  if (!match) return text;
  for (const auto& [name, network] : match->networks)
    if (name != vrf && text_of(network, "status") != "container")
      text += fmt::format("; the VRF {} has {}", printable(name), text_of(network, "cidr"));
  return text;
}

// Replaces the server's advice, which ends with --force, if the request shows a better remedy.
CommandError with_better_advice(Context& context, const boost::json::object& body,
                                CommandError error) {
  const std::string fact = error.message.substr(0, error.message.rfind("; "));
  const std::string ip = text_of(body, "ip");
  if (ip.empty()) {
    error.message = fact;
    return error;
  }
  const bool is_editor = is_editor_for(context, body);
  if (!is_editor)
    error.message = fact;
  else if (error.reason == "NETWORK_NOT_ACTIVE")
    error.message = fact + "; choose another network or, to allocate it anyway, use --force";
  const bool is_in_quarantine = error.reason == "ADDRESS_IN_QUARANTINE";
  if (!is_in_quarantine && error.reason != "NETWORK_NOT_ACTIVE") return error;
  const auto match = find_vrf(context, ip, context.arguments.get("vrf"));
  if (!match) return error;
  const auto found = std::ranges::find_if(match->networks, [&](const auto& one) {
    return body.contains("cidr") ? text_of(one.second, "cidr") == text_of(body, "cidr") &&
                                       one.first == match->vrf
                                 : text_of(one.second, "id") == text_of(body, "network_id");
  });
  if (found == match->networks.end()) return error;
  const auto& [vrf, network] = *found;
  const std::string hostname = context.arguments.get("hostname").value_or("");
  if (!is_in_quarantine) {
    if (text_of(network, "status") != "container") return error;
    const std::string elsewhere = subnets_elsewhere(context, ip, vrf);
    error.message = fmt::format("no subnet of the container {} contains {}{}",
                                text_of(network, "cidr"), ip, elsewhere);
    if (is_editor && elsewhere.empty())
      error.message +=
          fmt::format("; check the address, or add its subnet with `ipam network add CIDR{}`",
                      vrf == "default" ? "" : shell_option("vrf", vrf));
  } else if (const auto revision = restoring_revision(context, ip, vrf, hostname);
             !revision.empty()) {
    error.message = fmt::format("{}; to restore that host, run `ipam undo {}`", fact, revision);
    // A replacement often has the same name, but other details.
    boost::json::object attributes;
    const bool has_details = put_attributes(context.arguments, attributes) ||
                             body.contains("description") || body.contains("tags") ||
                             body.contains("metadata");
    if (is_editor && (hostname.empty() || has_details))
      error.message += ". For another host, use --force";
  }
  return error;
}

std::expected<View, CommandError> new_hosts_view(Context& context, const std::string& answer) {
  View view{.json = answer};
  boost::json::array hosts;
  if (context.arguments.has("scattered")) {
    TRY(hosts, context.client.list(answer));
    view.message = std::to_string(hosts.size()) + " IPs allocated successfully";
    view.piped = table_of(context, {piped::allocation_columns()}, hosts);
  } else {
    TRY(const auto host, context.client.object(answer));
    hosts.push_back(host);
    const bool block = !text_of(host, "end_ip").empty();
    view.message = block ? "IP range allocated successfully" : "IP allocated successfully";
    if (host.contains("reused")) view.message = "Existing allocation reused";
    view.piped = piped::new_host(host);
    if (const boost::json::value& twin = client::member(host, "twin"); twin.is_object()) {
      hosts.push_back(twin);
      if (!twin.get_object().contains("reused")) view.message = "IP allocated successfully";
      view.piped = piped::new_host(host) + piped::line("Twin ID", text_of(twin, "id")) +
                   piped::line("Twin IP", text_of(twin, "ip"));
    }
  }
  view.message = std::string(result_heading(context.arguments, view.message));
  view.csv = render_csv(piped::allocation_columns(), hosts);
  if (hosts.empty()) return view;
  view.for_people = [&context, hosts] { return hosts_card(context, hosts); };
  view.notes_for_people = [&context, hosts] { note_missing_gateway(context, hosts); };
  return view;
}

CommandResult allocate(Context& context) {
  auto body = allocation_body(context);
  if (!body) return std::unexpected(body.error());
  auto answer = context.client.post("/allocations", with_dry_run(context.arguments, *body));
  if (!answer && answer.error().can_force)
    return std::unexpected(with_better_advice(context, *body, answer.error()));
  if (!answer) return std::unexpected(with_reservation_advice(context, answer.error()));
  name_new_records(context, *answer);
  TRY(const View view, new_hosts_view(context, *answer));
  return print(context, view);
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
        with_dry_run_option(with_attribute_options(
            {{"network-id", 'n', "NETWORK", "network to allocate from, given by id or CIDR"},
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
              "release the allocation automatically after this time, in seconds or with a unit, "
              "such "
              "as 90, 15m, 2h or 30d"},
             {"ip", 0, "IP",
              "allocate this specific address, which needs no NETWORK; with --count, the block "
              "starts "
              "at this address"},
             {"reservation", 0, "RESERVATION",
              "allocate the next free address of this reservation, given by its reason or its id"},
             {"force", 0, "",
              "allocate the address given with --ip even if it is normally excluded, for example "
              "because it is reserved or was released too recently. An address that is already "
              "allocated is still refused"},
             {"range-start", 0, "IP", "lowest address that may be allocated"},
             {"range-end", 0, "IP", "highest address that may be allocated"},
             {"exclude", 0, "A,B", "skip these addresses, ranges (10.0.0.5-9) or CIDRs"},
             {"align", 0, "N",
              "make the first allocated address a multiple of N, which must be a power of two. For "
              "example, 8 allows addresses that end in .8, .16, .24 and so on"},
             {"scattered", 0, "",
              "allocate the --count addresses individually, wherever they are free, instead of as "
              "one "
              "consecutive block"},
             {"strategy",
              0,
              "NAME",
              "which free address to allocate: first (the lowest), last (the highest), random, "
              "sparse "
              "(the middle of the largest free range) or sticky (the address that the same --owner "
              "had "
              "before)",
              {"first", "last", "random", "sparse", "sticky"}},
             metadata_option("custom key-value pairs to store with the allocation"),
             {.name = "dual-stack",
              .help = "also allocate an address of the other family, from the network in the same "
                      "VLAN",
              .needs = "hostname"},
             {.name = "twin",
              .value_name = "NETWORK",
              .help = "like --dual-stack, but take the second address from this network, or take "
                      "this IP address",
              .needs = "hostname"},
             {.name = "reuse",
              .help = "return the allocation that already has this hostname, and allocate only if "
                      "there is none",
              .needs = "hostname"},
             {"unique-hostname", 0, "", "fail if the hostname is already used in this network"}})),
        {"ipam allocate 192.168.1.0/24", "ipam allocate -n net-1 -H web-01 -t production",
         "ipam allocate --where site=London --where role=servers -H web-02",
         "ipam allocate -c 192.168.1.0/24 -k 5 -T 3600",
         "ipam allocate 10.1.20.0/24 -H web-03 --dual-stack",
         "ipam allocate --ip 192.168.1.20 --owner team-web --metadata rack=7"}},
       check_allocate,
       allocate},
  };
}

}  // namespace cli
