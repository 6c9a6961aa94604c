// What the commands for VLANs and labels share: their common options and their output.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

using ResponseBody = base::Result<std::string, CommandError>;

// Reads --name, --slug, --status, --description, --tags, --metadata and --dry-run.
base::Result<boost::json::object, CommandError> record_body(const Arguments& arguments, bool edits);
// Returns one value of the record's metadata, or an empty string.
std::function<std::string(const boost::json::object&)> metadata_field(std::string key);

// Prints the message and then one column per line. JSON and CSV output have no message.
CommandResult print_record(Context& context, const ResponseBody& answer,
                           const std::vector<Column>& columns, std::string_view message = "");

}  // namespace cli
