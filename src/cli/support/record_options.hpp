// Derives the CLI options and the request bodies for a kind of record from its field table
// (ipam/model/records/kinds.hpp). This code does no I/O.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "base/assert.hpp"
#include "cli/commands.hpp"
#include "cli/support/allocation_options.hpp"
#include "ipam/model/records/kinds.hpp"

namespace cli {

inline std::string option_of_field(std::string_view field) {
  std::string option(field);
  std::ranges::replace(option, '_', '-');
  return option;
}

template <class Field>
OptionSpec option_spec_of(const Field& field) {
  using Value = typename Field::Value;
  OptionSpec option{option_of_field(field.name), 0, std::string(field.name),
                    std::string(field.help)};
  for (char& c : option.value_name)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  if constexpr (std::is_same_v<Value, ipam::Tags>) {
    return {option.name, 't', "A,B", "tags, separated by commas"};
  } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
    return metadata_option(field.help);
  } else if constexpr (std::is_enum_v<Value>) {
    option.help += ": " + ipam::value_names_in_words<Value>();
    for (const std::string_view name : ipam::value_names<Value>())
      option.choices.emplace_back(name);
  } else if (field.name == "description" || field.name == "reason") {
    option.short_name = field.name.front();
    option.value_name = "TEXT";
  }
  return option;
}

// Appends one option for each field in `names`.
// REQUIRES: the record has these fields.
template <class Record>
std::vector<OptionSpec> with_field_options(std::vector<OptionSpec> options,
                                           std::initializer_list<std::string_view> names) {
  const std::size_t count = options.size() + names.size();
  for (const std::string_view name : names)
    ipam::RecordKind<Record>::for_each_field([&](const auto& field) {
      if (field.name == name) options.push_back(option_spec_of(field));
    });
  ASSERT(options.size() == count);
  return options;
}

// Builds a request body from the field options that the user gave. If `edits` is true, --metadata
// can also remove keys.
template <class Record>
std::expected<boost::json::object, CommandError> record_body(const Arguments& arguments,
                                                             bool edits) {
  boost::json::object body;
  std::optional<CommandError> error;
  ipam::RecordKind<Record>::for_each_field([&]<class Field>(const Field& field) {
    using Value = typename Field::Value;
    const std::string option = option_of_field(field.name);
    const auto text = arguments.get(option);
    if (!text || error) return;
    if constexpr (std::is_same_v<Value, ipam::Tags>) {
      body[field.name] = json_list(*text);
    } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
      auto metadata = read_metadata(*text, edits);
      if (metadata)
        body[field.name] = *std::move(metadata);
      else
        error = metadata.error();
    } else if constexpr (std::is_integral_v<Value>) {
      const auto number = parse_number("--" + option, *text, 1, field.max);
      if (number)
        body[field.name] = *number;
      else
        error = usage(number.error());
    } else {
      body[field.name] = *text;
    }
  });
  if (error) return std::unexpected(*std::move(error));
  return body;
}

// Fails if the options of an edit command are invalid or change nothing. `example` is an option
// that the error message suggests.
template <class Record>
CommandResult check_changes(const std::expected<boost::json::object, CommandError>& body,
                            std::string_view example) {
  if (!body) return std::unexpected(body.error());
  if (!body->empty()) return {};
  return std::unexpected(usage("'ipam " + std::string(ipam::RecordKind<Record>::name) +
                               " edit' needs a field to change, such as " + std::string(example)));
}

}  // namespace cli
