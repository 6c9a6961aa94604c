// The options that say where a network or a VLAN belongs: --site, --tenant, --role, and for a
// network also --vlan and --vlan-group. All but --vlan set metadata keys. Pure.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<OptionSpec> with_place_options(std::vector<OptionSpec> options);
// Refuses an invalid --vlan, and a combination that one request cannot express.
CommandResult check_place_options(const Arguments& arguments);
// Adds the values of these options to a request body that already contains the values of
// --metadata. If `edits` is true, an empty value removes the key. REQUIRES: check_place_options()
// succeeded.
void put_place_options(const Arguments& arguments, bool edits, boost::json::object& body);
// Sets one key of the body's metadata, or removes the key if `edits` is true and `value` is empty.
void put_metadata_key(const std::string& key, const std::string& value, bool edits,
                      boost::json::object& body);

}  // namespace cli
