// What becomes of an allocation after it was made: show, edit, move, renew, release.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/confirmation.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

constexpr std::size_t moved_hosts_max = 5000;  // The server refuses a larger move.

RecordLayout host_layout() {
  return {"allocation", piped::allocation_columns(), detailed_host_card, piped::host};
}

CommandResult check_release(const Arguments& arguments) {
  if (auto checked = check_network_option(arguments); !checked) return checked;
  if (arguments.has("fence") && arguments.positionals().size() > 1)
    return std::unexpected(
        usage("--fence belongs to one allocation, so release each one separately"));
  if (arguments.has("fence") && arguments.has("whole-host"))
    return std::unexpected(usage("--fence belongs to one address, so it excludes --whole-host"));
  return check_numbers(arguments, {"fence"});
}

// Returns the option --fence. `verb` is what the command does to the allocation.
OptionSpec fence_option(std::string_view verb) {
  return {"fence", 0, "N",
          fmt::format("{} the allocation only if the address has not been given to someone else in "
                      "the meantime. N is the allocation's fencing token, the number that 'ipam "
                      "allocation show' prints as Fence",
                      verb)};
}

OptionSpec whole_host_option(std::string_view verb) {
  return {"whole-host", 0, "", fmt::format("also {} the host's address of the other family", verb)};
}

// {"fence":7} where --fence is given. REQUIRES: check_numbers.
boost::json::object fence_body(const Arguments& arguments) {
  boost::json::object body;
  if (const auto fence = arguments.get("fence"))
    body["fence"] = *parse_number("--fence", *fence, 1, number_max);
  return body;
}

// Refuses an address in the middle of a block, because the whole block would be released.
FoundObject find_allocation_to_release(Context& context, const std::string& name) {
  auto holder = find_allocation(context, name, /*is_release=*/true);
  const auto address = ipam::parse_address(name.substr(0, name.find('/')));
  if (!holder || !address || ipam::parse_address(text_of(*holder, "ip")) == address) return holder;
  return std::unexpected(
      failed(fmt::format("IP {} is inside the block {} ({}): release its first address {}, which "
                         "releases the whole block",
                         ipam::to_string(*address), address_text(*holder), text_of(*holder, "id"),
                         text_of(*holder, "ip"))));
}

// One write releases all of them or none, and one undo restores them.
CommandResult release_several(Context& context) {
  boost::json::object body{{"op", "allocation.release"}};
  boost::json::array& ids = body["ids"].emplace_array();
  std::set<std::string> seen;
  for (const std::string& name : context.arguments.positionals()) {
    const auto holder = find_allocation_to_release(context, name);
    if (!holder) {
      CommandError error = holder.error();
      error.message = "nothing was released: " + error.message;
      return std::unexpected(std::move(error));
    }
    if (const std::string id = text_of(*holder, "id"); seen.insert(id).second) ids.emplace_back(id);
  }
  return send_bulk_change(context, std::move(body));
}

CommandResult release(Context& context) {
  if (context.arguments.has("where"))
    return change_matching(context, "allocation.release", fence_body(context.arguments));
  if (context.arguments.positionals().size() > 1 || context.arguments.has("whole-host"))
    return release_several(context);
  auto found = find_allocation_to_release(context, context.arguments.positional(0));
  if (!found) return std::unexpected(found.error());
  const boost::json::object& holder = *found;
  const std::string id = text_of(holder, "id");
  auto released =
      context.client.post("/allocations/" + id + "/release",
                          with_dry_run(context.arguments, fence_body(context.arguments)));
  if (!released) return std::unexpected(released.error());
  const bool is_dry_run = context.arguments.has("dry-run");
  const auto card = [&] {
    if (is_dry_run) return host_card(context, holder);
    const auto ended = get_object(context, "/allocations/" + id);
    boost::json::object host = ended ? *ended : holder;
    host["status"] = "released";
    return host_card(context, host);
  };
  return print(context,
               {.message = is_dry_run ? "Nothing was changed; this allocation would be released:"
                                      : "IP released successfully",
                .piped = piped::released_host(holder),
                .for_people = card});
}

// What is still to be released, by a dry run, or was.
std::expected<boost::json::object, CommandError> release_all(Context& context,
                                                             const std::string& id, bool dry_run) {
  boost::json::object body;
  if (dry_run) body["dry_run"] = true;
  auto answer = context.client.post("/networks/" + id + "/release", body);
  if (!answer) return std::unexpected(answer.error());
  return context.client.object(*answer);
}

std::uint64_t count_of(const boost::json::object& report, const char* name) {
  return client::whole_number_of(client::member(report, name)).value_or(0);
}

