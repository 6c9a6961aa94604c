// Gives the complete mappings for a warning about one column. Mapping a column to an address field
// turns off the guesses for its table, so a remedy repeats those. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "transfer/rows/findings.hpp"

namespace transfer {

struct ColumnRemedy {
  // The purpose of the values, such as "To leave it out". Without values, it is a full sentence.
  std::string detail;
  std::vector<std::string> values = {};  // Each one has the form HEADER=FIELD.
};

class ColumnRemedies {
 public:
  // A mapping applies to every table, so `columns` are those of the entire file.
  explicit ColumnRemedies(std::vector<ColumnUse> columns);

  std::optional<ColumnRemedy> remedy_for(const ReadError& warning) const;

 private:
  std::vector<ColumnUse> columns_;
  std::vector<ColumnUse> tentative_;
  // The headings of tentative columns that also head a column with another field.
  std::vector<std::string> ambiguous_;
};

}  // namespace transfer
