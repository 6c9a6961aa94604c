#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"

namespace cli {

namespace {

Card vrf_card(Context& /*context*/, const boost::json::object& vrf) {
  return Card({"VRF " + text_of(vrf, "name"), text_of(vrf, "description"), "", text_of(vrf, "id")});
}

RecordLayout vrf_layout() { return {"VRF", piped::vrf_columns(), vrf_card, piped::vrf}; }

CommandResult vrf_add(Context& context) {
  boost::json::object body = {{"name", context.arguments.positional(0)}};
  const auto options = record_body<ipam::Vrf>(context.arguments, false);
  body.insert(options->begin(), options->end());
  return add_record(context, vrf_layout(), std::string("/vrfs"), body);
}

CommandResult vrf_list(Context& context) {
  ListLayout layout{piped::vrf_columns()};
  layout.for_people.columns = {
      {.title = "Name", .text = field("name")},
      {.title = "Networks", .text = field("network_count"), .right_aligned = true},
      {.title = "Description", .text = field("description"), .shrinks = true},
      secondary(time_column("Created", "created_at", TimeDetail::day)),
      secondary({.title = "ID", .text = field("id")})};
  // The default VRF has no creation time, which the API reports as the start of 1970.
  layout.prepare = [](boost::json::object& vrf) {
    for (const char* time : {"created_at", "updated_at"})
      if (text_of(vrf, time).starts_with("1970-01-01")) vrf.erase(time);
  };
  Query query;
  add_at(context.arguments, query);
  return print_list(context, {"/vrfs", query}, layout);
}

CommandResult check_vrf_edit(const Arguments& arguments) {
  if (arguments.has("name") || arguments.has("description")) return {};
  return std::unexpected(usage("'ipam vrf edit' needs --name or --description"));
}

// The one that was named. A path cannot have a name with a slash, which an import may have made:
// its id stands there.
std::expected<std::string, CommandError> vrf_path(Context& context) {
  const std::string& name = context.arguments.positional(0);
  if (name.find('/') == std::string::npos) return "/vrfs/" + name;
  auto answer = context.client.get("/vrfs");
  if (!answer) return std::unexpected(answer.error());
  auto vrfs = context.client.list(*answer);
  if (!vrfs) return std::unexpected(vrfs.error());
  for (const boost::json::value& vrf : *vrfs)
    if (text_of(vrf.as_object(), "name") == name) return "/vrfs/" + text_of(vrf.as_object(), "id");
  return std::unexpected(failed("VRF not found: " + name));
}

CommandResult vrf_edit(Context& context) {
  return edit_record(context, vrf_layout(), vrf_path(context),
                     *record_body<ipam::Vrf>(context.arguments, true));
}

CommandResult vrf_delete(Context& context) {
  return delete_record(context, vrf_layout(), vrf_path(context));
}

}  // namespace

std::vector<Command> vrf_commands() {
  return {
      {{"vrf add",
        "Add a VRF, which is a separate address space.",
        {{"NAME", "name of the VRF"}},
        with_dry_run_option(with_field_options<ipam::Vrf>({}, {"description"})),
        {"ipam vrf add blue -d \"Customer blue\""}},
       nullptr,
       vrf_add},
      {{"vrf list", "List all VRFs.", {}, {at_option()}, {"ipam vrf list"}}, nullptr, vrf_list},
      {{"vrf edit",
        "Change the name or the description of a VRF.",
        {{"VRF", "the VRF's name, or its id, such as vrf-2"}},
        with_dry_run_option(with_field_options<ipam::Vrf>({}, {"name", "description"})),
        {"ipam vrf edit blue --name azure"}},
       check_vrf_edit,
       vrf_edit},
      {{"vrf delete",
        "Delete a VRF that has no networks.",
        {{"VRF", "the VRF's name, or its id, such as vrf-2"}},
        with_dry_run_option({}),
        {"ipam vrf delete blue"}},
       nullptr,
       vrf_delete},
  };
}

}  // namespace cli