CommandResult print_released(Context& context, const std::string& id, std::uint64_t count) {
  const std::string allocations = fmt::format("{} allocation{}", count, count == 1 ? "" : "s");
  return print(context,
               {.message = context.arguments.has("dry-run")
                               ? "Nothing was changed; " + allocations + " would be released"
                               : allocations + " released successfully",
                .json = fmt::format(R"({{"id":"{}","released":{}}})", id, count)});
}

CommandResult release_network(Context& context) {
  const std::string& name = context.arguments.positional(0);
  auto id = find_network(context, name);
  if (!id) return std::unexpected(id.error());
  const bool is_dry_run = context.arguments.has("dry-run");
  if (is_dry_run || !context.arguments.has("yes")) {
    auto found = release_all(context, *id, true);
    if (!found) return std::unexpected(found.error());
    const std::uint64_t count = count_of(*found, "released") + count_of(*found, "remaining");
    if (is_dry_run) return print_released(context, *id, count);
    TRY_VOID(
        confirm(context, {.without_terminal = "cannot ask for confirmation without a terminal; "
                                              "pass --yes to release the allocations",
                          .question = fmt::format("Release {} allocation{} of {}?", count,
                                                  count == 1 ? "" : "s", name),
                          .if_declined = "nothing was released"}));
  }
  std::uint64_t released = 0;
  while (true) {  // one entry of the log ends so many only
    auto report = release_all(context, *id, false);
    if (!report) return std::unexpected(report.error());
    released += count_of(*report, "released");
    if (count_of(*report, "remaining") == 0 || count_of(*report, "released") == 0) break;
  }
  return print_released(context, *id, released);
}

