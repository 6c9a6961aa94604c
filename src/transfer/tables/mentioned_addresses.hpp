// Passes the addresses in any cell or line of text to Findings::note_mention(), whatever the layout
// of the file. This code does no I/O.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/tables/table_columns.hpp"

namespace transfer {

// Only complete addresses count, because ".5" in a sentence can mean anything.
void note_mentions(std::uint64_t line, std::string_view text, Findings& findings,
                   std::string_view vrf = {});

// Does the same for the rows of one table.
class RowMentions {
 public:
  RowMentions() = default;  // It notes nothing.
  explicit RowMentions(const TableColumns& columns);

  // `warned` has the labels of the columns that already have a warning about their addresses.
  void note(const CsvRecord& row, Findings& findings,
            const std::set<std::string>& warned = {}) const;
  // Returns whether the addresses in this column are text, and may be in use.
  bool is_text(std::size_t column) const {
    return column < roles_.size() && roles_[column] == Role::text;
  }

 private:
  enum class Role : std::uint8_t {
    text,
    value,      // The import reads an address or a mask here, but a remark may follow it.
    unchecked,  // The column has secrets, or addresses that are not in use.
  };

  static Role role_of(const TableColumn& column);

  std::vector<Role> roles_;
  std::vector<std::string> labels_;
  std::size_t vrf_column_ = SIZE_MAX;
};

}  // namespace transfer
