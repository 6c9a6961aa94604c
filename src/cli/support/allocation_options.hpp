// What the commands for allocations share: how they read options and show records.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/support/records.hpp"

namespace cli {

inline constexpr std::uint64_t number_max = std::uint64_t{1} << 53;  // JSON is exact up to here

// "192.168.1.1", or "192.168.1.1 - 192.168.1.5" for a block.
std::string address_text(const boost::json::object& allocation);
// Returns the same for a reservation.
std::string reserved_text(const boost::json::object& reservation);
// Returns "10.0.0.0/24 (lab)" for a row that has `network` and `vrf`, but omits the VRF 'default'.
std::string network_with_vrf(const boost::json::object& row);
// Returns the member `key`, or an empty object if that is not an object.
boost::json::object member_object(const boost::json::object& parent, std::string_view key);
// The host as DNS calls it, or else as people do.
std::string host_text(const boost::json::object& allocation);
std::vector<Column> allocation_columns();
// -H: what is no name for DNS, such as "Printer 2nd floor", goes to `name` with a warning.
void put_host(Client& client, const std::string& text, boost::json::object& body);
// Appends an option for each attribute and for `mac`, whose help text starts with `prefix`.
std::vector<OptionSpec> with_attribute_options(std::vector<OptionSpec> options,
                                               std::string_view prefix = "");
// Copies these options into the body. Returns true if that adds a field.
bool put_attributes(const Arguments& arguments, boost::json::object& body);
// Sends an allocation, or a transaction of allocations. A server before 1.5.0 refuses `adopt`, so
// it gets the request again without that field.
ResponseBody post_allocations(Context& context, const std::string& path, boost::json::object body);
// Prints one allocation in the chosen format. In a table, the `message` precedes it.
CommandResult print_allocation(Context& context, const std::string& answer,
                               std::string_view message = "");

// Adds --subnets, with which a list includes what lies in the subnets of its network.
OptionSpec subnets_option(std::string_view things);
// Adds `within` and `vrf` for the network with this id.
CommandResult add_block_of_network(Context& context, const std::string& id, Query& query);
// Prints a list of one network. If that is empty and the network has subnets, it advises --subnets.
CommandResult print_own_list(Context& context, const std::string& id, const ListRequest& request,
                             ListLayout layout);

// That --network-id is not empty where it is given.
CommandResult check_network_option(const Arguments& arguments);
// That these options are numbers from 1 on where they are given.
CommandResult check_numbers(const Arguments& arguments,
                            std::initializer_list<const char*> options);

// "a, b" as a JSON array.
boost::json::array json_list(const std::string& items);
// Returns --metadata. Its help text is `purpose`, followed by how to write a comma.
OptionSpec metadata_option(std::string_view purpose);
// "rack=7,room=2" as an object. With `removes` a key without "=" becomes null: it is to go; and an
// empty text is null: all of it is to go.
base::Result<boost::json::value, CommandError> read_metadata(const std::string& pairs,
                                                             bool removes);
// Warns if --metadata removes a key that the object at `path` does not have. Call it before the
// edit. Such a key is usually the rest of a value that contains a comma.
void warn_of_missing_keys(Context& context, const std::string& path);
// A bulk edit does not read its objects, so it warns of each key to remove that follows a value.
void warn_of_cut_values(Context& context);

}  // namespace cli