CommandResult show(Context& context) {
  auto id = find_allocation_id(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  return show_record(context, host_layout(), "/allocations/" + *id);
}

CommandResult check_allocation_edit(const Arguments& arguments) {
  if (auto checked = check_release(arguments); !checked) return checked;
  boost::json::object attributes;
  if (!put_attributes(arguments, attributes) && !arguments.has("hostname") &&
      !arguments.has("description") && !arguments.has("tags") && !arguments.has("metadata") &&
      !changes_tags(arguments) && !arguments.has("permanent") && !arguments.has("ttl"))
    return std::unexpected(
        usage("'ipam allocation edit' needs something to change, such as "
              "--hostname, --description or --tags"));
  if (const auto pairs = arguments.get("metadata"))
    if (auto read = read_metadata(*pairs, true); !read) return std::unexpected(read.error());
  if (arguments.has("permanent") && arguments.has("ttl"))
    return std::unexpected(usage("--ttl cannot be combined with --permanent"));
  return check_numbers(arguments, {"ttl"});
}

CommandResult edit(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body = fence_body(arguments);
  if (const auto host = arguments.get("hostname")) put_host(context.client, *host, body);
  if (const auto text = arguments.get("description")) body["description"] = *text;
  put_attributes(arguments, body);
  if (const auto tags = arguments.get("tags")) body["tags"] = json_list(*tags);
  if (const auto pairs = arguments.get("metadata")) {
    auto metadata = read_metadata(*pairs, true);
    if (!metadata) return std::unexpected(metadata.error());
    body["metadata"] = *std::move(metadata);
  }
  if (arguments.has("permanent")) body["expires_at"] = nullptr;
  if (const auto ttl = arguments.get("ttl"))
    body["ttl"] = *parse_number("--ttl", *ttl, 1, number_max);
  if (arguments.has("unique-hostname")) body["unique_hostname"] = true;
  if (arguments.has("where")) return change_matching(context, "allocation.update", body);
  auto id = find_allocation_id(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  warn_of_missing_keys(context, "/allocations/" + *id);
  if (changes_tags(arguments) || arguments.has("whole-host"))
    return change_tags(context, "allocation.update", *id, body);
  auto answer = context.client.patch("/allocations/" + *id, with_dry_run(arguments, body));
  if (!answer) return std::unexpected(answer.error());
  name_new_records(context, *answer);
  return print_record(context, answer, host_layout(), "Allocation changed successfully");
}

bool names_network(const std::string& word) {
  return (word.find('/') != std::string::npos && !has_host_bits(word)) || is_network_id(word);
}

CommandResult check_move(const Arguments& arguments) {
  if (arguments.get("to").value_or("").empty())
    return std::unexpected(usage("'ipam move' needs --to with a network or an address"));
  const std::vector<std::string>& hosts = arguments.positionals();
  if (hosts.size() > 1 && std::ranges::any_of(hosts, names_network))
    return std::unexpected(usage("give either one network or the addresses of hosts, not both"));
  const bool has_address = !names_network(*arguments.get("to"));
  if (has_address && arguments.has("keep-offset") && !has_host_bits(*arguments.get("to")))
    return std::unexpected(usage("--keep-offset requires a network in --to, not an address"));
  if (arguments.has("subnets") && (hosts.size() != 1 || !names_network(hosts.front())))
    return std::unexpected(usage("--subnets requires the network whose hosts move"));
  if (arguments.has("force") && !has_address && !arguments.has("keep-offset"))
    return std::unexpected(usage("--force requires --keep-offset or an address in --to"));
  return {};
}

// Returns the response of GET /addresses/{ip}.
std::expected<boost::json::object, CommandError> look_up_address(
    Context& context, const std::string& ip, const std::optional<std::string>& vrf) {
  Query query;
  if (vrf) query.emplace_back("vrf", *vrf);
  return get_object(context, "/addresses/" + ip, query);
}

// Returns the ids of the networks of the hosts that put_moved_hosts() has selected in `body`.
std::expected<std::set<std::string>, CommandError> networks_of_moved_hosts(
    Context& context, const boost::json::object& body) {
  std::set<std::string> networks;
  if (context.arguments.has("where")) {
    Query query{{"limit", std::to_string(moved_hosts_max)}};
    TRY_VOID(add_where(context, "/allocations", query));
    if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
    const auto answer = context.client.get("/allocations", query);
    if (!answer) return std::unexpected(answer.error());
    const auto hosts = context.client.list(*answer);
    if (!hosts) return std::unexpected(hosts.error());
    for (const boost::json::value& host : *hosts)
      networks.insert(text_of(host.as_object(), "network_id"));
  } else if (body.contains("from")) {
    networks.insert(text_of(body, "from"));
  } else if (body.contains("where")) {
    networks.insert(text_of(body.at("where").as_object(), "network_id"));
  } else {
    for (const boost::json::value& id : body.at("ids").as_array()) {
      const auto host = get_object(context, "/allocations/" + std::string(id.as_string()));
      if (!host) return std::unexpected(host.error());
      networks.insert(text_of(*host, "network_id"));
    }
  }
  return networks;
}

// Returns the VRF in which --to is looked up. It is unknown only if no host matches.
std::expected<std::optional<std::string>, CommandError> destination_vrf(
    Context& context, const boost::json::object& body) {
  std::optional<std::string> vrf = context.arguments.get("to-vrf");
  if (vrf) return vrf;
  const auto networks = networks_of_moved_hosts(context, body);
  if (!networks) return std::unexpected(networks.error());
  for (const std::string& id : *networks) {
    const auto network = get_object(context, "/networks/" + id);
    if (!network) return std::unexpected(network.error());
    if (vrf && *vrf != text_of(*network, "vrf"))
      return std::unexpected(
          failed("nothing was moved, because the hosts are in several VRFs; select "
                 "those of one VRF, or give --to-vrf"));
    vrf = text_of(*network, "vrf");
  }
  return vrf ? vrf : context.arguments.get("vrf");
}

// An address of a network in the VRF 'default' needs no --vrf here.
FoundId find_moved_host(Context& context, const std::string& typed) {
  TRY(const auto name, plain_address(context, typed));
  if (!ipam::parse_address(name) || context.arguments.has("vrf"))
    return find_allocation_id(context, name);
  TRY(const VrfMatch match, find_vrf(context, name));
  if (match.vrf != "default") return find_allocation_id(context, name);
  const auto address = look_up_address(context, name, std::nullopt);
  if (!address) return std::unexpected(address.error());
  const boost::json::value& holder = client::member(*address, "allocation");
  if (holder.is_object()) return text_of(holder.as_object(), "id");
  return std::unexpected(failed(fmt::format(
      "nothing was moved, because {} is not allocated in the VRF default; check it and --vrf",
      printable(name))));
}

// Refuses a block whose hosts are all in its subnets, because moving none would look like success.
// If only some are, it warns.
CommandResult check_has_own_hosts(Context& context, const std::string& id) {
  TRY(const auto network, known_network(context, id));
  if (client::whole_number_of(client::member(network, "children_count")).value_or(0) == 0)
    return {};
  const std::string cidr = text_of(network, "cidr");
  const auto count = [&context](Query query) -> std::expected<std::size_t, CommandError> {
    TRY(const auto hosts, context.client.get_first("/allocations", query, moved_hosts_max + 1));
    return client::elements_of(client::parse_or_null(hosts)).size();
  };
  TRY(const std::size_t own, count({{"network_id", id}}));
  if (own == 0)
    return std::unexpected(failed(fmt::format(
        "nothing was moved, because {0} has subnets, but no hosts of its own: name one subnet, "
        "move the hosts into the same subnets of another block with --keep-offset --subnets, or "
        "move the hosts of all subnets with --where within={0}",
        cidr)));
  TRY(const std::size_t all, count({{"within", cidr}, {"vrf", text_of(network, "vrf")}}));
  if (all > own)
    context.client.warn(
        fmt::format("the hosts in the subnets of {} stay where they are. To move "
                    "them too, use --keep-offset --subnets",
                    cidr));
  return {};
}

CommandResult put_moved_hosts(Context& context, boost::json::object& body) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("where")) return put_where(context, body);
  if (names_network(arguments.positional(0))) {
    const auto id = find_network(context, arguments.positional(0));
    if (!id) return std::unexpected(id.error());
    if (arguments.has("subnets")) {
      TRY(const auto block, known_network(context, *id));
      body["from"] = *id;
      body["where"] = {{"within", text_of(block, "cidr")}, {"vrf", text_of(block, "vrf")}};
      return {};
    }
    TRY_VOID(check_has_own_hosts(context, *id));
    body["where"].emplace_object()["network_id"] = *id;
    return {};
  }
  boost::json::array& ids = body["ids"].emplace_array();
  for (const std::string& host : arguments.positionals()) {
    const auto id = find_moved_host(context, host);
    if (!id) return std::unexpected(id.error());
    ids.emplace_back(*id);
  }
  return {};
}

