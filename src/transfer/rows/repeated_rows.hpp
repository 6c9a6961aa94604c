// Combines the rows of a file that describe the same object, and finds those that contradict each
// other. It compares only the rows that it holds, so its caller bounds the memory. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

// In the text of a conflict, the position of the earlier row follows these words.
inline constexpr std::string_view earlier_row_mark = " is also in row ";

class RepeatedRows {
 public:
  // If `refuses_conflicts` is false, a contradicting row only gets a warning. It is then kept, as
  // is an exact copy, so that the conflict mode of the import decides about it and counts it.
  explicit RepeatedRows(bool refuses_conflicts) : refuses_conflicts_(refuses_conflicts) {}

  // Returns an error text that names the earlier row if this row is refused. A table can repeat an
  // object to list several values of one column, so `is_from_table` allows joining such values.
  std::optional<std::string> add(const Row& row, bool is_from_table, Findings& findings);

  std::size_t count() const { return rows_.size(); }
  // The size of the comments and the metadata.
  std::size_t text_bytes() const { return text_bytes_; }
  // Returns the rows in the order of the file, and forgets them.
  std::vector<Row> take();

 private:
  // The type of an object, whether it is implied, its VRF, group or name, and its place.
  using Key = std::tuple<std::size_t, bool, std::string, ipam::Address, ipam::Address, std::size_t>;
  struct KeyOf;

  void hold(const Row& row);

  const bool refuses_conflicts_;
  std::vector<Row> rows_;
  std::map<Key, std::size_t> first_rows_;  // indexes of rows_
  std::size_t text_bytes_ = 0;
};

}  // namespace transfer
