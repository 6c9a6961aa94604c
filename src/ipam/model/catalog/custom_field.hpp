// A custom field describes a metadata key of some kinds of objects. The values remain strings in
// the metadata, so changing a field changes no object. field_values.hpp says which values fit. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

// The numbers are written to disk and to the log, so a number must never be reused.
enum class FieldType : std::uint8_t { text = 1, integer = 2, boolean = 3, date = 4, choice = 5 };
constexpr bool is_valid(FieldType type) {
  return type >= FieldType::text && type <= FieldType::choice;
}
std::string_view to_string(FieldType type);

struct CustomField {
  CustomFieldId id;
  std::string key = {};  // A key has at most one field for each kind.
  // The names of the kinds of objects, such as "network", in the order of kinds_with_fields.
  std::vector<std::string> kinds = {};
  FieldType type = FieldType::text;
  std::vector<std::string> choices = {};
  bool is_required = false;
  std::string default_value = {};
  std::string label = {};
  std::string description = {};
  bool has_column = false;
  Revision revision = {};  // of its last change
  TimeMs created_at = 0;
  TimeMs updated_at = 0;  // 0 until the first edit
  // Allocations and reservations read their network's value, and a new subnet copies its parent's.
  bool is_inherited = false;
  // These two affect only the NetBox API, and only if the type is text.
  bool is_loose = false;     // A filter matches a part of the value, in any letter case.
  bool is_multiple = false;  // The value is a list.

  static void fields(auto& it, auto visit) {
    visit(it.id, it.key, it.kinds, it.type, it.choices, it.is_required, it.default_value, it.label,
          it.description, it.has_column, it.revision, it.created_at, it.updated_at,
          base::since(7, it.is_inherited), base::since(7, it.is_loose),
          base::since(7, it.is_multiple));
  }
  friend bool operator==(const CustomField&, const CustomField&) = default;
};

}  // namespace ipam
