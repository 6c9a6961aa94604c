// ipam vlan add, list, show, edit, delete and free.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/try.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"
#include "cli/support/where_option.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/rules/catalog/vid_ranges.hpp"

namespace cli {
namespace {

// The server lists only the first networks of a VLAN.
std::string vlan_networks_text(const boost::json::object& vlan) {
  std::vector<std::string> names;
  for (const boost::json::value& one : client::elements_of(client::member(vlan, "networks"))) {
    const std::string vrf = text_unless("vrf", "default")(one.as_object());
    names.push_back(text_of(one.as_object(), "cidr") + (vrf.empty() ? "" : " (" + vrf + ")"));
  }
  // IPv4 comes first, because a narrow list shows only the first networks.
  std::ranges::stable_sort(names, [](const std::string& a, const std::string& b) {
    return !a.contains(':') && b.contains(':');
  });
  const auto count = client::whole_number_of(client::member(vlan, "network_count")).value_or(0);
  if (count > names.size()) names.push_back(fmt::format("and {} more", count - names.size()));
  return joined(names);
}

// The group is usually the site.
std::string group_unless_site(const boost::json::object& vlan) {
  const std::string site = metadata_field("site")(vlan);
  const std::string group = text_of(vlan, "group");
  return group == site ? "" : group.empty() ? "(none)" : group;
}

Card vlan_card(Context& context, const boost::json::object& vlan) {
  Card card({"VLAN " + text_of(vlan, "vid"), text_of(vlan, "name"), text_of(vlan, "status"),
             text_of(vlan, "id")});
  card.fact("Group", group_unless_site(vlan));
  add_place_facts(context, card, vlan);
  card.fact("Networks", vlan_networks_text(vlan));
  card.fact("Description", text_of(vlan, "description"));
  card.fact("Revision", text_of(vlan, "revision"));
  add_entered_facts(context, card, "vlan", vlan);
  return card;
}

RecordLayout vlan_layout() { return {"VLAN", piped::vlan_columns(), vlan_card}; }

ListLayout vlan_list_layout() {
  ListLayout layout{piped::vlan_columns(), "No VLANs found"};
  layout.for_people.columns = {
      {.title = "VID", .text = field("vid"), .right_aligned = true},
      {.title = "Name", .text = field("name"), .shrinks = true},
      {.title = "Site", .text = metadata_field("site"), .shrinks = true},
      required({.title = "Group", .text = group_unless_site, .shrinks = true}),
      {.title = "Status", .text = text_unless("status", "active"), .is_state = true},
      {.title = "Networks", .text = vlan_networks_text, .is_list = true},
      {.title = "Description", .text = field("description"), .shrinks = true},
      secondary({.title = "Tenant", .text = metadata_field("tenant"), .shrinks = true}),
      secondary({.title = "ID", .text = field("id")})};
  return layout;
}

CommandResult check_vlan_name(const Arguments& arguments) {
  const std::string& name = arguments.positional(0);
  if (ipam::parse_vid(name) || ipam::parse_vlan_id(name) || is_vlan_name(name)) return {};
  return std::unexpected(usage(fmt::format(
      "VLAN must be a VID from 1 to 4094, a name or an id such as vlan-7, not '{}'", name)));
}

// Returns the path of the VLAN given by its id, or by its VID or name, --group and --site.
std::expected<std::string, CommandError> vlan_path(Context& context) {
  const std::string& name = context.arguments.positional(0);
  const auto vid = ipam::parse_vid(name);
  if (!vid && !is_vlan_name(name)) return "/vlans/" + name;
  Query query;
  if (vid) query.emplace_back("vid", std::to_string(*vid));
  std::string title = "VLAN " + name;
  for (const char* option : {"group", "site"})
    if (const auto text = context.arguments.get(option)) {
      query.emplace_back(option, *text);
      title += fmt::format(" with the {} '{}'", option, *text);
    }
  if (!vid) {
    TRY(const auto id, find_vlan_by_name(context, name, query));
    return "/vlans/" + id;
  }
  TRY(auto answer, context.client.get("/vlans", query));
  TRY(auto vlans, context.client.list(answer));
  if (vlans.empty()) return std::unexpected(failed(title + " was not found"));
  if (vlans.size() == 1) return "/vlans/" + text_of(vlans.front().as_object(), "id");
  constexpr std::size_t named_max = 10;
  std::vector<std::string> groups;
  for (const boost::json::value& vlan : vlans)
    if (groups.size() < named_max)
      groups.push_back("'" + printable(text_of(vlan.as_object(), "group")) + "'");
  return std::unexpected(failed(
      fmt::format("{} exists in {} groups ({}{}); choose one with --group", title, vlans.size(),
                  fmt::join(groups, ", "), vlans.size() > named_max ? ", ..." : "")));
}

bool is_vid_list(const std::string& word) { return word.find_first_of("-,", 1) != word.npos; }

CommandResult check_vlan_add(const Arguments& arguments) {
  TRY_VOID(record_body<ipam::Vlan>(arguments, false));
  if (arguments.positionals().empty()) return {};
  for (const char* const option : {"range", "skip-vlan-1"})
    if (arguments.has(option))
      return std::unexpected(usage(
          fmt::format("--{} chooses a free VID, so it cannot be combined with a VID", option)));
  if (is_vid_list(arguments.positional(0))) {
    if (ipam::parse_vid_ranges(arguments.positional(0))) return {};
    return std::unexpected(
        usage(fmt::format("VID must be ranges of VIDs from 1 to 4094, such as "
                          "3100-3110,3200, not '{}'",
                          arguments.positional(0))));
  }
  const auto vid = parse_number("VID", arguments.positional(0), ipam::vid_min, ipam::vid_max);
  if (!vid) return std::unexpected(usage(vid.error()));
  return {};
}

// Creates all VLANs of the ranges in one transaction.
CommandResult add_vlan_ranges(Context& context, const boost::json::object& fields) {
  const auto ranges = ipam::parse_vid_ranges(context.arguments.positional(0));
  std::set<std::uint32_t> vids;
  for (const ipam::VidRange& range : ranges.value())
    for (std::uint32_t vid = range.first; vid <= range.last; ++vid) vids.insert(vid);
  constexpr std::string_view placeholder = "{vid}";
  boost::json::array operations;
  for (const std::uint32_t vid : vids) {
    boost::json::object operation = fields;
    operation["op"] = "vlan.create";
    operation["vid"] = vid;
    std::string name = text_of(fields, "name");
    if (const std::size_t at = name.find(placeholder); at != std::string::npos)
      operation["name"] = name.replace(at, placeholder.size(), std::to_string(vid));
    operations.push_back(std::move(operation));
  }
  boost::json::object body;
  body["operations"] = std::move(operations);
  TRY(const auto answer,
      context.client.post("/transactions", with_dry_run(context.arguments, body)));
  name_new_records(context, answer);
  print_result(context, result_heading(context.arguments, "VLANs added successfully"));
  return print_returned_list(context, answer, vlan_list_layout());
}

// Returns the VID ranges to choose from, with VID 1 removed. The ranges come from --range, or from
// the VLAN group if that option is absent.
std::expected<std::string, CommandError> ranges_above_vlan_1(Context& context) {
  const Arguments& arguments = context.arguments;
  std::string text = arguments.get("range").value_or("");
  if (!arguments.has("range")) {
    const std::string group = arguments.get("group").value_or(arguments.get("site").value_or(""));
    TRY(const auto body, context.client.get("/vlan-groups", {{"group", group}}));
    TRY(const auto groups, context.client.list(body));
    text = groups.empty() ? "1-4094" : vid_ranges_text(groups.front().as_object(), "ranges");
  }
  std::vector<std::string> kept;
  for (const ipam::VidRange& range :
       ipam::parse_vid_ranges(text).value_or(std::vector<ipam::VidRange>()))
    if (range.last > 1) kept.push_back(fmt::format("{}-{}", std::max(range.first, 2U), range.last));
  if (kept.empty())
    return std::unexpected(
        failed(fmt::format("the ranges '{}' contain no VID from 2 to 4094; give "
                           "others with --range",
                           printable(text))));
  return fmt::to_string(fmt::join(kept, ","));
}

CommandResult vlan_add(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body = *record_body<ipam::Vlan>(arguments, false);
  put_place_options(arguments, false, body);
  if (!arguments.positionals().empty()) {
    if (is_vid_list(arguments.positional(0))) return add_vlan_ranges(context, body);
    body["vid"] = std::stoul(arguments.positional(0));
  }
  if (const auto ranges = arguments.get("range")) body["vid_ranges"] = *ranges;
  if (arguments.has("skip-vlan-1")) {
    TRY(const auto ranges, ranges_above_vlan_1(context));
    body["vid_ranges"] = ranges;
  }
  return add_record(context, vlan_layout(), std::string("/vlans"), body);
}

CommandResult vlan_list(Context& context) {
  Query query;
  for (const char* filter : {"group", "vid", "name", "status", "tag"})
    if (const auto text = context.arguments.get(filter)) query.emplace_back(filter, *text);
  add_place_filters(context.arguments, query);
  TRY_VOID(add_where(context, "/vlans", query));
  ListLayout layout = vlan_list_layout();
  layout.fields_of = "vlan";
  return print_list(context, limited_list(context.arguments, "/vlans", std::move(query)), layout);
}

CommandResult vlan_show(Context& context) {
  return show_record(context, vlan_layout(), vlan_path(context));
}

// Returns the request body for `vlan edit`. The new group and site come from --new-group and
// --new-site, because --group and --site select the VLAN to edit.
std::expected<boost::json::object, CommandError> vlan_changes(const Arguments& arguments) {
  auto body = record_body<ipam::Vlan>(arguments, true);
  if (!body) return body;
  body->erase("group");
  if (const auto group = arguments.get("new-group")) (*body)["group"] = *group;
  for (const auto& [option, key] :
       {std::pair{"new-site", "site"}, {"tenant", "tenant"}, {"role", "role"}}) {
    const auto value = arguments.get(option);
    if (!value) continue;
    if (arguments.get("metadata") == "")
      return std::unexpected(usage(fmt::format(
          "--{} cannot be combined with an empty --metadata, which removes all keys", option)));
    put_metadata_key(key, *value, true, *body);
  }
  return body;
}

CommandResult check_vlan_edit(const Arguments& arguments) {
  if (!arguments.has("where")) TRY_VOID(check_vlan_name(arguments));
  for (const char* const option : {"group", "site"})
    if (arguments.has("where") && arguments.has(option))
      return std::unexpected(usage(fmt::format(
          "--{0} cannot be combined with --where; select VLANs with --where {0}=NAME, or move them "
          "with --new-{0}",
          option)));
  const auto changes = vlan_changes(arguments);
  if (changes && changes->empty() && changes_tags(arguments)) return {};
  return check_changes<ipam::Vlan>(changes, "--name");
}

CommandResult vlan_edit(Context& context) {
  const boost::json::object changes = *vlan_changes(context.arguments);
  if (context.arguments.has("where")) return change_matching_vlans(context, changes);
  const RecordPath path = vlan_path(context);
  if (path && changes_tags(context.arguments))
    return change_tags(context, "vlan.update", path->substr(path->rfind('/') + 1), changes);
  return edit_record(context, vlan_layout(), path, changes);
}

CommandResult vlan_delete(Context& context) {
  return delete_record(context, vlan_layout(), vlan_path(context));
}

CommandResult vlan_free(Context& context) {
  Query query;
  // The VLANs of a site are in the group of its name.
  if (const auto group = context.arguments.get(context.arguments.has("group") ? "group" : "site"))
    query.emplace_back("group", *group);
  ListLayout layout{piped::vlan_group_columns(), "No VLAN groups found"};
  layout.for_people.columns = layout.columns;
  layout.for_people.columns.front().text = [](const boost::json::object& group) {
    return text_of(group, "group").empty() ? "(none)" : text_of(group, "group");
  };
  return print_list(context, {"/vlan-groups", query}, layout);
}

OptionSpec vlan_status_option(const std::string& help) {
  return {"status", 0, "STATUS", help + ": active, reserved or deprecated",
          {"active", "reserved", "deprecated"}};
}

std::vector<OptionSpec> with_vlan_fields(std::vector<OptionSpec> options) {
  options = with_field_options<ipam::Vlan>(std::move(options), {"name", "status"});
  options.push_back({"tenant", 0, "NAME", "tenant (customer or department) that uses the VLAN"});
  options.push_back({"role", 0, "NAME", "purpose of the VLAN, such as servers"});
  return with_field_options<ipam::Vlan>(std::move(options), {"description", "tags", "metadata"});
}

}  // namespace

std::vector<Command> vlan_commands() {
  const PositionalSpec vlan{"VLAN",
                            "the VLAN, given by its number, its name or an id such as vlan-7"};
  const OptionSpec group{"group", 0, "NAME",
                         "group of the VLAN; needed only if several VLANs have the same VID"};
  const OptionSpec site{"site", 0, "NAME",
                        "site of the VLAN; needed only if several VLANs have the same VID"};
  return {
      {{"vlan add",
        "Add one VLAN or a range of VLANs. If you give no VLAN number (VID), ipam chooses the "
        "lowest free one.",
        {{"VID",
          "VLAN number from 1 to 4094 (default: the lowest free number). A range such as 3100-3110 "
          "adds several VLANs. In their --name, you can write {vid} for each VLAN's number",
          true}},
        with_dry_run_option(with_vlan_fields(
            {{"range", 0, "A-B,C-D",
              "let ipam choose the lowest free VLAN number in these ranges, such as 200-299"},
             {"skip-vlan-1", 0, "",
              "when ipam chooses the VLAN number, skip VLAN 1, which is the default VLAN of most "
              "switches"},
             {"group", 0, "NAME",
              "add the VLAN to this VLAN group, which is a set of VLANs with unique numbers. "
              "Without a group, the VLAN number must be unique within the site"},
             {"site", 0, "NAME", "site (location) of the VLAN, such as London"}})),
        {"ipam vlan add 120 --site London --name servers",
         "ipam vlan add --site London --range 200-299 --name guests",
         "ipam vlan add 3100-3110 --site London --name 'customer-{vid}'"}},
       check_vlan_add,
       vlan_add},
      {{"vlan list",
        "List VLANs, sorted by group and VID.",
        {},
        {{"group", 0, "NAME", "list only VLANs in this group"},
         {"vid", 0, "VID", "list only VLANs with this VID"},
         {"name", 0, "NAME", "list only VLANs with this name"},
         vlan_status_option("list only VLANs with this status"),
         place_filter_option("site", "VLANs"),
         place_filter_option("tenant", "VLANs"),
         place_filter_option("role", "VLANs"),
         {"tag", 't', "TAG", "list only VLANs with this tag"},
         where_option("list only VLANs"),
         {"limit", 0, "N", "maximum number of VLANs to list"},
         at_option()},
        {"ipam vlan list", "ipam vlan list --site London"}},
       check_limit,
       vlan_list},
      {{"vlan show",
        "Show one VLAN and its networks.",
        {vlan},
        {group, site, at_option()},
        {"ipam vlan show 120 --site London"}},
       check_vlan_name,
       vlan_show},
      {{"vlan edit",
        "Edit a VLAN. If you change its number (VID) or its group, its networks stay in the VLAN.",
        {vlan},
        with_bulk_edit_options(
            with_vlan_fields({group,
                              site,
                              {"vid", 0, "VID", "new VID of the VLAN"},
                              {"new-group", 0, "NAME", "move the VLAN to this group"},
                              {"new-site", 0, "NAME", "move the VLAN to this site"}}),
            "instead of one VLAN, edit all VLANs"),
        {"ipam vlan edit 120 --site London --name databases"}},
       check_vlan_edit,
       vlan_edit},
      {{"vlan delete",
        "Delete a VLAN that no network uses.",
        {vlan},
        with_dry_run_option({group, site}),
        {"ipam vlan delete 120 --site London"}},
       check_vlan_name,
       vlan_delete},
      {{"vlan free",
        "Show the used and free VLAN numbers (VIDs). They are listed for each VLAN group or site.",
        {},
        {{"group", 0, "NAME", "show only this VLAN group or site"},
         {"site", 0, "NAME", "show only this site, unless you give --group"}},
        {"ipam vlan free --group London"}},
       nullptr,
       vlan_free},
  };
}

}  // namespace cli
