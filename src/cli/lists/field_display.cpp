#include "cli/lists/field_display.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "cli/common/object_text.hpp"
#include "cli/shared_options.hpp"

namespace cli {
namespace {

bool has_column_titled(const std::vector<Column>& columns, const std::string& title) {
  return std::ranges::any_of(columns, [&title](const Column& column) {
    return base::equal_ignoring_case(column.title, title);
  });
}

// A custom field follows the command's own columns, but precedes a final ID.
void add_field_for_people(std::vector<Column>& columns, Column column, const std::string& key) {
  if (columns.empty()) return;
  if (has_column_titled(columns, column.title)) column.title = printable("metadata." + key);
  const bool ends_with_id = columns.size() > 1 && columns.back().title == "ID";
  columns.insert(columns.end() - (ends_with_id ? 1 : 0), secondary(std::move(column)));
}

bool lies_in_network(const std::string& kind) {
  return kind == "allocation" || kind == "reservation";
}

// Returns true if `name` in --columns or --sort stands for this member of a row.
bool names_member(const std::string& name, std::string_view member) {
  boost::json::object row;
  row[member] = true;
  return value_named(row, name) != nullptr;
}

std::vector<std::string> arranged_names(const Arguments& arguments) {
  std::vector<std::string> names = names_in(arguments, "columns");
  for (const std::string& name : names_in(arguments, "sort"))
    names.push_back(name.substr(name.starts_with('-') ? 1 : 0));
  return names;
}

// Returns false if the name is certainly not that of a custom field.
bool may_name_field(const std::string& name, const std::vector<Column>& columns) {
  const auto is_named = [&name](std::string_view member) { return names_member(name, member); };
  // The columns have other titles for these members of a row, or omit them.
  constexpr std::string_view members[] = {"network_id", "owner",       "mac",   "allocated_at",
                                          "expires_at", "released_at", "fence", "revision"};
  return std::ranges::none_of(columns, is_named, &Column::title) &&
         std::ranges::none_of(network_value_names, is_named) &&
         std::ranges::none_of(members, is_named);
}

}  // namespace

// A host inherits a field even if that is defined only for networks.
ShownFields shown_fields_of(Context& context, const std::string& kind, bool is_for_people) {
  const bool inherits = is_for_people && lies_in_network(kind);
  const auto body = context.client.get("/custom-fields");
  const auto all = context.client.list(body ? *body : "[]");
  ShownFields shown;
  if (!all) return shown;
  for (const boost::json::value& value : *all) {
    boost::json::object definition = value.as_object();
    const bool is_own = std::ranges::contains(split_list(text_of(definition, "kinds")), kind);
    const bool is_inherited = inherits && text_of(definition, "inherited") == "true";
    if (is_inherited) shown.from_network.inherited_keys.push_back(text_of(definition, "key"));
    if (is_own || is_inherited) shown.definitions.emplace_back(std::move(definition));
  }
  return shown;
}

ShownFields listed_fields_of(Context& context, const std::string& kind, bool is_for_people,
                             const std::vector<Column>& columns) {
  std::vector<std::string> names;
  if (lies_in_network(kind)) names = arranged_names(context.arguments);
  const auto is_named = [&names](std::string_view member) {
    return std::ranges::any_of(names, [&](const auto& name) { return names_member(name, member); });
  };
  const bool inherits = is_for_people || std::ranges::any_of(names, [&](const std::string& name) {
                          return may_name_field(name, columns);
                        });
  ShownFields shown;
  if (inherits || context.arguments.has("sort")) shown = shown_fields_of(context, kind, inherits);
  NetworkValues& values = shown.from_network;
  const auto is_unnamed = [&](const std::string& key) {
    return !is_named(key) && !is_named("metadata." + key);
  };
  if (!is_for_people) std::erase_if(values.inherited_keys, is_unnamed);
  for (const std::string_view name : network_value_names) {
    const auto is_own = [name](const Column& one) { return names_member(one.title, name); };
    // JSON has no columns, and its rows have a VRF if the table does.
    const bool is_present = std::ranges::any_of(columns, is_own) &&
                            (context.format != OutputFormat::json || name == "vrf");
    if (is_named(name) && !is_present && (kind == "allocation" || name != "last_seen"))
      values.names.emplace_back(name);
  }
  values.is_required =
      !values.names.empty() || !std::ranges::all_of(values.inherited_keys, is_unnamed);
  return shown;
}

void add_field_columns(ChosenLayout& layout, const ShownFields& fields) {
  const auto is_taken = [&layout](const std::string& title) {
    return has_column_titled(layout.columns, title);
  };
  layout.from_network = fields.from_network;
  for (const boost::json::value& value : fields.definitions) {
    const std::string key = text_of(value.as_object(), "key");
    const std::string label = text_of(value.as_object(), "label");
    std::string title = printable(label.empty() ? key : label);
    if (is_taken(title)) title = printable("metadata." + key);
    std::vector<std::string> choices;
    for (const boost::json::value& choice : client::elements_of(client::member(value, "choices")))
      choices.push_back(client::string_of(choice));
    for (const std::string& name : {title, key, "metadata." + key})
      if (!is_taken(name)) layout.choices[base::lower_case(name)] = choices;
    if (!layout.is_for_people || text_of(value.as_object(), "column") != "true") continue;
    const std::string type = text_of(value.as_object(), "type");
    layout.columns.push_back({.title = title,
                              .text = metadata_field(key),
                              .shown = Shown::table_only,
                              .shrinks = type == "text" || type == "choice",
                              .right_aligned = type == "integer",
                              .hidden_if_empty = true});
    add_field_for_people(layout.shown_columns, layout.columns.back(), key);
  }
}

boost::json::object with_field_labels(Context& context, const std::string& kind,
                                      boost::json::object object) {
  const ShownFields fields = shown_fields_of(context, kind, /*is_for_people=*/true);
  IdNames(context, fields.from_network).add_inherited(object, " (inherited)");
  boost::json::value* const metadata = object.if_contains("metadata");
  if (metadata == nullptr || !metadata->is_object()) return object;
  boost::json::object shown, defined;
  for (const boost::json::value& value : fields.definitions) {
    const std::string key = text_of(value.as_object(), "key");
    const std::string label = text_of(value.as_object(), "label");
    // People need the key for --metadata, and a label must not replace another entry.
    std::string title = label.empty() ? key : fmt::format("{} ({})", label, key);
    if (base::equal_ignoring_case(label, key))
      title = metadata->get_object().contains(label) ? key : label;
    if (const boost::json::value* const entry = metadata->get_object().if_contains(key))
      defined[key] = shown[title] = *entry;
  }
  for (const auto& entry : metadata->get_object())
    if (!defined.contains(entry.key())) shown[entry.key()] = entry.value();
  *metadata = std::move(shown);
  return object;
}

}  // namespace cli
