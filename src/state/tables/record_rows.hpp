// Converts between a CatalogRecord and its database row. The table has the name of the kind's
// collection. A row has one column for each field in Record::fields(), in that order, and
// then the checksum. Ids, numbers, enums and flags are INTEGER columns. Strings are TEXT columns.
// Tags and metadata are stored as JSON in TEXT columns. The schemas are in migrations.cpp.
//
// A released table cannot get another column, so a field that is marked with base::since() has no
// column. The timestamps of a VLAN or a label, and a label's NetBox ID, are stored next to its
// metadata (Extended in tags.hpp). The later flags of a custom field are the higher bits of its
// column has_column.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>
#include <vector>

#include "base/text.hpp"
#include "ipam/model/records/kinds.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"
#include "state/tables/row_checksum.hpp"
#include "state/tables/tags.hpp"

namespace state {

// Returns the values that a field adds to a row, as a tuple of references.
template <class Value>
std::tuple<Value&> as_columns(Value& value) {
  return {value};
}
template <class Value>
std::tuple<> as_columns(base::Since<Value>&) {
  static_assert(std::is_same_v<const Value, const ipam::TimeMs> ||
                std::is_same_v<const Value, const std::uint64_t> ||
                std::is_same_v<const Value, const bool>);
  return {};
}

// Returns the flags in the column of `first`, from the lowest bit on. A new flag goes last.
template <class Record, class Bool>
std::vector<Bool*> flags_in_column([[maybe_unused]] Record& record, Bool& first) {
  if constexpr (std::is_same_v<const Record, const ipam::CustomField>)
    if (&first == &record.has_column)
      return {&first, &record.is_inherited, &record.is_loose, &record.is_multiple};
  return {&first};
}

inline std::int64_t packed_flags(const std::vector<const bool*>& flags) {
  std::int64_t bits = 0;
  for (std::size_t bit = 0; bit < flags.size(); ++bit)
    if (*flags[bit]) bits |= std::int64_t{1} << bit;
  return bits;
}

// Calls `visit` once, with all fields that have a column.
// REQUIRES: Record::fields() passes all fields in one call.
template <class Record>
void with_columns(Record& record, auto visit) {
  Record::fields(record, [&visit](auto&&... fields) {
    std::apply(visit, std::tuple_cat(as_columns(fields)...));
  });
}

template <class Record>
std::string metadata_with_times(const Record& record) {
  ExtendedWriter extended;
  extended.add_time("created_at", record.created_at);
  extended.add_time("updated_at", record.updated_at);
  if constexpr (std::is_same_v<Record, ipam::Label>)
    if (record.netbox_id != 0) extended.add("netbox_id", std::to_string(record.netbox_id));
  return extended.json(record.metadata).value_or("{}");
}

template <class Record>
bool read_metadata_with_times(std::string_view text, Record& record) {
  auto extended = extended_from_json(text);
  if (!extended) return false;
  const auto created_at = extended->time("created_at");
  const auto updated_at = extended->time("updated_at");
  record.metadata = std::move(extended->metadata);
  record.created_at = created_at.value_or(0);
  record.updated_at = updated_at.value_or(0);
  if constexpr (std::is_same_v<Record, ipam::Label>)
    if (const auto id = extended->fields.find("netbox_id"); id != extended->fields.end()) {
      record.netbox_id = base::parse_integer<std::uint64_t>(id->second).value_or(0);
      if (record.netbox_id == 0) return false;
    }
  return created_at && updated_at;
}

template <class Record, class Value>
auto to_column([[maybe_unused]] const Record& record, const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>)
    return std::string_view(value);
  else if constexpr (std::is_same_v<Value, ipam::Tags>)
    return to_json(value);
  else if constexpr (std::is_same_v<Value, ipam::Metadata>)
    return metadata_with_times(record);
  else if constexpr (std::is_same_v<Value, bool>)
    return packed_flags(flags_in_column(record, value));
  else if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>)
    return static_cast<std::int64_t>(value);
  else
    return value.value();
}

// Reads one column into `value`. Returns false if the column does not hold a valid value of that
// type.
template <class Record, class Value>
bool from_column(const Row& row, int column, [[maybe_unused]] Record& record, Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    value = row.text(column);
  } else if constexpr (std::is_same_v<Value, ipam::Tags>) {
    auto tags = tags_from_json(row.text(column));
    if (!tags) return false;
    value = *std::move(tags);
  } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
    return read_metadata_with_times(row.text(column), record);
  } else if constexpr (std::is_same_v<Value, bool>) {
    std::uint64_t bits = row.number(column);
    for (bool* const flag : flags_in_column(record, value)) {
      *flag = (bits & 1) != 0;
      bits >>= 1;
    }
    return bits == 0;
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
  with_columns(record, [&count](const auto&... values) { count += int{sizeof...(values)}; });
  return count;
}

template <ipam::CatalogRecord Record>
void put(sqlite::Statement& statement, const Record& record) {
  with_columns(record, [&](const auto&... values) {
    ASSERT(int{sizeof...(values)} == value_columns(record));
    put_row(statement, ipam::RecordKind<Record>::collection, to_column(record, values)...);
  });
}

// Decodes a record from its row. Throws Damage if a value or the checksum is wrong.
template <ipam::CatalogRecord Record>
Record read_record(const Row& row) {
  using Kind = ipam::RecordKind<Record>;
  Record record{};
  check_row(Kind::collection, row, value_columns(record));
  int column = 0;
  const auto read = [&](auto& value) {
    if (from_column(row, column++, record, value)) return;
    std::string name = fmt::format("number {}", column);
    Kind::for_each_field([&](const auto& field) {
      if (static_cast<const void*>(&(record.*field.member)) == &value) name = field.name;
    });
    throw Damage(fmt::format("row {} of table {}: its {} column cannot be read", row.number(0),
                             Kind::collection, name));
  };
  with_columns(record, [&read](auto&... values) { (read(values), ...); });
  return record;
}

}  // namespace state
