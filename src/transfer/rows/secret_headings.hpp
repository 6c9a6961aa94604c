// Recognizes the headings and field names that suggest passwords or keys. This code does no I/O.
#pragma once

#include <cstdint>
#include <string_view>

namespace transfer {

// What a heading says about the values below it. `possible` is for headings such as "Enable" and
// "SNMP", which people write above secrets and above settings. `in_pairs` is for headings such as
// "Login", whose values are secret only in the form "name / secret".
enum class Secrecy : std::uint8_t { none, in_pairs, possible, certain };

// A heading is secret if one of its words is, as in "User/Pass" or "AdminPW". Words end at
// punctuation, digits and capitals. A label such as "Key: abc" counts too.
Secrecy secrecy_of_heading(std::string_view heading);
inline bool is_secret_heading(std::string_view heading) {
  return secrecy_of_heading(heading) >= Secrecy::possible;
}
// Returns what a heading in an upper row, such as "SNMP", says about the column `heading`.
Secrecy secrecy_in_group(std::string_view group, std::string_view heading);

// Returns true for "Admin passwords", but not for "Password policy" or "Community Hospital".
bool names_only_secrets(std::string_view heading);

// Returns true for a word such as "pw" or "AdminPassword", after which a colon announces a secret.
bool is_password_label(std::string_view word);

// A `setting` is yes, no, a state, a version of SNMP or a placeholder. A `pair` has the form
// "name / secret".
enum class ValueKind : std::uint8_t { empty, setting, other, pair };
ValueKind kind_of_value(std::string_view value);

inline bool is_secret_value(Secrecy secrecy, ValueKind value) {
  if (secrecy == Secrecy::in_pairs) return value == ValueKind::pair;
  return secrecy == Secrecy::certain || (secrecy == Secrecy::possible && value >= ValueKind::other);
}

}  // namespace transfer
