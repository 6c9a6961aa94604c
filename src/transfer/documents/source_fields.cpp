#include "transfer/documents/source_fields.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/documents/netbox_values.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/json_text.hpp"

namespace transfer {
namespace {

// Also reads the value of {"value": …, "label": …}.
std::string text_in_definition(const boost::json::object& object, std::string_view name) {
  const boost::json::value* const value = find(object, name);
  if (value == nullptr) return {};
  return value->is_object() ? text_in_definition(value->get_object(), "value") : text_of(*value);
}

std::string_view kind_of_netbox_model(std::string_view model) {
  if (model == "ipam.prefix" || model == "ipam.aggregate") return "network";
  if (model == "ipam.ipaddress") return "allocation";
  if (model == "ipam.iprange") return "reservation";
  return model == "ipam.vlan" ? "vlan" : "";
}

// Reads the strings of a type such as enum('a, b','owner''s','c\\d').
void add_enum_choices(SourceField& source, std::string_view type) {
  std::string choice;
  bool is_quoted = false;
  for (std::size_t at = 0; at < type.size(); ++at) {
    const std::string_view pair = type.substr(at, 2);
    if (is_quoted && (pair == "''" || pair == R"(\\)")) {
      choice += type[++at];
    } else if (type[at] == '\'') {
      is_quoted = !is_quoted;
      if (!is_quoted) add_choice(source, std::exchange(choice, {}));
    } else if (is_quoted) {
      choice += type[at];
    }
  }
}

std::string as_arriving_value(std::string_view text) {
  std::string value = cleaned(text);
  blank_control_characters(value);
  return value;
}

}  // namespace

SourceField netbox_field_of(const boost::json::object& record) {
  SourceField source;
  ipam::CustomField& field = source.field;
  const std::string name = text_in_definition(record, "name");
  source.name = field.key = name;
  const boost::json::value* models = find(record, "object_types");
  if (models == nullptr) models = find(record, "content_types");  // before NetBox 4.0
  bool is_served = false;
  if (models != nullptr && models->is_array())
    for (const boost::json::value& model : models->get_array()) {
      const std::string_view kind = kind_of_netbox_model(text_of(model));
      is_served = is_served || !kind.empty() ||
                  is_one_of(text_of(model),
                            {"dcim.site", "tenancy.tenant", "ipam.role", "ipam.vlangroup"});
      if (kind.empty() || std::ranges::contains(field.kinds, kind)) continue;
      // If only some models use the prefix, the others have a key that cannot be defined.
      const std::string key = key_of_netbox_field(text_of(model), name);
      if (key != name && std::exchange(field.key, key) == name) field.kinds.clear();
      if (key == field.key) field.kinds.emplace_back(kind);
    }
  const std::string type = text_in_definition(record, "type");
  if (type == "integer") field.type = ipam::FieldType::integer;
  else if (type == "boolean") field.type = ipam::FieldType::boolean;
  else if (type == "date") field.type = ipam::FieldType::date;
  else if (type == "select") field.type = ipam::FieldType::choice;
  else if (type != "text") source.other_type = type;
  field.is_multiple = is_served && type == "multiselect";
  field.is_loose = is_served && is_one_of(type, {"text", "longtext", "url"}) &&
                   is_one_of(text_in_definition(record, "filter_logic"), {"", "loose"});
  field.is_required = text_in_definition(record, "required") == "true";
  field.default_value = text_in_definition(record, "default");
  field.label = text_in_definition(record, "label");
  field.description = text_in_definition(record, "description");
  return source;
}

SourceField phpipam_field_of(const boost::json::object& column, std::string key, std::string kind) {
  SourceField source;
  ipam::CustomField& field = source.field;
  field.key = std::move(key);
  field.kinds.push_back(std::move(kind));
  const std::string type = text_in_definition(column, "type");
  const std::string name = type.substr(0, type.find_first_of("( "));
  if (type.starts_with("tinyint(1)")) field.type = ipam::FieldType::boolean;
  else if (name == "date") field.type = ipam::FieldType::date;
  else if (name == "enum") field.type = ipam::FieldType::choice;
  else if (type.ends_with("zerofill")) source.other_type = type;  // Its leading zeros must stay.
  else if (is_one_of(name, {"int", "tinyint", "smallint", "mediumint", "bigint"}))
    field.type = ipam::FieldType::integer;
  else if (name == "text") source.other_type = "long text";
  else if (name != "varchar") source.other_type = name;
  if (name == "enum") add_enum_choices(source, type);
  field.is_required = text_in_definition(column, "Null") == "NO";
  field.default_value = text_in_definition(column, "Default");
  field.label = text_in_definition(column, "name");
  constexpr std::string_view prefix = "custom_";
  if (field.label.starts_with(prefix)) field.label.erase(0, prefix.size());
  source.name = field.label;
  field.description = text_in_definition(column, "Comment");
  return source;
}

SourceField status_field_of(std::string key, std::string label) {
  return {.field = {.id = {},
                    .key = std::move(key),
                    .kinds = {"allocation"},
                    .type = ipam::FieldType::choice,
                    .label = std::move(label),
                    .has_column = true},
          .is_status = true};
}

void add_choice(SourceField& source, std::string_view text) {
  std::vector<std::string>& choices = source.field.choices;
  std::string choice(base::trim(as_arriving_value(text)));
  if (!choice.empty() && choices.size() <= ipam::field_choices_max &&
      !std::ranges::contains(choices, choice))
    choices.push_back(std::move(choice));
}

void settle_definition(SourceField& source) {
  if (!source.obstacle.empty()) return;
  ipam::CustomField& field = source.field;
  field.label = description_from(beginning_within(field.label, ipam::field_label_bytes_max));
  field.description = description_from(field.description);
  // The default of another type can be an ID or an SQL function.
  const bool has_same_type = source.other_type.empty();
  if (!has_same_type) field.is_required = false;
  if (!has_same_type || field.default_value.size() > ipam::metadata_value_bytes_max)
    field.default_value.clear();
  field.default_value =
      ipam::normalized_value(field, as_arriving_value(field.default_value)).value_or("");
  if (field.kinds.empty())
    source.obstacle = "only networks, allocations, reservations and VLANs have fields";
  else if (ipam::is_built_in_key(field.key) || ipam::is_maintained_key(field.key))
    source.obstacle = "ipam reserves the name";
  else if (const auto checked = ipam::normalize_definition(field); !checked)
    source.obstacle = checked.error().detail;
}

}  // namespace transfer
