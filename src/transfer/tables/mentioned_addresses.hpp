// Passes the addresses in any cell or line of text to Findings::note_mention(), whatever the layout
// of the file. This code does no I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "transfer/tables/table_columns.hpp"

namespace transfer {

// An abbreviation such as ".5" continues the previous address in the text. Without one, it belongs
// to `networks`, or else to any subnet of the file.
void note_mentions(std::uint64_t line, std::string_view text,
                   std::span<const ipam::Prefix> networks, Findings& findings,
                   std::string_view vrf = {});

// Does the same for the rows of one table. The row's own address takes precedence over `networks`.
class RowMentions {
 public:
  RowMentions() = default;  // It notes nothing.
  explicit RowMentions(const TableColumns& columns);

  void note(const CsvRecord& row, std::span<const ipam::Prefix> networks, Findings& findings) const;

 private:
  enum class Role : std::uint8_t {
    text,
    place,      // The import reads the row's address here, but a remark may follow it.
    value,      // The same applies to a gateway or a mask.
    unchecked,  // The column has secrets, or addresses that are not in use.
  };

  static Role role_of(const TableColumn& column);
  std::vector<ipam::Prefix> own_network(const CsvRecord& row) const;

  std::vector<Role> roles_;
  std::size_t vrf_column_ = SIZE_MAX;
};

}  // namespace transfer