CommandResult put_destination(Context& context, boost::json::object& body) {
  const std::string destination = *context.arguments.get("to");
  if (is_network_id(destination) && !context.arguments.has("to-vrf")) {
    body["network_id"] = destination;
    return {};
  }
  const auto vrf = destination_vrf(context, body);
  if (!vrf) return std::unexpected(vrf.error());
  if (names_network(destination)) {
    const auto id = find_network_in(context, destination, *vrf, "to-vrf");
    if (!id) return std::unexpected(id.error());
    body["network_id"] = *id;
    return {};
  }
  const AddressScope scope{.vrf = vrf->value_or("default"), .vrf_option = "to-vrf"};
  TRY(const auto ip, plain_address(context, destination, scope));
  const auto address = look_up_address(context, ip, *vrf);
  if (!address) return std::unexpected(address.error());
  body["network_id"] = client::member(client::member(*address, "network"), "id");
  if (!body["network_id"].is_string())
    return std::unexpected(failed(fmt::format(
        "nothing was moved, because no network contains {} in the VRF {}; check it and --to-vrf",
        destination, printable(vrf->value_or("default")))));
  body["ip"] = ip;
  return {};
}

CommandResult move_hosts(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body{{"op", "allocation.move"}};
  if (auto put = put_moved_hosts(context, body); !put) return put;
  if (auto put = put_destination(context, body); !put) return put;
  if (arguments.has("keep-offset")) body["keep_offset"] = true;
  if (arguments.has("force")) body["force"] = true;
  return send_bulk_change(context, std::move(body));
}

std::vector<OptionSpec> move_options() {
  OptionSpec where = where_option("instead of naming the hosts, move all hosts");
  where.replaces_positionals = true;
  return with_dry_run_option(
      {{"to", 0, "NETWORK",
        "destination network, in which the hosts get the next free addresses. To move a single "
        "host to a specific address, give that IP address instead"},
       {"keep-offset", 0, "",
        "give each host the same offset in the new network as in the old one; for example, "
        "10.0.1.77 becomes 10.0.2.77"},
       {"force", 0, "",
        "use the new addresses even if they are reserved, in quarantine, a "
        "gateway or recently seen on the network"},
       {.name = "subnets",
        .help = "also move the hosts of the network's subnets, each into the subnet with the same "
                "offset and size",
        .needs = "keep-offset"},
       whole_host_option("move"),
       {"vrf", 0, "VRF", "VRF that the hosts are in before the move"},
       {"to-vrf", 0, "VRF", "VRF of the destination (default: the VRF of the hosts)"},
       where,
       {"yes", 'y', "",
        "do not ask for confirmation when you move a whole network or use --where"}});
}

CommandResult check_renew(const Arguments& arguments) {
  if (auto checked = check_release(arguments); !checked) return checked;
  if (!arguments.has("ttl")) return std::unexpected(usage("'ipam lease renew' needs --ttl"));
  return check_numbers(arguments, {"ttl"});
}

