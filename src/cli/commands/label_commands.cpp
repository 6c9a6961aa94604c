// ipam label add, list, show, edit, rename, merge and delete.
#include <fmt/format.h>

#include "base/shell_quoting.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/place_options.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"
#include "ipam/model/catalog/label.hpp"

namespace cli {
namespace {

constexpr std::string_view label_kind_names = "site, tenant, role, vlan_group or tag";

// Returns a text such as "Site London".
std::string label_subject(const boost::json::object& label) {
  std::string kind = text_of(label, "kind");
  if (kind == "vlan_group") kind = "VLAN group";
  if (kind[0] >= 'a') kind[0] = static_cast<char>(kind[0] - 'a' + 'A');
  return kind + " " + text_of(label, "name");
}

// A slug that is only the name in lower case tells a reader nothing.
std::string own_slug(const boost::json::object& label) {
  return text_unless("slug", base::lower_case(text_of(label, "name")))(label);
}

Card label_card(Context& context, const boost::json::object& label) {
  Card card({label_subject(label), text_of(label, "description"), "", text_of(label, "id")});
  card.fact("Slug", own_slug(label));
  card.fact("Objects", text_of(label, "use_count"));
  card.fact("Revision", text_of(label, "revision"));
  add_place_facts(context, card, label);
  add_entered_facts(context, card, "label", label);
  return card;
}

Card label_merge_card(Context& /*context*/, const boost::json::object& merge) {
  const boost::json::object& label = merge.at("label").as_object();
  Card card({label_subject(label), "", "", text_of(label, "id")});
  for (const auto& [title, key] : {std::pair{"Networks", "networks"}, {"VLANs", "vlans"},
                                   {"Allocations", "allocations"},
                                   {"Reservations", "reservations"}})
    if (const std::string count = text_unless(key, "0")(merge); !count.empty())
      card.fact(title, count + " changed");
  return card;
}

RecordLayout label_layout() { return {"label", piped::label_columns(), label_card}; }

CommandResult check_label_kind(const Arguments& arguments) {
  if (arguments.positionals().empty() || ipam::parse_label_kind(arguments.positional(0))) return {};
  return std::unexpected(
      usage(fmt::format("KIND must be {}, not '{}'", label_kind_names, arguments.positional(0))));
}

CommandResult check_label_name(const Arguments& arguments) {
  if (arguments.positionals().size() > 1) return check_label_kind(arguments);
  if (ipam::parse_label_id(arguments.positional(0))) return {};
  return std::unexpected(
      usage("name the label by its kind and name, such as 'site London', or by its "
            "id, such as label-7"));
}

std::expected<std::string, CommandError> find_label_id(Client& client, const std::string& kind,
                                                       const std::string& name) {
  for (const char* key : {"name", "slug"}) {
    TRY(auto answer, client.get("/labels", {{"kind", kind}, {key, name}}));
    TRY(auto labels, client.list(answer));
    if (!labels.empty()) return text_of(labels.front().as_object(), "id");
  }
  return std::unexpected(failed(fmt::format("{} not found: {}", kind, name)));
}

// Returns the path of the label that the user named by its id, or by its kind and name or slug.
std::expected<std::string, CommandError> label_path(Context& context) {
  const std::vector<std::string>& words = context.arguments.positionals();
  if (words.size() == 1) return "/labels/" + words[0];
  TRY(const auto id, find_label_id(context.client, words[0], words[1]));
  return "/labels/" + id;
}

std::expected<boost::json::object, CommandError> label_body(const Arguments& arguments,
                                                            bool edits) {
  auto body = record_body<ipam::Label>(arguments, edits);
  const auto ranges = arguments.get("vid-ranges");
  if (!body || !ranges) return body;
  if (arguments.get("metadata") == "")
    return std::unexpected(
        usage("--vid-ranges cannot be combined with an empty --metadata, which removes all keys"));
  put_metadata_key("vid_ranges", *ranges, edits, *body);
  return body;
}

CommandResult check_label_add(const Arguments& arguments) {
  TRY_VOID(label_body(arguments, false));
  return check_label_kind(arguments);
}

CommandResult label_add(Context& context) {
  boost::json::object body = *label_body(context.arguments, false);
  body["kind"] = context.arguments.positional(0);
  body["name"] = context.arguments.positional(1);
  return add_record(context, label_layout(), std::string("/labels"), body);
}

CommandResult check_label_list(const Arguments& arguments) {
  TRY_VOID(check_label_kind(arguments));
  return check_limit(arguments);
}

CommandResult label_list(Context& context) {
  Query query;
  for (const std::string& kind : context.arguments.positionals()) query.emplace_back("kind", kind);
  ListLayout layout{piped::label_columns(), "No labels found"};
  layout.for_people.order = {"kind", "name"};
  layout.for_people.columns = {
      {.title = "Name", .text = field("name")},
      {.title = "Objects", .text = field("use_count"), .right_aligned = true},
      {.title = "Description", .text = field("description"), .shrinks = true},
      secondary({.title = "Slug", .text = own_slug}),
      secondary({.title = "ID", .text = field("id")})};
  if (query.empty())
    layout.for_people.columns.insert(layout.for_people.columns.begin(),
                                     {.title = "Kind", .text = field("kind")});
  return print_list(context, limited_list(context.arguments, "/labels", std::move(query)), layout);
}

CommandResult label_show(Context& context) {
  return show_record(context, label_layout(), label_path(context));
}

CommandResult check_label_edit(const Arguments& arguments) {
  TRY_VOID(check_label_name(arguments));
  return check_changes<ipam::Label>(label_body(arguments, true), "--description");
}

// Implements both `label edit` and `label rename`, which takes the new name as its third argument.
CommandResult label_edit(Context& context) {
  boost::json::object body = *label_body(context.arguments, true);
  if (context.arguments.positionals().size() > 2) body["name"] = context.arguments.positional(2);
  auto edited = edit_record(context, label_layout(), label_path(context), body);
  if (edited || context.arguments.positionals().size() < 2) return edited;
  const std::string& name = context.arguments.positional(1);
  const std::string new_name = text_of(body, "name");
  // Only two spellings of one name are known to mean the same label.
  if (edited.error().holder.empty() || !base::equal_ignoring_case(name, new_name)) return edited;
  CommandError error = edited.error();
  error.message += printable(fmt::format("; to combine the two, run `ipam label merge {} {} {}`",
                                         context.arguments.positional(0), base::shell_word(name),
                                         base::shell_word(new_name)));
  return std::unexpected(std::move(error));
}

CommandResult label_merge(Context& context) {
  const Arguments& arguments = context.arguments;
  TRY(const auto path, label_path(context));
  TRY(const auto into,
      find_label_id(context.client, arguments.positional(0), arguments.positional(2)));
  const auto answer =
      context.client.post(path + "/merge", with_dry_run(arguments, {{"into", into}}));
  const boost::json::value report = client::parse_or_null(answer ? *answer : "");
  for (const boost::json::value& warning : client::elements_of(client::member(report, "warnings")))
    context.client.warn(client::string_of(warning));
  return print_record(context, answer, {"label", piped::label_merge_columns(), label_merge_card},
                      "Labels merged successfully");
}

CommandResult label_delete(Context& context) {
  return delete_record(context, label_layout(), label_path(context));
}

std::vector<OptionSpec> with_label_fields(std::vector<OptionSpec> options) {
  options = with_field_options<ipam::Label>(std::move(options), {"slug", "description"});
  options.push_back(
      {"vid-ranges", 0, "A-B,C-D",
       "ranges from which ipam chooses the numbers of new VLANs in this VLAN group or site, such "
       "as 100-199,300-399"});
  return with_dry_run_option(with_field_options<ipam::Label>(std::move(options), {"metadata"}));
}

}  // namespace

std::vector<Command> label_commands() {
  const std::vector<std::string> kinds = {"site", "tenant", "role", "vlan_group", "tag"};
  const std::string kind_help = fmt::format("the kind of label: {}", label_kind_names);
  const PositionalSpec kind{"KIND", kind_help, false, false, kinds};
  const std::vector<PositionalSpec> label = {
      {"KIND", kind_help + ". Instead of KIND and NAME, you can give the label's id, such as "
                           "label-7", false, false,
       kinds},
      {"NAME", "the label's name, such as 'New York', or its slug (its short name for URLs, such "
               "as new-york)", true}};
  return {
      {{"label add",
        "Add a site, tenant, role, VLAN group or tag.",
        {kind, {"NAME", "name of the label"}},
        with_label_fields({}),
        {"ipam label add site London -d \"Main office\"",
         "ipam label add vlan_group campus --vid-ranges 100-199,300-399"}},
       check_label_add,
       label_add},
      {{"label list",
        "List sites, tenants, roles, VLAN groups and tags.",
        {{"KIND", kind_help + " (default: all kinds)", true, false, kinds}},
        {{"limit", 0, "N", "maximum number of labels to list"}, at_option()},
        {"ipam label list site"}},
       check_label_list,
       label_list},
      {{"label show",
        "Show one label. A label is a site, tenant, role, VLAN group or tag.",
        label,
        {at_option()},
        {"ipam label show site London"}},
       check_label_name,
       label_show},
      {{"label edit",
        "Edit a label. A label is a site, tenant, role, VLAN group or tag. To clear a field, give "
        "an empty value, as in --description ''.",
        label,
        with_label_fields({{"name", 0, "NAME",
                            "new name of the label; everything that uses the label gets the new "
                            "name"}}),
        {"ipam label edit site London --slug lon"}},
       check_label_edit,
       label_edit},
      {{"label rename",
        "Rename a label everywhere it is used. A label is a site, tenant, role, VLAN group or tag.",
        {kind, {"NAME", "the label's name, such as 'New York', or its slug (its short name for "
                        "URLs, such as new-york)"}, {"NEW_NAME", "the new name"}},
        with_dry_run_option({}),
        {"ipam label rename site London \"London East\""}},
       check_label_kind,
       label_edit},
      {{"label merge",
        "Merge two labels, such as two spellings of a site. Everything that uses the first label "
        "gets the second one, and the first label is deleted.",
        {kind,
         {"NAME", "the label to replace and delete, given by its name or its slug (its short name "
                  "for URLs)"},
         {"INTO",
          "the label to keep, given by its name or its slug (its short name for URLs)"}},
        with_dry_run_option({}),
        {"ipam label merge site london London"}},
       check_label_kind,
       label_merge},
      {{"label delete",
        "Delete a label that is not in use. A label is a site, tenant, role, VLAN group or tag.",
        label,
        with_dry_run_option({}),
        {"ipam label delete site London"}},
       check_label_name,
       label_delete},
  };
}

}  // namespace cli
