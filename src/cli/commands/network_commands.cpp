#include <fmt/format.h>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/commands/utilization.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/network_card.hpp"
#include "cli/support/network_copy.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/records.hpp"
#include "cli/support/where_option.hpp"

namespace cli {

namespace {

RecordLayout network_record() {
  return {"network", piped::network_columns(), network_card, piped::network};
}

std::vector<std::string> statuses() { return {"active", "container", "reserved", "deprecated"}; }

// What `network add` and `network edit` share. Where it edits, an empty text or 0 clears.
std::vector<OptionSpec> attribute_options() {
  return with_place_options({
      {"description", 'd', "TEXT", "description of the network"},
      {"tags", 't', "A,B", "tags, separated by commas"},
      {"status", 0, "STATUS",
       "network status: active (in use for hosts), container (only holds subnets), reserved (kept "
       "for later) or deprecated (being phased out)", statuses()},
      {"gateway", 0, "IP",
       "gateway address, which is excluded from automatic allocation. The words 'first' and 'last' "
       "select that usable address"},
      {"strategy", 0, "STRATEGY",
       "which free address ipam allocates next: first (the lowest), last (the highest), random, "
       "sparse (the middle of the largest free range) or sticky (the address that the same --owner "
       "had before)",
       {"first", "last", "random", "sparse", "sticky"}},
      {"quarantine", 0, "SECONDS",
       "waiting time before a released address can be allocated again, in seconds or with a unit, "
       "such as 90, 15m or 30d, or 0 for none. It covers addresses, not deleted subnets. A new "
       "subnet takes its parent's"},
      {"threshold", 0, "PERCENT", "write an event to the audit log when utilization reaches this "
                                  "percentage"},
      metadata_option("custom key-value pairs to store with the network"),
      {"pool", 0, "", "allow every address to be allocated, including the network and broadcast "
                      "addresses, as in a NAT pool"},
      {"comments", 0, "TEXT", "free-form comments"},
  });
}

constexpr std::pair<const char*, const char*> number_attributes[] = {
    {"quarantine", "quarantine_seconds"}, {"threshold", "threshold_percent"}};

// An empty text or 0 also removes a setting that a copy would get from its model.
bool clears_settings(const Arguments& arguments, bool edits) {
  return edits || arguments.has("like");
}

CommandResult check_attributes(const Arguments& arguments, bool edits) {
  for (const auto& [option, name] : number_attributes) {
    const auto text = arguments.get(option);
    if (!text) continue;
    const std::uint64_t minimum = clears_settings(arguments, edits) ? 0 : 1;
    const auto number =
        std::string_view(option) == "quarantine"
            ? parse_number("--quarantine (seconds)", *text, 0, number_max)
            : parse_number("--threshold (percent)", *text, minimum, number_max);
    if (!number) return std::unexpected(usage(number.error()));
  }
  const auto metadata = read_metadata(arguments.get("metadata").value_or(""), edits);
  if (!metadata) return std::unexpected(metadata.error());
  return check_place_options(arguments);
}

// REQUIRES: check_attributes() has no complaint.
boost::json::object attributes_of(const Arguments& arguments, bool edits) {
  boost::json::object body;
  if (const auto text = arguments.get("description")) body["description"] = *text;
  if (const auto text = arguments.get("tags")) body["tags"] = json_list(*text);
  if (arguments.has("pool")) body["pool"] = true;
  if (arguments.has("no-pool")) body["pool"] = false;
  if (arguments.has("force")) body["force"] = true;
  if (const auto text = arguments.get("comments")) body["comments"] = *text;
  for (const char* name : {"status", "gateway", "strategy"})
    if (const auto text = arguments.get(name)) {
      body[name] = *text;
      if (clears_settings(arguments, edits) && text->empty()) body[name] = nullptr;
    }
  for (const auto& [option, name] : number_attributes)
    if (const auto text = arguments.get(option)) {
      body[name] = std::stoull(*text);
      if (body[name] == 0 && clears_settings(arguments, edits)) body[name] = nullptr;
    }
  if (const auto text = arguments.get("metadata")) body["metadata"] = *read_metadata(*text, edits);
  put_place_options(arguments, edits, body);
  return body;
}

OptionSpec nesting_option() {
  return {"force", 0, "",
          "nest the network with one that is in use and has another gateway, VLAN or tenant"};
}

std::vector<OptionSpec> with_vrf_and_model(std::vector<OptionSpec> options) {
  options.push_back(like_option());
  options.push_back(keep_vlans_option());
  options.push_back(nesting_option());
  options.push_back({"vrf", 0, "VRF",
                     "VRF to add the network to (default: the VRF named 'default')"});
  return options;
}

// The API takes only the VID or the ID of a VLAN.
CommandResult put_named_vlan(Context& context, boost::json::object& body) {
  const std::string name = context.arguments.get("vlan").value_or("");
  if (!is_vlan_name(name)) return {};
  Query query;
  if (const auto group = context.arguments.get("vlan-group")) query.emplace_back("group", *group);
  const auto id = find_vlan_by_name(context, name, query);
  if (!id) return std::unexpected(id.error());
  body["vlan"] = *id;
  return {};
}

// Returns the site of the nearest enclosing network that has one.
std::string enclosing_site(Context& context, boost::json::object network) {
  while (!text_of(network, "parent_id").empty()) {
    auto parent = known_network(context, text_of(network, "parent_id"));
    if (!parent) break;
    network = *std::move(parent);
    if (std::string site = metadata_field("site")(network); !site.empty()) return site;
  }
  return "";
}

// People expect a network to inherit its site, but filters and VLANs use only its own. Returns true
// if the network's VLAN has no group for that reason.
bool warn_of_vlan_without_site(Context& context, const boost::json::object& network) {
  const std::string vid = metadata_field("vlan")(network);
  if (!metadata_field("site")(network).empty() || !context.arguments.has("vlan") || vid.empty() ||
      network.at("metadata").as_object().contains("vlan_group"))
    return false;
  if (const std::string site = enclosing_site(context, network); !site.empty())
    print_message(context,
                  fmt::format("Warning: VLAN {0} has no group, because the network has no site of "
                              "its own. To use VLAN "
                              "{0} of the site {1}, also set the network's site with --site.",
                              vid, site));
  return true;
}

void note_missing_site(Context& context, const boost::json::object& network) {
  if (!metadata_field("site")(network).empty()) return;
  const std::string site = enclosing_site(context, network);
  if (site.empty()) return;
  const std::string option = shell_option("site", site);
  std::string remedy = fmt::format("run `ipam network edit {}{}`", text_of(network, "id"), option);
  // An edit would give the site neither to the copied subnets nor to their VLANs.
  if (network.contains("contents")) remedy = "undo the copy and repeat it with" + option;
  if (context.arguments.has("dry-run")) remedy = "add" + option;
  print_message(context, fmt::format(
      "Note: the network has no site, although it lies in a network of {}. To set that site, {}",
      site, remedy));
}

CommandResult check_network_add(const Arguments& arguments) {
  return check_attributes(arguments, false);
}

CommandResult network_add(Context& context) {
  boost::json::object body;
  body["cidr"] = context.arguments.positional(0);
  for (auto& [name, value] : attributes_of(context.arguments, false)) body[name] = value;
  TRY_VOID(make_address_plain(context, body, "gateway", {context.arguments.positional(0)}));
  if (const auto vrf = context.arguments.get("vrf")) body["vrf"] = *vrf;
  if (auto put = put_named_vlan(context, body); !put) return put;
  auto answer = post_networks(context, "/networks", body);
  if (!answer) return std::unexpected(answer.error());
  report_placement(context, body, *answer);
  TRY(View view, record_view(context, answer, network_record(), "Network added successfully"));
  const std::string copies = draw_copies(*answer, context.io.canvas());
  if (!copies.empty()) view.for_people = copies;
  TRY_VOID(print(context, view));
  TRY(const auto network, context.client.object(*answer));
  if (warn_of_vlan_without_site(context, network)) return {};
  return print(context, {.notes = [&] { note_missing_site(context, network); }});
}

ListLayout network_layout() {
  return {.columns = piped::network_columns(),
          .if_empty = "No networks found",
          .fields_of = "network",
          .named_only = named_network_columns(),
          .for_people = network_overview()};
}

CommandResult print_networks(Context& context, ListRequest request) {
  ListLayout layout = network_layout();
  // People always need the statistics, and --sort and --columns may. They have no history.
  Query& query = is_arranged(context.arguments) ? request.query : layout.for_people.query;
  if (!context.arguments.has("at")) query.emplace_back("stats", "true");
  return print_list(context, request, layout);
}

CommandResult network_list(Context& context) {
  Query query;
  for (const char* filter : {"vrf", "within", "contains", "family", "tag", "status"})
    if (const auto text = context.arguments.get(filter)) query.emplace_back(filter, *text);
  if (const auto text = context.arguments.get("search")) query.emplace_back("q", *text);
  add_place_filters(context.arguments, query);
  TRY_VOID(add_where(context, "/networks", query));
  return print_networks(context, limited_list(context.arguments, "/networks", std::move(query)));
}

CommandResult network_children(Context& context) {
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  return print_networks(context, {"/networks/" + *id + "/children"});
}

CommandResult check_network_edit(const Arguments& arguments) {
  if (arguments.has("pool") && arguments.has("no-pool"))
    return std::unexpected(usage("--pool and --no-pool cannot be combined"));
  for (const char* option : {"cidr", "vrf", "no-pool", "add-tag", "remove-tag"})
    if (arguments.has(option)) return check_attributes(arguments, true);
  for (const OptionSpec& option : attribute_options())
    if (arguments.has(option.name)) return check_attributes(arguments, true);
  return std::unexpected(
      usage("'ipam network edit' needs a field to change, such as --description"));
}

CommandResult network_edit(Context& context) {
  boost::json::object body = attributes_of(context.arguments, true);
  for (const char* option : {"cidr", "vrf"})
    if (const auto text = context.arguments.get(option)) body[option] = *text;
  if (auto put = put_named_vlan(context, body); !put) return put;
  if (context.arguments.has("where")) return change_matching(context, "network.update", body);
  auto id = find_network(context, context.arguments.positional(0), "from-vrf");
  if (!id) return std::unexpected(id.error());
  const AddressScope scope{context.arguments.get("cidr").value_or(*id)};
  TRY_VOID(make_address_plain(context, body, "gateway", scope));
  warn_of_missing_keys(context, "/networks/" + *id);
  if (changes_tags(context.arguments)) return change_tags(context, "network.update", *id, body);
  auto answer = context.client.patch("/networks/" + *id, with_dry_run(context.arguments, body));
  if (!answer) return std::unexpected(answer.error());
  warn_of_vlan_without_site(context, client::object_of(client::parse_or_null(*answer)));
  report_placement(context, body, *answer);
  return print_record(context, answer, network_record(), "Network updated successfully");
}

// Numbers, checked before any connection is made.
CommandResult check_blocks(const Arguments& arguments) {
  for (const auto& [option, max] : {std::pair{"prefix-length", std::uint64_t{128}},
                                    {"limit", std::uint64_t{10'000}},
                                    {"count", std::uint64_t{1'000}}}) {
    const auto text = arguments.get(option);
    if (!text) continue;
    const auto number = parse_number(fmt::format("--{}", option), *text, 1, max);
    if (!number) return std::unexpected(usage(number.error()));
  }
  return {};
}

CommandResult network_free(Context& context) {
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  Query query;
  if (const auto length = context.arguments.get("prefix-length"))
    query.emplace_back("prefix_length", *length);
  const auto note = [&] {
    if (context.arguments.get("prefix-length") == "32" &&
        context.arguments.positional(0).find(':') == std::string::npos)
      print_message(context,
                    fmt::format("Note: these blocks are free for subnets, and may include "
                                "network and broadcast addresses. `ipam map {}` shows what "
                                "is free for hosts.",
                                *id));
  };
  const ListLayout layout{
      .columns = piped::free_block_columns(context.arguments.has("in-64s")),
      .if_empty = "No free blocks found",
      .for_people = {.named_columns = piped::free_block_columns(/*in_64s=*/true), .before = note}};
  constexpr std::uint64_t limit_default = 100;
  return print_unpaged_list(context, {"/networks/" + *id + "/free", query}, limit_default, layout);
}

CommandResult check_carve(const Arguments& arguments) {
  if (!arguments.has("prefix-length") && !arguments.has("like"))
    return std::unexpected(usage("'ipam network carve' needs --prefix-length or --like"));
  if (auto checked = check_attributes(arguments, false); !checked) return checked;
  return check_blocks(arguments);
}

CommandResult network_carve(Context& context) {
  boost::json::object body;
  for (const auto& [option, name] :
       {std::pair{"prefix-length", "prefix_length"}, {"count", "count"}})
    if (const auto text = context.arguments.get(option)) body[name] = std::stoull(*text);
  if (const auto strategy = context.arguments.get("strategy")) body["strategy"] = *strategy;
  for (auto& [name, value] : attributes_of(context.arguments, false)) body[name] = value;
  if (auto put = put_named_vlan(context, body); !put) return put;
  if (context.arguments.has("reuse")) body["reuse"] = true;
  std::string path = "/networks/subnets";
  if (context.arguments.has("where")) {
    if (auto put = put_where(context, body); !put) return put;
  } else {
    auto id = find_network(context, context.arguments.positional(0));
    if (!id) return std::unexpected(id.error());
    path = "/networks/" + *id + "/subnets";
  }
  auto answer = post_networks(context, path, body);
  if (!answer) return std::unexpected(answer.error());
  const char* message = "Networks added successfully";
  if (const auto subnets = context.client.list(*answer); subnets && !subnets->empty()) {
    report_placement(context, body, *answer);
    if (client::member(subnets->front(), "reused").is_bool()) message = "Existing networks reused";
  }
  const Content list = [&] { return print_returned_list(context, *answer, network_layout()); };
  const std::string copies = draw_copies(*answer, context.io.canvas());
  return print(context, {.message = std::string(result_heading(context.arguments, message)),
                         .json = *answer,
                         .csv = list,
                         .piped = list,
                         .for_people = copies.empty() ? list : copies});
}

CommandResult check_split(const Arguments& arguments) {
  if (!arguments.has("prefix-length"))
    return std::unexpected(usage("'ipam network split' needs --prefix-length"));
  return check_blocks(arguments);
}

CommandResult network_split(Context& context) {
  boost::json::object body;
  body["prefix_length"] = std::stoull(*context.arguments.get("prefix-length"));
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  auto answer =
      context.client.post("/networks/" + *id + "/split", with_dry_run(context.arguments, body));
  if (!answer) return std::unexpected(answer.error());
  print_result(context, result_heading(context.arguments, "Network split successfully"));
  return print_returned_list(context, *answer, network_layout());
}

CommandResult network_merge(Context& context) {
  boost::json::array ids;
  for (const std::string& name : context.arguments.positionals()) {
    auto id = find_network(context, name);
    if (!id) return std::unexpected(id.error());
    ids.emplace_back(*id);
  }
  boost::json::object body;
  body["ids"] = std::move(ids);
  auto answer = context.client.post("/networks/merge", with_dry_run(context.arguments, body));
  if (!answer) return std::unexpected(answer.error());
  return print_record(context, answer, network_record(), "Networks merged successfully");
}

std::vector<OptionSpec> with_place(std::vector<OptionSpec> options) {
  options.push_back({"no-pool", 0, "",
                     "stop allocating the network and broadcast addresses; this reverses --pool"});
  options.push_back({"cidr", 0, "CIDR", "resize the network to this CIDR"});
  options.push_back(nesting_option());
  options.back().needs = "cidr";
  options.push_back({"vrf", 0, "VRF", "move the network and everything in it to this VRF"});
  options.push_back({"from-vrf", 0, "VRF",
                     "current VRF of the network; needed only if the same CIDR exists in several "
                     "VRFs"});
  return options;
}

CommandResult network_show(Context& context) {
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  TRY(auto network, known_network(context, *id));
  TRY(View view, record_view(context, boost::json::serialize(network), network_record(), ""));
  view.for_people = [&]() -> std::expected<Card, CommandError> {
    if (!context.arguments.has("at")) {
      TRY(network["stats"], get_object(context, "/networks/" + *id + "/stats"));
    }
    return network_card(context, network);
  };
  return print(context, view);
}

CommandError with_emptying_advice(Context& context, const std::string& id, CommandError error) {
  if (error.reason != "NETWORK_HAS_ALLOCATIONS") return error;
  error.message += fmt::format("; to release them first, run `ipam network release {}`", id);
  const auto network = get_object(context, "/networks/" + id);
  if (network && !text_of(*network, "parent_id").empty())
    error.message += ". To move them to the parent network instead, add --keep-allocations";
  return error;
}

CommandResult network_delete(Context& context) {
  if (context.arguments.has("where")) {
    boost::json::object fields;
    if (context.arguments.has("keep-allocations")) fields["allocations"] = "to_parent";
    return change_matching(context, "network.delete", fields);
  }
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  Query query = dry_run_query(context.arguments);
  if (context.arguments.has("keep-allocations")) query.emplace_back("allocations", "to_parent");
  auto answer = context.client.remove("/networks/" + *id, query);
  if (!answer) return std::unexpected(with_emptying_advice(context, *id, answer.error()));
  return print(context, {.message = context.arguments.has("dry-run")
                                        ? "Nothing was changed; the network would be deleted"
                                        : "Network deleted successfully"});
}

}  // namespace

std::vector<Command> network_commands() {
  OptionSpec parent = choosing_where_option("the parent network", "free space");
  parent.help += ". The outermost matches come first. LANs and assigned subnets are skipped";
  parent.replaces_positionals = true;
  return {
      {{"network add",
        "Add a network.",
        {{"CIDR", "the network, such as 10.0.0.0/16 or 2001:db8::/48"}},
        with_dry_run_option(with_vrf_and_model(attribute_options())),
        {"ipam network add 192.168.1.0/24 -d \"Office network\" -t production,office",
         "ipam network add 2001:db8::/64",
         "ipam network add 10.40.0.0/16 --like 10.10.0.0/16 --site Leeds --dry-run"}},
       check_network_add,
       network_add},
      {{"network list",
        "List networks.",
        {},
        {{"vrf", 0, "VRF", "list only networks in this VRF"},
         {"within", 0, "CIDR", "list only networks that are equal to or inside this CIDR"},
         {"contains", 0, "CIDR|IP", "list only networks that contain this CIDR or address"},
         {"family", 0, "4|6", "list only IPv4 or only IPv6 networks", {"4", "6"}},
         {"tag", 't', "TAG", "list only networks with this tag"},
         {"status", 0, "STATUS",
          "list only networks with this status: active, container, reserved or "
          "deprecated", statuses()},
         {"search", 'q', "TEXT",
          "list only networks with this text in their CIDR, description or tags"},
         place_filter_option("site", "networks"),
         place_filter_option("tenant", "networks"),
         place_filter_option("role", "networks"),
         where_option("list only networks"),
         {"limit", 0, "N", "maximum number of networks to list"},
         at_option()},
        {"ipam network list", "ipam network list --contains 10.1.2.3",
         "ipam network list --sort -usage --columns cidr,site,usage -o wide",
         "ipam network list --output csv > networks.csv"}},
       check_limit,
       network_list},
      {{"network show",
        "Show one network.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        {at_option()},
        {"ipam network show 192.168.1.0/24", "ipam network show net-1 --at 2026-01-15T10:30:00Z"}},
       nullptr,
       network_show},
      {{"network edit",
        "Edit or resize a network. To clear a text field, give an empty value, as in --description "
        "''. To clear a number, give 0.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        with_bulk_edit_options(with_place(attribute_options()),
                               "instead of one network, edit all networks"),
        {"ipam network edit net-1 -d \"Old office\" --status deprecated",
         "ipam network edit --where site=London --add-tag audited --dry-run",
         "ipam network edit 10.0.0.0/24 --cidr 10.0.0.0/23",
         "ipam network edit 10.0.0.0/24 --gateway 10.0.0.1 --threshold 80"}},
       check_network_edit,
       network_edit},
      {{"network children",
        "List the direct subnets of a network.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        {},
        {"ipam network children 10.0.0.0/8"}},
       nullptr,
       network_children},
      {{"network free",
        "List the unused CIDR blocks in a network.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        {{"prefix-length", 'p', "N",
          "list free blocks of this prefix length (default: the largest free blocks)"},
         {"limit", 0, "N", "maximum number of blocks to list (default 100)"},
         subnets_64_option()},
        {"ipam network free 10.0.0.0/8 -p 24 --limit 5"}},
       check_blocks,
       network_free},
      {{"network carve",
        "Create subnets in the free space of a network.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        with_dry_run_option(with_place_options(
            {{"prefix-length", 'p', "N",
              "prefix length of the new subnets, which an argument such as /29 also gives "
              "(default: "
              "that of --like)"},
             like_option(),
             keep_vlans_option(),
             nesting_option(),
             parent,
             {"count", 'k', "N", "number of subnets to create (default 1)"},
             {"strategy",
              0,
              "first|best",
              "where to place the subnets: 'first' uses the lowest free blocks, and 'best' uses "
              "the "
              "smallest free blocks that fit",
              {"first", "best"}},
             {"description", 'd', "TEXT", "description of the new subnets"},
             {.name = "reuse",
              .help =
                  "return the subnet that already has this description and size, and create one "
                  "only if there is none",
          .needs = "description"},
         {"tags", 't', "A,B", "tags, separated by commas"},
         {"gateway", 0, "first|last",
          "use the first or the last usable address of each new subnet as its gateway",
          {"first", "last"}},
         metadata_option("custom key-value pairs to store with the subnets")})),
        {"ipam network carve 10.0.0.0/8 -p 24 -k 4",
         "ipam network carve 10.0.0.0/8 -p 24 --site London --vlan 120 --gateway first",
         "ipam network carve 10.10.0.0/16 --like 10.10.20.0/24 --vlan 21"}},
       check_carve,
       network_carve},
      {{"network split",
        "Replace a network with equal-sized subnets. Its allocations are kept.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        with_dry_run_option(
            {{"prefix-length", 'p', "N", "prefix length of the resulting subnets"}}),
        {"ipam network split 10.0.0.0/24 -p 26 --dry-run"}},
       check_split,
       network_split},
      {{"network merge",
        "Merge adjacent networks into one. They must form one CIDR block. Their allocations are "
        "kept.",
        {{"NETWORK",
          "id or CIDR of the first network to merge. The merged network gets this network's "
          "description and other settings"},
         {.name = "NETWORK",
          .help = "ids or CIDRs of the other networks to merge",
          .repeats = true}},
        with_dry_run_option({}),
        {"ipam network merge 10.0.0.0/25 10.0.0.128/25", "ipam network merge net-3 net-4 net-5"}},
       nullptr,
       network_merge},
      {{"network delete",
        "Delete a network that has no active allocations.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        with_bulk_options(
            {{"keep-allocations", 0, "",
              "keep the allocated addresses by moving them to the parent network (the next larger "
              "network that contains them)"}},
            "instead of one network, delete all networks"),
        {"ipam network delete net-1", "ipam network delete 192.168.1.0/24 --keep-allocations"}},
       nullptr,
       network_delete},
  };
}

}  // namespace cli
