#include "cli/support/field_display.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/records.hpp"

namespace cli {
namespace {

boost::json::array definitions_for(Context& context, const std::string& kind) {
  const auto body = context.client.get("/custom-fields", {{"for", kind}});
  auto fields = context.client.list(body ? *body : "[]");
  return fields ? *std::move(fields) : boost::json::array();
}

}  // namespace

ListLayout with_field_columns(Context& context, const std::string& kind, ListLayout layout) {
  if (!is_for_terminal(context) && !context.arguments.has("sort")) return layout;
  const auto is_taken = [&layout](const std::string& title) {
    return std::ranges::any_of(layout.columns, [&title](const Column& column) {
      return base::equal_ignoring_case(column.title, title);
    });
  };
  for (const boost::json::value& value : definitions_for(context, kind)) {
    const std::string key = text_of(value.as_object(), "key");
    const std::string label = text_of(value.as_object(), "label");
    std::string title = printable(label.empty() ? key : label);
    if (is_taken(title)) title = printable("metadata." + key);
    std::vector<std::string> choices;
    for (const boost::json::value& choice : client::elements_of(client::member(value, "choices")))
      choices.push_back(client::string_of(choice));
    for (const std::string& name : {title, key, "metadata." + key})
      if (!is_taken(name)) layout.choices[base::lower_case(name)] = choices;
    if (!is_for_terminal(context) || text_of(value.as_object(), "column") != "true") continue;
    const std::string type = text_of(value.as_object(), "type");
    layout.columns.push_back({title, metadata_field(key), Shown::table_only,
                              type == "text" || type == "choice", type == "integer", true});
  }
  return layout;
}

boost::json::object with_field_labels(Context& context, const std::string& kind,
                                      boost::json::object object) {
  boost::json::value* const metadata = object.if_contains("metadata");
  if (metadata == nullptr || !metadata->is_object()) return object;
  boost::json::object shown, defined;
  for (const boost::json::value& value : definitions_for(context, kind)) {
    const std::string key = text_of(value.as_object(), "key");
    const std::string label = text_of(value.as_object(), "label");
    const bool adds_nothing = label.empty() || base::equal_ignoring_case(label, key);
    if (const boost::json::value* const entry = metadata->get_object().if_contains(key))
      defined[key] = shown[adds_nothing ? key : fmt::format("{} ({})", label, key)] = *entry;
  }
  for (const auto& entry : metadata->get_object())
    if (!defined.contains(entry.key())) shown[entry.key()] = entry.value();
  *metadata = std::move(shown);
  return object;
}

}  // namespace cli
