// Reads a sheet that lists sites instead of addresses, such as "Site,Address,Contact,Phone". Each
// row becomes a site label, and its other cells become the label's metadata. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/csv_records.hpp"

namespace transfer {

class SiteTable {
 public:
  // Returns a SiteTable if the header has a site column and no columns for networks, hosts or
  // VLANs.
  static std::optional<SiteTable> with_header(const CsvRecord& header, const ReadOptions& options);

  // Returns true if the rows name different sites and contain no IP address.
  bool fits(const std::vector<CsvRecord>& sample) const;
  void report_columns(std::uint64_t line, Findings& findings) const;
  // Imports one row as a site. If `is_implied` is true, it is not a conflict if the site already
  // exists. This is for a list of sites that accompanies other sheets.
  void take(const CsvRecord& row, bool is_implied, Findings& findings) const;

 private:
  std::vector<ColumnUse> columns_;
  std::size_t name_column_ = 0;
};

}  // namespace transfer
