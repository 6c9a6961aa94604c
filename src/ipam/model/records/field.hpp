// Describes one field of a record. Each RecordKind (kinds.hpp) has a table of such descriptions.
// This code does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "ipam/model/command.hpp"

namespace ipam {

using Tags = std::vector<std::string>;

enum class Presence : std::uint8_t { optional, required };

// Describes one field of `Record`. `Type` is std::string, Tags, Metadata, Address, std::uint32_t,
// bool or an enum. An enum must number its values from 1, and must have the functions is_valid()
// and to_string().
template <class Type, class Record, class Create, class UpdateMember>
struct RecordField {
  using Value = Type;
  static constexpr bool is_editable = !std::is_null_pointer_v<UpdateMember>;

  // The field's name in JSON and in the audit log. The CLI option has the same name, with hyphens
  // in place of underscores.
  std::string_view name;
  Type Record::*member;
  Type Create::*in_create;
  // The field's member in the update command, or nullptr if the field cannot be changed.
  UpdateMember in_update;
  // The help text, written as a noun phrase in lower case.
  std::string_view help;
  // The maximum size of a string in bytes, the maximum value of a number, or the maximum length of
  // a list. A list without a maximum holds tags.
  std::size_t max = 0;
  // A required field must be given at creation, and a required string is never empty.
  Presence presence = Presence::optional;

  bool is_required() const { return presence == Presence::required; }
};

template <class Type, class Record, class Create, class UpdateMember, class... Rest>
RecordField(std::string_view, Type Record::*, Type Create::*, UpdateMember, Rest...)
    -> RecordField<Type, Record, Create, UpdateMember>;

// Returns the names of an enum's values, in order.
template <class Enum>
std::vector<std::string_view> value_names() {
  std::vector<std::string_view> names;
  for (std::size_t number = 1; is_valid(static_cast<Enum>(number)); ++number)
    names.push_back(to_string(static_cast<Enum>(number)));
  return names;
}

// Returns a list such as "active, reserved or deprecated".
template <class Enum>
std::string value_names_in_words() {
  const std::vector<std::string_view> names = value_names<Enum>();
  std::string words;
  for (const std::string_view& name : names) {
    if (!words.empty()) words += &name == &names.back() ? " or " : ", ";
    words += name;
  }
  return words;
}

}  // namespace ipam
