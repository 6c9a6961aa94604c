// Merges the rows of a file that describe the same object, and detects rows that contradict each
// other. Only the rows added since the last take() are compared, so the caller can limit the
// memory. This code does no I/O.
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

// In a conflict message, these words are followed by the position of the earlier row.
inline constexpr std::string_view earlier_row_mark = " is also in row ";

class RepeatedRows {
 public:
  // If `refuses_conflicts` is false, a row that contradicts an earlier row causes a warning instead
  // of an error. Contradicting rows and exact duplicates are then kept, so that the import handles
  // and counts them according to its conflict mode.
  explicit RepeatedRows(bool refuses_conflicts) : refuses_conflicts_(refuses_conflicts) {}

  struct Conflict {
    Row row;
    std::string text;  // The error message, which names the earlier row.
  };
  // Adds a row, or returns it if it is refused. If `is_from_table` is true, different values of a
  // column may be joined, because a table can repeat an object to list several values.
  std::optional<Conflict> add(Row&& row, bool is_from_table, Findings& findings);
  void reserve(std::size_t count) { rows_.reserve(count); }

  std::size_t count() const { return rows_.size(); }
  // Returns the total size of the comments and the metadata in the stored rows.
  std::size_t text_bytes() const { return text_bytes_; }
  // Returns the rows in the order of the file, and forgets them.
  std::vector<Row> take();
  // Like take(), but keeps the addresses with a shared role, because their other rows may follow.
  // To limit the memory, it keeps nothing if they are more than half of the rows.
  std::vector<Row> take_batch();
  // Names each NetBox ID that a combined row has lost. Call it after the last add(), so that these
  // warnings do not use up the limit of the others.
  void warn_of_lost_ids(Findings& findings);

 private:
  // Identifies an object by its type, whether it is implied, its VRF, group or name, and its
  // addresses.
  using Key = std::tuple<std::size_t, bool, std::string, ipam::Address, ipam::Address, std::size_t>;
  struct KeyOf;

  void hold(Row&& row);

  const bool refuses_conflicts_;
  std::vector<Row> rows_;
  std::vector<ReadError> lost_ids_;
  std::map<Key, std::size_t> first_rows_;  // The index in rows_ of the first row for each object.
  std::size_t text_bytes_ = 0;
};

}  // namespace transfer
