// Remembers the secret columns of a file's tables, because a later table may continue one of them
// without its headings. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "transfer/tables/table_columns.hpp"

namespace transfer {

class EarlierTables {
 public:
  // `first_column` is the position of the table in its sheet.
  void add(const std::string& sheet, const CsvRecord& header, std::size_t first_column,
           const TableColumns& columns);

  // Returns the secrets of the table that this one continues, by the index of the column. A table
  // continues another if it repeats the names of its columns, or if it has no headings and has its
  // addresses in the same column.
  std::vector<InheritedSecret> secrets_for(const CsvRecord& header,
                                           const std::vector<CsvRecord>& rows,
                                           const ReadOptions& options) const;

 private:
  struct Table {
    std::string sheet;
    std::uint64_t line = 0;
    std::size_t first_column = 0;
    std::vector<std::string> names = {};  // They are folded, and end with the last named column.
    std::vector<InheritedSecret> secrets = {};  // It has an element for each column.
    std::size_t key = SIZE_MAX;                 // the first column of addresses
    bool lists_hosts = false;
  };

  // Returns how far to the right of the table the rows stand, if they can continue it.
  static std::optional<std::ptrdiff_t> shift_of(const Table& table,
                                                const std::vector<CsvRecord>& rows);
  // Includes the tables that stand beside `table`.
  std::vector<InheritedSecret> secrets_of_band(const Table& table, std::ptrdiff_t shift) const;

  std::deque<Table> tables_;  // The latest comes first.
};

}  // namespace transfer
