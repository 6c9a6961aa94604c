// Says which definitions of custom fields are valid, and which values fit a field. An empty value
// always means that the field is unset. The state machine decides with these functions, so a
// change needs a command version. This code does no I/O.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/errors.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

inline constexpr std::array kinds_with_fields = {ObjectKind::network, ObjectKind::allocation,
                                                 ObjectKind::reservation, ObjectKind::vlan};
bool applies_to(const CustomField& field, ObjectKind kind);

// Returns true for a key such as `hostname` or `site`, whose field can only make it required.
bool is_built_in_key(std::string_view key);
// Returns true for a key that ipam or its CNI plugin maintains, and which can have no field.
bool is_maintained_key(std::string_view key);
// Orders the kinds and normalizes the default, or returns why the definition is invalid.
Checked normalize_definition(CustomField& field);

// Returns the value as it is stored, or nullopt if it is invalid.
std::optional<std::string> normalized_value(const CustomField& field, std::string_view value);
// Returns true if normalized_value() would return the value unchanged.
bool is_normal_value(const CustomField& field, std::string_view value);
// Returns a phrase such as "a whole number" or `"prod" or "test"`.
std::string allowed_values(const CustomField& field);

// Returns the object's own value. These templates exist for the kinds_with_fields.
template <class Object>
std::string_view value_of_field(const CustomField& field, const Object& object);
// Returns true if the field is required of the object, which neither has nor inherits a value.
// `network` is that of an allocation or a reservation, and may be nullptr.
template <class Object>
bool lacks_value(const CustomField& field, const Object& object, const Network* network);
template <class Object>
bool fits_field(const CustomField& field, const Object& object, const Network* network) {
  return is_normal_value(field, value_of_field(field, object)) &&
         !lacks_value(field, object, network);
}

}  // namespace ipam
