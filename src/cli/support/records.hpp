// Shared code for the commands that add, show, edit and delete records. Each command sends one
// request and prints the response. Their options are defined in record_options.hpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/common/object_text.hpp"
#include "cli/view.hpp"

namespace cli {

using ResponseBody = std::expected<std::string, CommandError>;
// The path of the record or collection that the user named, or the reason why there is none.
using RecordPath = std::expected<std::string, CommandError>;

struct RecordLayout {
  // The name of the kind as written in mid-sentence: "label", "VLAN".
  std::string_view noun;
  std::vector<Column> columns;  // These are for CSV.
  Card (*card)(Context&, const boost::json::object&);
  // Returns the text for a pipe. Without it, a pipe gets a line for each column.
  std::string (*piped)(const boost::json::object&) = nullptr;
};

// Returns the view of a response that is one record. A dry run replaces the message.
std::expected<View, CommandError> record_view(Context& context, const ResponseBody& answer,
                                              const RecordLayout& layout, std::string_view message);
CommandResult print_record(Context& context, const ResponseBody& answer, const RecordLayout& layout,
                           std::string_view message = "");

// Each of these functions sends one request and prints the result. The writes honor --dry-run, and
// show_record() honors --at.
CommandResult add_record(Context& context, const RecordLayout& layout, const RecordPath& collection,
                         boost::json::object body);
CommandResult show_record(Context& context, const RecordLayout& layout, const RecordPath& path);
CommandResult edit_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                          boost::json::object body);
CommandResult delete_record(Context& context, const RecordLayout& layout, const RecordPath& path,
                            Query query = {});

}  // namespace cli
