#include "transfer/rows/field_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <vector>

#include "ipam/model/records/field.hpp"
#include "transfer/text/json_text.hpp"

namespace transfer {
namespace {

void visit_definition(auto& field, const auto& visit) {
  visit("key", field.key);
  visit("kinds", field.kinds);
  visit("choices", field.choices);
  visit("required", field.is_required);
  visit("default", field.default_value);
  visit("label", field.label);
  visit("description", field.description);
  visit("column", field.has_column);
  visit("inherited", field.is_inherited);
  visit("loose", field.is_loose);
  visit("multiple", field.is_multiple);
}

struct DefinitionWriter {
  boost::json::object& row;

  void operator()(std::string_view name, const std::string& text) const {
    if (!text.empty()) row[name] = text;
  }
  void operator()(std::string_view name, const std::vector<std::string>& texts) const {
    if (!texts.empty()) row[name] = boost::json::array(texts.begin(), texts.end());
  }
  void operator()(std::string_view name, bool flag) const {
    if (flag) row[name] = true;
  }
};

struct DefinitionReader {
  const boost::json::object& row;
  std::string& error;

  const boost::json::value* given(std::string_view name) const {
    const boost::json::value* const value = row.if_contains(name);
    return value != nullptr && !value->is_null() ? value : nullptr;
  }
  void refuse(std::string_view name, std::string_view expected) const {
    error = fmt::format("in the definition of a field, {} must be {}", name, expected);
  }
  void operator()(std::string_view name, std::string& text) const {
    const boost::json::value* const value = given(name);
    if (value == nullptr) return;
    if (value->is_structured()) return refuse(name, "a string");
    text = text_of(*value);
  }
  void operator()(std::string_view name, std::vector<std::string>& texts) const {
    const boost::json::value* const value = given(name);
    if (value == nullptr) return;
    if (!value->is_array()) return refuse(name, "an array of strings");
    for (const boost::json::value& one : value->get_array()) texts.push_back(text_of(one));
  }
  void operator()(std::string_view name, bool& flag) const {
    const boost::json::value* const value = given(name);
    if (value == nullptr) return;
    if (!value->is_bool()) return refuse(name, "true or false");
    flag = value->get_bool();
  }
};

}  // namespace

std::string field_row_text(const ipam::CustomField& field) {
  boost::json::object row = {
      {"type", "field"}, {"key", field.key}, {"field_type", ipam::to_string(field.type)}};
  visit_definition(field, DefinitionWriter{row});
  return boost::json::serialize(row);
}

bool is_field_row(const boost::json::object& row) {
  const boost::json::value* const type = row.if_contains("type");
  // In a row with addresses, the word describes the network or the host.
  return type != nullptr && type->is_string() && type->get_string() == "field" &&
         row.contains("key") && !row.contains("ip") && !row.contains("cidr");
}

std::expected<ipam::CustomField, std::string> read_definition(const boost::json::object& row) {
  ipam::CustomField field;
  std::string error;
  const DefinitionReader read{row, error};
  visit_definition(field, read);
  std::string type = field.choices.empty() ? "text" : "choice";
  read(is_field_row(row) ? "field_type" : "type", type);
  const std::vector<std::string_view> names = ipam::value_names<ipam::FieldType>();
  const auto name = std::ranges::find(names, type);
  if (name == names.end()) read.refuse("field_type", ipam::value_names_in_words<ipam::FieldType>());
  if (!error.empty()) return std::unexpected(error);
  field.type = static_cast<ipam::FieldType>(name - names.begin() + 1);
  return field;
}

}  // namespace transfer
