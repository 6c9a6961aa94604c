// What the commands for allocations share: how they turn options into requests.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"
#include "cli/support/metadata_option.hpp"
#include "cli/support/records.hpp"

namespace cli {

inline constexpr std::uint64_t number_max = std::uint64_t{1} << 53;  // JSON is exact up to here

// -H: what is no name for DNS, such as "Printer 2nd floor", goes to `name` with a warning.
void put_host(Client& client, const std::string& text, boost::json::object& body);
// Appends an option for each attribute and for `mac`, whose help text starts with `prefix`.
std::vector<OptionSpec> with_attribute_options(std::vector<OptionSpec> options,
                                               std::string_view prefix = "");
// Copies these options into the body. Returns true if that adds a field.
bool put_attributes(const Arguments& arguments, boost::json::object& body);

// That --network-id is not empty where it is given.
CommandResult check_network_option(const Arguments& arguments);
// That these options are numbers from 1 on where they are given.
CommandResult check_numbers(const Arguments& arguments,
                            std::initializer_list<const char*> options);

// "a, b" as a JSON array.
boost::json::array json_list(const std::string& items);

}  // namespace cli
