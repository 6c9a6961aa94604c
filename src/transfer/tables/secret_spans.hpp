// Finds the columns that a secret heading spans, in the header or in the rows above it. This code
// does no I/O.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "transfer/rows/secret_headings.hpp"
#include "transfer/syntax/csv_records.hpp"

namespace transfer {

// A row above the names of the columns.
struct UpperRow {
  CsvRecord record;
  bool may_be_title = true;  // False for the upper row of a header with two rows.
};

struct JudgedHeader {
  const CsvRecord& record;
  const std::vector<std::string_view>& fields;  // what the name of each column stands for, or ""
  std::size_t key;                              // the column that identifies a row, or SIZE_MAX
};

// Returns an element for each column. A merged cell spans exactly its columns. Any other cell may
// span the empty cells on its right, because that is how CSV and pasted text show a merged cell.
std::vector<Secrecy> secrecy_of_columns(const JudgedHeader& header,
                                        const std::vector<UpperRow>& above);

}  // namespace transfer
