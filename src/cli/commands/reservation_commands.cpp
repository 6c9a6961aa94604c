#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

RecordLayout reservation_layout() {
  return {"reservation", piped::reservation_columns(), reservation_card, piped::reservation};
}

// Of the network that the user named.
std::expected<std::string, CommandError> path_of(Context& context) {
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return std::unexpected(id.error());
  return "/networks/" + *id + "/reservations";
}

RecordPath path_of_reservation(Context& context) {
  const auto network = find_network(context, context.arguments.positional(0));
  if (!network) return std::unexpected(network.error());
  const auto id = find_reservation(context, *network, context.arguments.positional(1));
  if (!id) return std::unexpected(id.error());
  return "/networks/" + *network + "/reservations/" + *id;
}

std::vector<OptionSpec> text_options() {
  auto options = with_field_options<ipam::Reservation>({}, {"reason", "tags", "metadata"});
  for (OptionSpec& option : options)
    if (option.name == "tags") option.help += ". The tag dhcp makes the range a DHCP pool";
  return options;
}

OptionSpec force_option() {
  return {"force", 0, "",
          "do not wait for the DHCP leases of the addresses that leave a DHCP pool. Use it only if "
          "no client has one"};
}

// Adds --force to the fields of a request.
boost::json::object with_force(const Arguments& arguments, boost::json::object fields) {
  if (arguments.has("force")) fields["force"] = true;
  return fields;
}

std::vector<OptionSpec> reservation_edit_options() {
  std::vector<OptionSpec> options = text_options();
  options.push_back({"start", 0, "IP", "new first address of the reservation"});
  options.push_back({"end", 0, "IP", "new last address of the reservation"});
  return options;
}

CommandResult check_texts(const Arguments& arguments, bool edits) {
  const auto metadata = read_metadata(arguments.get("metadata").value_or(""), edits);
  if (!metadata) return std::unexpected(metadata.error());
  return {};
}

// REQUIRES: check_texts() has no complaint.
boost::json::object texts_of(const Arguments& arguments, bool edits) {
  return *record_body<ipam::Reservation>(arguments, edits);
}

bool omits_network(const Arguments& arguments) {
  const std::string first = arguments.positional(0).substr(0, arguments.positional(0).find('-'));
  // In `10.0.0.1/24 10.0.0.50`, the first argument may be a mistyped NETWORK instead of START.
  const bool is_end_plain = arguments.positionals().size() > 1 &&
                            !has_host_bits(arguments.positional(1));
  return ipam::parse_address(first) || (has_host_bits(first) && !is_end_plain);
}

// Returns START and END, which may be written as START-END.
std::vector<std::string> reserved_bounds(const Arguments& arguments) {
  std::vector<std::string> bounds = arguments.positionals();
  if (!omits_network(arguments)) bounds.erase(bounds.begin());
  return bounds.size() == 1 ? split_range(bounds[0]) : bounds;
}

CommandResult check_reservation_add(const Arguments& arguments) {
  const std::size_t count = reserved_bounds(arguments).size();
  if (count == 0)
    return std::unexpected(
        usage("'ipam reservation add' needs START (see 'ipam reservation add --help')"));
  if (count > 2) return std::unexpected(usage("NETWORK must be a CIDR or an id, not an address"));
  return check_texts(arguments, false);
}

CommandResult reservation_add(Context& context) {
  std::string id;
  if (!omits_network(context.arguments)) {
    TRY(id, find_network(context, context.arguments.positional(0)));
  }
  TRY(const auto bounds, plain_range(context, reserved_bounds(context.arguments), {id}));
  if (id.empty()) {
    TRY(id, find_network_of_address(context, bounds[0]));
  }
  boost::json::object body;
  body["start"] = bounds[0];
  if (bounds.size() > 1) body["end"] = bounds[1];
  for (auto& [name, value] : texts_of(context.arguments, false)) body[name] = value;
  return add_record(context, reservation_layout(), "/networks/" + id + "/reservations", body);
}

