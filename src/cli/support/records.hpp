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
  // The name of the kind as written in mid-sentence: "label", "VLAN".
  std::string_view noun;
  std::vector<Column> columns;     // The columns of lists and of CSV output.
  // The fields that are shown for a single record. If this is empty, `columns` is used.
  std::vector<Column> lines = {};
};

// Returns one value of the record's metadata, or an empty string.
std::function<std::string(const boost::json::object&)> metadata_field(std::string key);

// Prints the message and then one field per line. JSON and CSV output have no message.
CommandResult print_record(Context& context, const ResponseBody& answer, const RecordLayout& layout,
                           std::string_view message = "");

// Each of these functions sends one request and prints the result. The writes honor --dry-run, and
// show_record() honors --at.
CommandResult add_record(Context& context, const RecordLayout& layout, const RecordPath& collection,
                         boost::json::object body);
CommandResult show_record(Context& context, const RecordLayout& layout, const RecordPath& path);
CommandResult edit_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                          boost::json::object body);
CommandResult delete_record(Context& context, const RecordLayout& layout, const RecordPath& path);

}  // namespace cli
