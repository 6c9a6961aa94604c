// Reads a sheet that lists sites instead of addresses, such as "Site,Address,Contact,Phone". Each
// row becomes a site label, and its other cells become the label's metadata. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/secret_spans.hpp"

namespace transfer {

class SiteTable {
 public:
  // Returns a SiteTable if the header has a site column and no columns for networks, hosts or
  // VLANs.
  static std::optional<SiteTable> with_header(const CsvRecord& header, const ReadOptions& options);

  // Returns true if the rows name different sites and contain no IP address.
  bool fits(const std::vector<CsvRecord>& sample) const;
  // Leaves out the secret columns, and notes all columns in `findings`.
  void judge_columns(const CsvRecord& header, const std::vector<UpperRow>& above,
                     const std::vector<CsvRecord>& sample, Findings& findings);
  // Imports one row as a site. If `is_implied` is true, it is not a conflict if the site already
  // exists. This is for a list of sites that accompanies other sheets.
  void take(const CsvRecord& row, bool is_implied, Findings& findings);

 private:
  // Returns true if the cell is the first to show that its column is secret.
  bool reveals_secret(std::size_t column, std::string_view cell, const ReadOptions& options);

  std::vector<ColumnUse> columns_;
  std::vector<Secrecy> secrecy_;  // of each column
  std::uint64_t header_line_ = 0;
  std::size_t name_column_ = 0;
};

}  // namespace transfer
