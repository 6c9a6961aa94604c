// ipam field add, list, show, edit and delete.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/try.hpp"
#include "cli/common/quoted_list.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/record_options.hpp"
#include "cli/support/records.hpp"

namespace cli {
namespace {

// The options that set and clear each flag. The first one is also its name in the API.
constexpr std::pair<const char*, const char*> definition_flags[] = {
    {"required", "optional"}, {"column", "no-column"}, {"inherited", "not-inherited"}};

std::string definition_rules(const boost::json::object& definition) {
  const auto flag = [&definition](const char* key) {
    return text_of(definition, key) == "true" ? key : "";
  };
  return joined({flag("required"), flag("inherited")});
}

Card definition_card(Context& /*context*/, const boost::json::object& definition) {
  Card card({"Field " + text_of(definition, "key"), text_of(definition, "label"), "",
             text_of(definition, "id")});
  card.fact("For", joined(split_list(text_of(definition, "kinds"))));
  card.fact("Type", joined({text_of(definition, "type"), definition_rules(definition)}));
  card.fact("Choices", choices_as_option(definition));
  card.fact("Default", text_of(definition, "default"));
  card.fact("Column", text_of(definition, "column") == "true" ? "shown in lists" : "");
  card.fact("Description", text_of(definition, "description"));
  card.fact("Revision", text_of(definition, "revision"));
  return card;
}

RecordLayout definition_layout() { return {"field", piped::definition_columns(), definition_card}; }

RecordPath definition_path(Context& context) {
  const std::string& name = context.arguments.positional(0);
  if (ipam::parse_id<ipam::CustomFieldId>(name)) return "/custom-fields/" + name;
  Query query{{"key", name}};
  add_at(context.arguments, query);
  TRY(const auto body, context.client.get("/custom-fields", query));
  TRY(const auto found, context.client.list(body));
  if (found.size() == 1) return "/custom-fields/" + text_of(found.front().as_object(), "id");
  if (found.empty())
    return std::unexpected(failed(fmt::format("field not found: {}; see `ipam field list`", name)));
  std::vector<std::string> ids;
  for (const boost::json::value& one : found)
    ids.push_back(text_of(one.as_object(), "id") + " (" + text_of(one.as_object(), "kinds") + ")");
  return std::unexpected(
      failed(fmt::format("several fields have the key {}; use {}", name, fmt::join(ids, " or "))));
}

std::expected<boost::json::object, CommandError> definition_body(const Arguments& arguments) {
  boost::json::object body;
  if (const auto kinds = arguments.get("for")) body["kinds"] = json_list(*kinds);
  if (const auto text = arguments.get("choices")) {
    const auto choices = split_quoted_list(*text);
    if (!choices)
      return std::unexpected(usage("double quotes in --choices must enclose one choice"));
    boost::json::array& list = body["choices"].emplace_array();
    for (const std::string& choice : *choices) list.emplace_back(choice);
  }
  for (const char* const name : {"type", "default", "label", "description"})
    if (const auto text = arguments.get(name)) body[name] = *text;
  for (const auto& [on, off] : definition_flags)
    if (arguments.has(on) || arguments.has(off)) body[on] = arguments.has(on);
  return body;
}

CommandResult check_field_add(const Arguments& arguments) {
  TRY_VOID(definition_body(arguments));
  if (arguments.has("for")) return {};
  return std::unexpected(usage("say which objects have the field, as in --for network,allocation"));
}

CommandResult field_add(Context& context) {
  boost::json::object body = *definition_body(context.arguments);
  body["key"] = context.arguments.positional(0);
  return add_record(context, definition_layout(), std::string("/custom-fields"), body);
}

CommandResult field_list(Context& context) {
  Query query;
  if (const auto kind = context.arguments.get("for")) query.emplace_back("for", *kind);
  add_at(context.arguments, query);
  ListLayout layout{piped::definition_columns(), "No custom fields found"};
  layout.for_people.columns = {{.title = "Key", .text = field("key")},
                               {.title = "Label", .text = field("label"), .shrinks = true},
                               {.title = "For", .text = field("kinds")},
                               {.title = "Type", .text = field("type")},
                               {.title = "Rules", .text = definition_rules},
                               {.title = "Choices", .text = choices_as_option, .shrinks = true},
                               {.title = "Default", .text = field("default"), .shrinks = true},
                               secondary({.title = "ID", .text = field("id")})};
  return print_list(context, {"/custom-fields", query}, layout);
}

FoundObject read_misfits(Context& context, const std::string& path) {
  TRY(const auto body, context.client.get_after_work(path + "/invalid"));
  return context.client.object(body);
}

CommandResult field_show(Context& context) {
  TRY(const auto path, definition_path(context));
  if (context.arguments.has("at")) return show_record(context, definition_layout(), path);
  TRY(const auto answer, context.client.get(path));
  TRY(View view, record_view(context, answer, definition_layout(), ""));
  const auto count = [&]() -> ResponseBody {
    TRY(const auto misfits, read_misfits(context, path));
    return piped::misfits_line(misfits);
  };
  view.piped = Content::sequence({view.piped, count});
  view.for_people = [&]() -> std::expected<Card, CommandError> {
    TRY(const auto misfits, read_misfits(context, path));
    Card card = definition_card(context, client::object_of(client::parse_or_null(answer)));
    if (const std::string total = text_of(misfits, "total"); total != "0")
      card.alert(fmt::format("{} {} not fit this field. The filter is `{}`.", total,
                             total == "1" ? "object does" : "objects do",
                             text_of(misfits, "filter")));
    return card;
  };
  return print(context, view);
}

CommandResult check_field_edit(const Arguments& arguments) {
  for (const auto& [on, off] : definition_flags)
    if (arguments.has(on) && arguments.has(off))
      return std::unexpected(usage(fmt::format("--{} cannot be combined with --{}", on, off)));
  TRY(const auto body, definition_body(arguments));
  if (!body.empty()) return {};
  return std::unexpected(usage("'ipam field edit' needs something to change, such as --label"));
}

CommandResult field_edit(Context& context) {
  return edit_record(context, definition_layout(), definition_path(context),
                     *definition_body(context.arguments));
}

CommandResult field_delete(Context& context) {
  return delete_record(context, definition_layout(), definition_path(context));
}

std::vector<OptionSpec> definition_options(bool edits) {
  std::vector<OptionSpec> options = with_field_options<ipam::CustomField>(
      {{"for", 0, "A,B",
        "kinds of objects that have the field: network, allocation, reservation or vlan"},
       {"choices", 0, "A,B",
        "all allowed values, which imply --type choice. Put a value with a comma in double "
        "quotes"}},
      {"type", "default", "label", "description"});
  options.push_back({"required", 0, "", "refuse new objects that have no value"});
  if (edits) options.push_back({"optional", 0, "", "accept new objects that have no value"});
  options.push_back({"column", 0, "", "show the field as a column in tables"});
  if (edits) options.push_back({"no-column", 0, "", "remove the field's column from tables"});
  options.push_back({"inherited", 0, "",
                     "let hosts read their network's value, and new subnets copy their parent's"});
  if (edits) options.push_back({"not-inherited", 0, "", "stop passing on the values of networks"});
  return with_dry_run_option(std::move(options));
}

}  // namespace

std::vector<Command> field_commands() {
  const PositionalSpec named{"FIELD", "the field's key, or its id, such as field-1"};
  return {
      {{"field add",
        "Define a custom field. It gives a metadata key a type, and changes no stored value.",
        {{"KEY", "the metadata key that holds the values"}},
        definition_options(false),
        {"ipam field add environment --for network,allocation --choices prod,test --inherited",
         "ipam field add warranty --for allocation --type date --column"}},
       check_field_add,
       field_add},
      {{"field list",
        "List custom fields.",
        {},
        {{"for", 0, "KIND", "list only the fields for network, allocation, reservation or vlan",
          {"network", "allocation", "reservation", "vlan"}},
         at_option()},
        {"ipam field list --for allocation"}},
       nullptr,
       field_list},
      {{"field show",
        "Show a custom field. It also counts the objects that do not fit the field.",
        {named},
        {at_option()},
        {"ipam field show environment"}},
       nullptr,
       field_show},
      {{"field edit",
        "Edit a custom field. To remove its default, label or description, give an empty value.",
        {named},
        definition_options(true),
        {"ipam field edit environment --choices prod,staging,test"}},
       check_field_edit,
       field_edit},
      {{"field delete",
        "Delete a custom field. Its values remain as ordinary metadata.",
        {named},
        with_dry_run_option({}),
        {"ipam field delete environment"}},
       nullptr,
       field_delete},
  };
}

}  // namespace cli
