// ipam vlan add, list, show, edit, delete and free.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/lists/list.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"
#include "ipam/model/vlan.hpp"

namespace cli {
namespace {

// Joins the texts of the objects in an array field.
std::string joined_objects(const boost::json::object& record, std::string_view key,
                           const std::function<std::string(const boost::json::object&)>& text) {
  std::vector<std::string> texts;
  if (const auto* const list = record.if_contains(key); list != nullptr && list->is_array())
    for (const boost::json::value& one : list->as_array())
      if (one.is_object()) texts.push_back(text(one.as_object()));
  return fmt::format("{}", fmt::join(texts, ","));
}

std::vector<Column> vlan_columns() {
  const auto networks = [](const boost::json::object& vlan) {
    return joined_objects(vlan, "networks", field("cidr"));
  };
  return {
      {"ID", field("id")},
      {"Group", field("group"), Shown::always, true, false, true},
      {"VID", field("vid"), Shown::always, false, true},
      {"Name", field("name"), Shown::always, true},
      {"Status", field("status")},
      {"Site", metadata_field("site"), Shown::always, true, false, true},
      {"Tenant", metadata_field("tenant"), Shown::csv_only},
      {"Role", metadata_field("role"), Shown::csv_only},
      {"Networks", networks, Shown::always, true},
      {"Network count", field("network_count"), Shown::csv_only},
      {"Description", field("description"), Shown::always, true, false, true},
      {"Tags", field("tags"), Shown::csv_only},
      {"Metadata", field("metadata"), Shown::csv_only},
      {"Implicit", field("implicit"), Shown::csv_only},
      {"Revision", field("revision"), Shown::csv_only},
  };
}

RecordLayout vlan_layout() { return {"VLAN", vlan_columns()}; }

CommandResult check_vlan_name(const Arguments& arguments) {
  const std::string& name = arguments.positional(0);
  if (ipam::parse_vid(name) || ipam::parse_vlan_id(name)) return base::Ok{};
  return base::fail(usage(
      fmt::format("VLAN must be a VID from 1 to 4094 or an id such as vlan-7, not '{}'", name)));
}

// Returns the path of the VLAN that the user named by its id, or by its VID, --group and --site.
base::Result<std::string, CommandError> vlan_path(Context& context) {
  const std::string& name = context.arguments.positional(0);
  const auto vid = ipam::parse_vid(name);
  if (!vid) return "/vlans/" + name;
  Query query = {{"vid", std::to_string(*vid)}};
  std::string title = "VLAN " + name;
  for (const char* option : {"group", "site"})
    if (const auto text = context.arguments.get(option)) {
      query.emplace_back(option, *text);
      title += fmt::format(" with the {} '{}'", option, *text);
    }
  auto answer = context.client.get("/vlans", query);
  if (!answer) return base::fail(answer.error());
  auto vlans = context.client.list(*answer);
  if (!vlans) return base::fail(vlans.error());
  if (vlans->empty()) return base::fail(failed(title + " was not found"));
  if (vlans->size() == 1) return "/vlans/" + text_of(vlans->front().as_object(), "id");
  constexpr std::size_t named_max = 10;
  std::vector<std::string> groups;
  for (const boost::json::value& vlan : *vlans)
    if (groups.size() < named_max)
      groups.push_back("'" + printable(text_of(vlan.as_object(), "group")) + "'");
  return base::fail(failed(fmt::format("{} exists in {} groups ({}{}); choose one with --group",
                                       title, vlans->size(), fmt::join(groups, ", "),
                                       vlans->size() > named_max ? ", ..." : "")));
}

CommandResult check_vlan_add(const Arguments& arguments) {
  if (auto body = record_body<ipam::Vlan>(arguments, false); !body) return base::fail(body.error());
  if (arguments.positionals().empty()) return base::Ok{};
  if (arguments.has("range"))
    return base::fail(usage("--range chooses a free VID, so it cannot be combined with a VID"));
  const auto vid = parse_number("VID", arguments.positional(0), ipam::vid_min, ipam::vid_max);
  if (!vid) return base::fail(usage(vid.error()));
  return base::Ok{};
}

CommandResult vlan_add(Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body = *record_body<ipam::Vlan>(arguments, false);
  if (!arguments.positionals().empty()) body["vid"] = std::stoul(arguments.positional(0));
  if (const auto ranges = arguments.get("range")) body["vid_ranges"] = *ranges;
  put_place_options(arguments, false, body);
  return add_record(context, vlan_layout(), std::string("/vlans"), body);
}

CommandResult vlan_list(Context& context) {
  Query query;
  for (const char* filter : {"group", "vid", "name", "status", "tag", "site", "tenant", "role"})
    if (const auto text = context.arguments.get(filter)) query.emplace_back(filter, *text);
  return print_list(context, limited_list(context.arguments, "/vlans", std::move(query)),
                    {vlan_columns(), "No VLANs found"});
}

CommandResult vlan_show(Context& context) {
  return show_record(context, vlan_layout(), vlan_path(context));
}

// --group and --site select the VLAN here, so their new values have options of their own.
base::Result<boost::json::object, CommandError> vlan_changes(const Arguments& arguments) {
  auto body = record_body<ipam::Vlan>(arguments, true);
  if (!body) return body;
  body->erase("group");
  if (const auto group = arguments.get("new-group")) (*body)["group"] = *group;
  for (const auto& [option, key] :
       {std::pair{"new-site", "site"}, {"tenant", "tenant"}, {"role", "role"}}) {
    const auto value = arguments.get(option);
    if (!value) continue;
    if (arguments.get("metadata") == "")
      return base::fail(usage(fmt::format(
          "--{} cannot be combined with an empty --metadata, which removes all keys", option)));
    put_metadata_key(key, *value, true, *body);
  }
  return body;
}

CommandResult check_vlan_edit(const Arguments& arguments) {
  if (auto checked = check_vlan_name(arguments); !checked) return checked;
  return check_changes<ipam::Vlan>(vlan_changes(arguments), "--name");
}

CommandResult vlan_edit(Context& context) {
  return edit_record(context, vlan_layout(), vlan_path(context), *vlan_changes(context.arguments));
}

CommandResult vlan_delete(Context& context) {
  return delete_record(context, vlan_layout(), vlan_path(context));
}

CommandResult vlan_free(Context& context) {
  const auto ranges = [](const char* key) {
    return [key](const boost::json::object& group) {
      return joined_objects(group, key, [](const boost::json::object& range) {
        const std::string first = text_of(range, "first");
        const std::string last = text_of(range, "last");
        return first == last ? first : first + "-" + last;
      });
    };
  };
  Query query;
  if (const auto group = context.arguments.get("group")) query.emplace_back("group", *group);
  return print_list(context, {"/vlan-groups", query},
                    {{{"Group", field("group")},
                      {"VLANs", field("vlan_count"), Shown::always, false, true},
                      {"Used", ranges("used"), Shown::always, true},
                      {"Free", ranges("free"), Shown::always, true}},
                     "No VLAN groups found"});
}

OptionSpec vlan_status_option(const std::string& help) {
  return {"status", 0, "STATUS", help + ": active, reserved or deprecated",
          {"active", "reserved", "deprecated"}};
}

std::vector<OptionSpec> with_vlan_fields(std::vector<OptionSpec> options) {
  options = with_field_options<ipam::Vlan>(std::move(options), {"name", "status"});
  options.push_back({"tenant", 0, "NAME", "tenant of the VLAN"});
  options.push_back({"role", 0, "NAME", "role of the VLAN, such as servers"});
  return with_dry_run_option(
      with_field_options<ipam::Vlan>(std::move(options), {"description", "tags", "metadata"}));
}

}  // namespace

std::vector<Command> vlan_commands() {
  const PositionalSpec vlan{"VLAN", "the VLAN's VID (120) or id (vlan-7)"};
  const OptionSpec group{"group", 0, "NAME", "group of the VLAN, if several VLANs have the VID"};
  const OptionSpec site{"site", 0, "NAME", "site of the VLAN, if several VLANs have the VID"};
  return {
      {{"vlan add",
        "Add a VLAN with a given VID or with the next free one.",
        {{"VID", "the VLAN ID, from 1 to 4094 (default: the lowest free VID in the group)", true}},
        with_vlan_fields(
            {{"range", 0, "A-B,C-D", "ranges from which to take the next free VID"},
             {"group", 0, "NAME", "group in which the VID is unique (default: the site)"},
             {"site", 0, "NAME", "site of the VLAN"}}),
        {"ipam vlan add 120 --site London --name servers",
         "ipam vlan add --site London --range 200-299 --name guests"}},
       check_vlan_add,
       vlan_add},
      {{"vlan list",
        "List VLANs, sorted by group and VID.",
        {},
        {{"group", 0, "NAME", "list only VLANs in this group"},
         {"vid", 0, "VID", "list only VLANs with this VID"},
         {"name", 0, "NAME", "list only VLANs with this name"},
         vlan_status_option("list only VLANs with this status"),
         {"site", 0, "NAME", "list only VLANs at this site"},
         {"tenant", 0, "NAME", "list only VLANs of this tenant"},
         {"role", 0, "NAME", "list only VLANs with this role"},
         {"tag", 't', "TAG", "list only VLANs with this tag"},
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
        "Edit a VLAN. Its networks follow a change of its VID or group.",
        {vlan},
        with_vlan_fields({group,
                          site,
                          {"vid", 0, "VID", "change the VID to this one"},
                          {"new-group", 0, "NAME", "move the VLAN to this group"},
                          {"new-site", 0, "NAME", "change the site of the VLAN to this one"}}),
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
        "Show the used and the free VIDs of each group.",
        {},
        {{"group", 0, "NAME", "show only this VLAN group or site"}},
        {"ipam vlan free --group London"}},
       nullptr,
       vlan_free},
  };
}

}  // namespace cli