CommandResult renew(Context& context) {
  auto id = find_allocation_id(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  boost::json::object body = fence_body(context.arguments);
  body["ttl"] = *parse_number("--ttl", context.arguments.get("ttl").value_or(""), 1, number_max);
  if (context.arguments.has("whole-host"))
    return send_bulk_change(
        context, {{"op", "allocation.renew"}, {"ids", boost::json::array{*id}}, {"set", body}});
  auto answer =
      context.client.post("/allocations/" + *id + "/renew", with_dry_run(context.arguments, body));
  const bool is_lease = !answer || answer->find(R"("expires_at":null)") == std::string::npos;
  return print_record(context, answer, host_layout(),
                      is_lease ? "Lease renewed successfully" : "The allocation stays permanent");
}

}  // namespace

std::vector<Command> lease_commands() {
  const OptionSpec network = {"network-id", 'n', "NETWORK",
                              "id or CIDR of the network; needed only if the address is allocated "
                              "in several networks"};
  return {
      {{"release",
        "Release an address. To release a block of addresses that were allocated together, give "
        "its first address.",
        {{.name = "ALLOCATION",
          .help = "IP address, or an id such as alloc-7; of several, all or none are released",
          .repeats = true}},
        with_bulk_options({network, whole_host_option("release"), fence_option("release")},
                          "instead of one address, release all allocations"),
        {"ipam release 192.168.1.1", "ipam release 10.0.0.5 10.0.0.6 --vrf lab",
         "ipam release --where tag=staging --dry-run"}},
       check_release,
       release},
      {{"network release",
        "Release all allocated addresses in a network. Addresses in its subnets stay allocated.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        with_dry_run_option({{"yes", 'y', "", "do not ask for confirmation"}}),
        {"ipam network release 10.0.5.0/24 --yes"}},
       nullptr,
       release_network},
      {{"allocation show",
        "Show an active, released or expired allocation.",
        {{"ALLOCATION", "the allocation, given by its IP address or by an id such as alloc-7"}},
        {network, at_option()},
        {"ipam allocation show alloc-7", "ipam allocation show 192.168.1.1 --output json"}},
       check_network_option,
       show},
      {{"allocation edit",
        "Edit an allocation. To clear a field, give an empty value, as in --description ''.",
        {{"ALLOCATION", "the allocation, given by its IP address or by an id such as alloc-7"}},
        with_bulk_edit_options(
            with_attribute_options(
                {{"hostname", 'H', "NAME", "new hostname"},
                 {"description", 'd', "TEXT", "new description"},
                 {"tags", 't', "A,B", "replace all tags with these, separated by commas"},
                 metadata_option("metadata to change; a KEY without a value is removed"),
                 {"ttl", 'T', "SECONDS",
                  "make it a lease that expires after this time, such as 90 or 2h"},
                 {"permanent", 0, "", "remove the expiry time of a lease"},
                 {"unique-hostname", 0, "", "fail if the hostname is already used in this network"},
                 network,
                 whole_host_option("edit"),
                 fence_option("edit")},
                "new "),
            "instead of one allocation, edit all allocations"),
        {"ipam allocation edit alloc-7 -H web-02 --metadata rack=8,room",
         "ipam allocation edit 192.168.1.1 -d \"\""}},
       check_allocation_edit,
       edit},
      {{"move",
        "Move hosts to new IP addresses. They keep their names and other details. If one host "
        "cannot move, none is moved.",
        {{"HOST",
          "IP address or allocation id of the host to move. To move all hosts of a network, give "
          "the network instead", false,
          true}},
        move_options(),
        {"ipam move 10.0.1.0/24 --to 10.0.2.0/24 --keep-offset --dry-run",
         "ipam move 10.0.1.5 10.0.1.6 --to 10.0.2.0/24", "ipam move 10.0.1.5 --to 10.0.2.50",
         "ipam move 10.1.0.0/16 --to 10.2.0.0/16 --keep-offset --subnets"}},
       check_move,
       move_hosts},
      {{"lease renew",
        "Renew a lease. A lease is an allocation with an expiry time. The new expiry time is the "
        "current time plus --ttl. To remove it, use 'ipam allocation edit --permanent'.",
        {{"ALLOCATION", "the allocation, given by its IP address or by an id such as alloc-7"}},
        with_dry_run_option(
            {{"ttl", 'T', "SECONDS",
              "time until the lease expires, in seconds or with a unit, such as 90, 15m, 2h or "
              "30d"},
             network,
             whole_host_option("renew"),
             fence_option("renew")}),
        {"ipam lease renew alloc-7 -T 3600", "ipam lease renew 192.168.1.1 -T 60 --fence 7"}},
       check_renew,
       renew},
  };
}

}  // namespace cli
