// Writes records as JSON, following their tables of fields (ipam/model/records/kinds.hpp). This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include "api/core/json_writer.hpp"
#include "api/core/render.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {

// Writes the fields from the record's field table into an open JSON object. The caller writes the
// metadata, because the metadata comes after the revision in the output.
template <ipam::HasFieldTable Record>
void write_table_fields(JsonWriter& json, const Record& record) {
  ipam::RecordKind<Record>::for_each_field([&]<class Field>(const Field& field) {
    using Value = typename Field::Value;
    const Value& value = record.*field.member;
    if constexpr (std::is_same_v<Value, std::string>)
      json.text(field.name, value);
    else if constexpr (std::is_same_v<Value, bool>)
      json.boolean(field.name, value);
    else if constexpr (std::is_enum_v<Value>)
      json.text(field.name, to_string(value));
    else if constexpr (std::is_same_v<Value, ipam::Address>)
      json.address(field.name, value);
    else if constexpr (std::is_same_v<Value, ipam::Tags>)
      write_tags(json, value, field.name);
    else if constexpr (!std::is_same_v<Value, ipam::Metadata>)
      json.count(field.name, value);
  });
}

// Writes everything that is stored about the record into an open object.
template <ipam::CatalogRecord Record>
void write_record_fields(JsonWriter& json, const Record& record) {
  json.id("id", record.id);
  write_table_fields(json, record);
  if constexpr (requires { record.is_implicit; })
    json.boolean("implicit", !ipam::is_permanent(record));
  json.count("revision", record.revision.value());
  if constexpr (requires { record.metadata; }) write_metadata(json, record.metadata);
}

template <ipam::CatalogRecord Record>
void write_record(JsonWriter& json, const Record& record) {
  json.begin_object();
  write_record_fields(json, record);
  json.end_object();
}

inline void write_record(JsonWriter& json, const ipam::VrfView& vrf) {
  write_vrf(json, vrf, vrf.network_count);
}

}  // namespace api