CommandResult reservation_list(Context& context) {
  auto path = path_of(context);
  if (!path) return std::unexpected(path.error());
  Query query;
  add_at(context.arguments, query);
  TRY_VOID(add_where(context, "/networks/{id}/reservations", query));
  ListLayout layout{piped::reservation_columns(), "No reservations found"};
  layout.fields_of = "reservation";
  layout.for_people.columns = {{.title = "Start", .text = field("start")},
                               secondary({.title = "End", .text = field("end")}),
                               {.title = "Reason", .text = field("reason"), .shrinks = true},
                               secondary({.title = "Tags", .text = field("tags"), .shrinks = true}),
                               secondary(time_column("Created", "created_at", TimeDetail::day)),
                               {.title = "ID", .text = field("id")}};
  return print_list(context, {*path, query}, layout);
}

CommandResult check_reservation_edit(const Arguments& arguments) {
  for (const OptionSpec& option : reservation_edit_options())
    if (arguments.has(option.name) || changes_tags(arguments)) return check_texts(arguments, true);
  return std::unexpected(
      usage("'ipam reservation edit' needs --reason, --tags, --metadata, --start or --end"));
}

CommandResult reservation_edit(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body = with_force(arguments, texts_of(arguments, true));
  if (arguments.has("where")) return change_matching(context, "reservation.update", body);
  const auto path = path_of_reservation(context);
  if (!path) return std::unexpected(path.error());
  for (const char* field : {"start", "end"})
    TRY_VOID(make_address_plain(context, body, field, {arguments.positional(0)}));
  if (changes_tags(arguments)) {
    // The bulk request names no network, so this request checks it.
    if (auto found = context.client.get(*path); !found) return std::unexpected(found.error());
    return change_tags(context, "reservation.update", path->substr(path->rfind('/') + 1), body);
  }
  return edit_record(context, reservation_layout(), path, body);
}

CommandResult reservation_delete(Context& context) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("where"))
    return change_matching(context, "reservation.delete", with_force(arguments, {}));
  Query query;
  if (arguments.has("force")) query.emplace_back("force", "true");
  return delete_record(context, reservation_layout(), path_of_reservation(context), query);
}

}  // namespace

std::vector<Command> reservation_commands() {
  const PositionalSpec network{"NETWORK", "the network, given as a CIDR or as an id such as net-1"};
  const PositionalSpec id{"RESERVATION", "the reservation's reason, or its id such as res-1"};
  std::vector<OptionSpec> edit_options = reservation_edit_options();
  edit_options.push_back(force_option());
  return {
      {{"reservation add",
        "Exclude addresses from automatic allocation. If you omit NETWORK, ipam uses the smallest "
        "network that contains START.",
        {network,
         {"START", "first address to reserve, or a range written as START-END", true},
         {"END", "last address to reserve (default: reserve only START)", true}},
        with_dry_run_option(text_options()),
        {"ipam reservation add 192.168.1.200-220 -r \"DHCP pool\" -t dhcp",
         "ipam reservation add 192.168.1.0/24 192.168.1.30 192.168.1.39 -r phones",
         "ipam reservation add net-1 192.168.1.5 -r printer"}},
       check_reservation_add,
       reservation_add},
      {{"reservation list",
        "List the reserved address ranges of a network. They are sorted by address.",
        {network},
        {where_option("list only reservations"), at_option()},
        {"ipam reservation list 192.168.1.0/24", "ipam reservation list net-1 --output json"}},
       nullptr,
       reservation_list},
      {{"reservation edit",
        "Edit a reservation. To clear a field, give an empty value, as in --reason ''.",
        {network, id},
        with_bulk_edit_options(edit_options,
                               "instead of one reservation, edit all reservations"),
        {"ipam reservation edit net-1 res-1 -r \"old DHCP pool\"",
         "ipam reservation edit 192.168.1.0/24 res-1 --start 192.168.1.210"}},
       check_reservation_edit,
       reservation_edit},
      {{"reservation delete",
        "Delete a reservation.",
        {network, id},
        with_bulk_options({force_option()}, "instead of one reservation, delete all reservations"),
        {"ipam reservation delete net-1 res-1"}},
       nullptr,
       reservation_delete},
  };
}

}  // namespace cli
