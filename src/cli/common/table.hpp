// Sorts the rows of a list and selects its columns by name, and prints every field of an object.
// A name is the title of a column, a field of the JSON objects, or a metadata key. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/common/output.hpp"

namespace cli {

// `columns` are the command's own. The name metadata.KEY always means a metadata key.
Column column_named(const std::vector<Column>& columns, const std::string& name);

// Sorts by each name in turn, in descending order if the name starts with "-". Addresses, numbers
// and times are compared by value. Empty cells come last, and equal rows keep their order.
void sort_rows(boost::json::array& rows, const std::vector<Column>& columns,
               const std::vector<std::string>& names);

// Returns the JSON value that a name means in a row, or nullptr.
const boost::json::value* value_named(const boost::json::object& row, std::string_view name);

// Returns the share of a network that is no longer free, such as "28.6%". The row holds statistics
// either directly or in its `stats` field. Otherwise the result is empty.
std::string used_share(const boost::json::object& row);

// Prints one line for each field. The fields of a nested object are indented.
std::string render_fields(const boost::json::object& object);

}  // namespace cli
