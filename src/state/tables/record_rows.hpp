// Converts between a CatalogRecord and its row. The table is named after the kind's collection. It
// has one column for each of the record's fields(), in that order, and then the checksum. Ids,
// numbers, enums and flags are INTEGER columns. Strings are TEXT, and so are tags and metadata,
// which are stored as JSON. The schemas are in migrations.cpp.
//
// A field that is marked with base::since() does not compile here, because a released table cannot
// get another column. README.md explains the alternatives.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <type_traits>

#include "ipam/model/records/kinds.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"
#include "state/tables/row_checksum.hpp"
#include "state/tables/tags.hpp"

namespace state {

template <class Value>
auto to_column(const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>)
    return std::string_view(value);
  else if constexpr (std::is_same_v<Value, ipam::Tags>)
    return to_json(value);
  else if constexpr (std::is_same_v<Value, ipam::Metadata>)
    return map_to_json(value);
  else if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>)
    return static_cast<std::int64_t>(value);
  else
    return value.value();
}

// Returns false if the column holds no value of this type.
template <class Value>
bool from_column(const Row& row, int column, Value& value) {
  const auto assign = [&value](auto parsed) {
    if (parsed) value = *std::move(parsed);
    return parsed.has_value();
  };
  if constexpr (std::is_same_v<Value, std::string>) {
    value = row.text(column);
  } else if constexpr (std::is_same_v<Value, ipam::Tags>) {
    return assign(tags_from_json(row.text(column)));
  } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
    return assign(map_from_json(row.text(column)));
  } else if constexpr (std::is_enum_v<Value>) {
    value = static_cast<Value>(row.number(column));
    return static_cast<std::uint64_t>(value) == row.number(column) && is_valid(value);
  } else {
    value = static_cast<Value>(row.number(column));
  }
  return true;
}

// Returns the number of columns before the checksum.
template <ipam::CatalogRecord Record>
int value_columns(const Record& record) {
  int count = 0;
  Record::fields(record, [&count](const auto&... values) { count += int{sizeof...(values)}; });
  return count;
}

// REQUIRES: Record::fields() passes all fields in one call.
template <ipam::CatalogRecord Record>
void put(sqlite::Statement& statement, const Record& record) {
  Record::fields(record, [&](const auto&... values) {
    ASSERT(int{sizeof...(values)} == value_columns(record));
    put_row(statement, ipam::RecordKind<Record>::collection, to_column(values)...);
  });
}

// Throws Damage if a value or the checksum is wrong.
template <ipam::CatalogRecord Record>
Record read_record(const Row& row) {
  using Kind = ipam::RecordKind<Record>;
  Record record{};
  check_row(Kind::collection, row, value_columns(record));
  int column = 0;
  const auto read = [&](auto& value) {
    if (from_column(row, column++, value)) return;
    std::string name = fmt::format("number {}", column);
    Kind::for_each_field([&](const auto& field) {
      if (static_cast<const void*>(&(record.*field.member)) == &value) name = field.name;
    });
    throw Damage(fmt::format("row {} of table {}: its {} column cannot be read", row.number(0),
                             Kind::collection, name));
  };
  Record::fields(record, [&read](auto&... values) { (read(values), ...); });
  return record;
}

}  // namespace state
