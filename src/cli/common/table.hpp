// Sorts the rows of a list and selects its columns by name. A name can be a column title, a JSON
// field or a metadata key. This code does no I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/output.hpp"

namespace cli {

// Returns the column for a name in --sort or --columns. `columns` are the columns that the command
// defines. A name of the form metadata.KEY always means a metadata key.
Column column_named(const std::vector<Column>& columns, const std::string& name);
// Returns the column for the metadata key that has this title.
Column metadata_column(const std::string& title);

// The choices of custom fields in their defined order, by the names of their columns in lower case.
using ChoiceOrders = std::map<std::string, std::vector<std::string>>;

// The row order that --sort requests. Rows are compared by each named column in turn. A name that
// starts with "-" sorts in descending order. Addresses, numbers and times are compared by value.
// Empty cells come last.
class RowOrder {
 public:
  RowOrder(const std::vector<Column>& columns, const std::vector<std::string>& names,
           const ChoiceOrders& choices = {});
  bool is_empty() const { return terms_.empty(); }
  // Returns the row's sort key. Comparing these keys byte by byte gives the requested order.
  std::string key_of(const boost::json::object& row) const;

 private:
  struct Term {
    Column column;
    bool is_descending = false;
    std::vector<std::string> choices = {};
  };
  std::vector<Term> terms_;
};

// Returns the row's JSON field or metadata value with this name, or nullptr.
const boost::json::value* value_named(const boost::json::object& row, std::string_view name);

// Returns the percentage of a network that is no longer free, such as "28.6%". The statistics are
// read from the row itself or from its `stats` field. The result is empty if the row has no
// statistics.
std::string used_share(const boost::json::object& row);

}  // namespace cli
