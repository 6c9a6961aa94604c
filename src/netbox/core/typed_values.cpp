#include "netbox/core/typed_values.hpp"

#include <cstdint>

#include "base/text.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "transfer/text/json_text.hpp"

namespace netbox {
namespace {

const ipam::CustomField* field_of_statuses(const ipam::StateMachine& state, ipam::ObjectKind kind) {
  const ipam::CustomField* const field = state.catalog().custom_field(kind, "status");
  const bool is_choice = field != nullptr && field->type == ipam::FieldType::choice;
  return is_choice && ipam::normalized_value(*field, "active") ? field : nullptr;
}

}  // namespace

bool is_shown_as_custom(const ipam::CustomField& field, ipam::ObjectKind kind) {
  using Kind = ipam::ObjectKind;
  if (field.key == "status") return kind == Kind::network || kind == Kind::vlan;
  if (field.key == "comments") return kind == Kind::network || kind == Kind::allocation;
  if (field.key == "mark_utilized") return kind == Kind::allocation || kind == Kind::vlan;
  if (field.key == "mark_populated") return kind != Kind::reservation;
  return !ipam::is_built_in_key(field.key);
}

bool holds_list(const ipam::CustomField* field) {
  return field != nullptr && field->type == ipam::FieldType::text && field->is_multiple;
}

bool matches_loosely(const ipam::CustomField* field) {
  return field != nullptr && field->type == ipam::FieldType::text && field->is_loose;
}

std::vector<std::string> selected_values(std::string_view text) {
  std::vector<std::string> values;
  if (text.starts_with('['))
    if (const auto list = transfer::parse_document(text); list && list->is_array()) {
      for (const json::value& one : list->get_array()) values.push_back(transfer::text_of(one));
      return values;
    }
  for (const std::string_view one : base::split_list(text, ",;")) values.emplace_back(one);
  return values;
}

boost::json::value typed_value(const ipam::CustomField& field, const std::string& text) {
  if (text.empty()) return nullptr;
  if (holds_list(&field)) {
    const std::vector<std::string> values = selected_values(text);
    return json::array(values.begin(), values.end());
  }
  if (field.type == ipam::FieldType::boolean && ipam::is_normal_value(field, text))
    return text == "true";
  if (field.type == ipam::FieldType::integer && ipam::is_normal_value(field, text))
    return *base::parse_integer<std::int64_t>(text);
  return boost::json::string(text);
}

void apply_definitions(boost::json::object& custom, const ipam::StateMachine& state,
                       ipam::ObjectKind kind) {
  for (const ipam::CustomField* field : state.catalog().custom_fields(kind)) {
    if (!is_shown_as_custom(*field, kind)) continue;
    boost::json::value& value = custom[field->key];
    if (value.is_string()) value = typed_value(*field, std::string(value.get_string()));
  }
}

ipam::Metadata new_metadata(const ipam::MetadataPatch& patch, const ipam::StateMachine& state,
                            ipam::ObjectKind kind) {
  ipam::Metadata metadata = ipam::patched({}, patch);
  const bool is_prefix = kind == ipam::ObjectKind::network;
  for (const ipam::CustomField* field : state.catalog().custom_fields(kind))
    if ((!field->default_value.empty() || (field->is_inherited && is_prefix)) &&
        patch.entries.contains(field->key) && is_shown_as_custom(*field, kind) &&
        metadata.size() < ipam::metadata_entries_max)
      metadata.emplace(field->key, "");
  return metadata;
}

std::string status_to_store(const std::string& status, const ipam::StateMachine& state,
                            ipam::ObjectKind kind) {
  return status == "active" && field_of_statuses(state, kind) == nullptr ? "" : status;
}

std::vector<Choice> statuses_of_addresses(const ipam::StateMachine& state) {
  std::vector<Choice> all(std::begin(address_statuses), std::end(address_statuses));
  if (const auto* const field = field_of_statuses(state, ipam::ObjectKind::allocation))
    for (const std::string& choice : field->choices)
      if (find_choice(address_statuses, choice) == nullptr) all.push_back({choice, choice});
  return all;
}

const std::string* defined_status(const ipam::StateMachine& state,
                                  const ipam::Allocation& address) {
  const std::string* const status = ipam::find_value(ipam::metadata_of(address), "status");
  if (status == nullptr || status->empty()) return nullptr;
  const auto* const field = field_of_statuses(state, ipam::ObjectKind::allocation);
  return field != nullptr && ipam::is_normal_value(*field, *status) ? status : nullptr;
}

}  // namespace netbox
