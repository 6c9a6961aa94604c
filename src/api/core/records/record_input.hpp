// Reads a request body into a command. The field table of the record (ipam/model/records/kinds.hpp)
// defines which fields are read. Validation errors are collected in the Fields object. This code
// does no I/O.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "api/core/json.hpp"
#include "api/core/route_table.hpp"
#include "base/assert.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {

// Reads a field whose value is the name of an enum value. Returns the enum's first value if an
// optional field is absent or null.
template <class Enum>
Enum read_choice(Fields& fields, std::string_view name, bool is_required) {
  const auto text = fields.unchecked_text(name);
  const std::vector<std::string_view> names = ipam::value_names<Enum>();
  const auto found = std::ranges::find(names, text.value_or(""));
  if (found != names.end()) return static_cast<Enum>(found - names.begin() + 1);
  const std::string choices = ipam::value_names_in_words<Enum>();
  if (text)
    fields.refuse(name, fmt::format("\"{}\" must be {}, not {}", name, choices, quoted(*text)));
  else if (is_required)
    fields.refuse(name, fmt::format("{} is required and must be {}", name, choices));
  return static_cast<Enum>(1);
}

// Reads one field of the record. Returns an empty value if an optional field is absent or null.
template <class Field>
typename Field::Value read_field(Fields& fields, const Field& field) {
  using Value = typename Field::Value;
  if constexpr (std::is_same_v<Value, std::string>) {
    std::string text = fields.text(field.name, field.max);
    if (text.empty() && field.is_required())
      fields.refuse(field.name, fmt::format("{} is required and must not be empty", field.name));
    return text;
  } else if constexpr (std::is_same_v<Value, ipam::Tags>) {
    return field.max == 0 ? fields.tags(field.name) : fields.texts(field.name, field.max);
  } else if constexpr (std::is_same_v<Value, bool>) {
    return fields.boolean(field.name).value_or(false);
  } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
    return fields.metadata(field.name);
  } else if constexpr (std::is_enum_v<Value>) {
    return read_choice<Value>(fields, field.name, field.is_required());
  } else {
    if (!fields.has(field.name) && field.is_required())
      fields.refuse(field.name, fmt::format("{} is required", field.name));
    return static_cast<Value>(fields.whole_number(field.name, field.max).value_or(0));
  }
}

template <class Record>
auto read_create(Fields& fields) {
  typename ipam::RecordKind<Record>::Create command{};
  ipam::RecordKind<Record>::for_each_field(
      [&](const auto& field) { command.*field.in_create = read_field(fields, field); });
  return command;
}

// Reads a JSON merge patch (RFC 7396), in which null clears a field.
template <class Update>
void read_update(Fields& fields, Update& command) {
  ipam::RecordKind<typename Update::Record>::for_each_field([&]<class Field>(const Field& field) {
    if constexpr (Field::is_editable) {
      if (!fields.given(field.name)) return;
      if (std::is_same_v<typename Field::Value, std::uint32_t> && !fields.has(field.name))
        fields.refuse(field.name, fmt::format("{} must not be null", field.name));
      if constexpr (std::is_same_v<typename Field::Value, ipam::Metadata>)
        command.*field.in_update = fields.metadata_patch(field.name);
      else
        command.*field.in_update = read_field(fields, field);
    }
  });
}

// The next two functions return the value for Route::body. The example request in the OpenAPI
// document shows the required fields and the field named by `example`.
template <class Record>
std::vector<BodyField> create_body(std::string_view example = {},
                                   const std::vector<BodyField>& more = {}) {
  std::vector<BodyField> body;
  ipam::RecordKind<Record>::for_each_field([&](const auto& field) {
    body.push_back(field.is_required() ? required(field.name) : BodyField(field.name));
    if (field.name == example) body.back().is_in_example = true;
  });
  body.append_range(more);
  return body;
}

template <class Record>
std::vector<BodyField> update_body(std::string_view example) {
  std::vector<BodyField> body;
  ipam::RecordKind<Record>::for_each_field([&]<class Field>(const Field& field) {
    if (Field::is_editable)
      body.push_back(field.name == example ? in_example(field.name) : BodyField(field.name));
  });
  ASSERT(std::ranges::any_of(body, &BodyField::is_in_example));
  return body;
}

}  // namespace api
