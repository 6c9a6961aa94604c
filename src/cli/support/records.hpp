// The steps that the commands for all kinds of records share: one request, and its output.
// record_options.hpp derives their options from the tables of fields.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

using ResponseBody = base::Result<std::string, CommandError>;
// The path of the record or collection that the user named, or the reason why there is none.
using RecordPath = base::Result<std::string, CommandError>;

struct RecordLayout {
  std::string_view noun;           // It is written as inside a sentence, such as "label" or "VLAN".
  std::vector<Column> columns;     // Lists and CSV output have these.
  std::vector<Column> lines = {};  // A single record has these instead, unless there are none.
};

// Returns one value of the record's metadata, or an empty string.
std::function<std::string(const boost::json::object&)> metadata_field(std::string key);

// Prints the message and then one field per line. JSON and CSV output have no message.
CommandResult print_record(Context& context, const ResponseBody& answer, const RecordLayout& layout,
                           std::string_view message = "");

// These send one request and print the result. They pass on --dry-run, and show_record() --at.
CommandResult add_record(Context& context, const RecordLayout& layout, const RecordPath& collection,
                         boost::json::object body);
CommandResult show_record(Context& context, const RecordLayout& layout, const RecordPath& path);
CommandResult edit_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                          boost::json::object body);
CommandResult delete_record(Context& context, const RecordLayout& layout, const RecordPath& path);

}  // namespace cli
