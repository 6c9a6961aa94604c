// Shared code for the commands that add, show, edit and delete records. Each command sends one
// request and prints the response. Their options are defined in record_options.hpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/card.hpp"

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
  // Returns the view that replaces those fields if is_for_terminal().
  Card (*card)(Context&, const boost::json::object&) = nullptr;
};

// Returns a function that reads the metadata value `key` from a record. That function returns an
// empty string if the key is absent.
std::function<std::string(const boost::json::object&)> metadata_field(std::string key);
// An import stores the Name column of a table as metadata. Such a table often has no description.
std::string description_or_name(const boost::json::object& network);

// Prints the message and then the card or the fields. JSON and CSV output have no message.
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
