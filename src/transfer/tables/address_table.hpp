// Reads one table whose header and title are known. The first rows are held back as a sample, from
// which the columns are judged. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "transfer/tables/free_rows.hpp"
#include "transfer/tables/table_dialects.hpp"
#include "transfer/tables/table_row.hpp"
#include "transfer/tables/table_title.hpp"

namespace transfer {

struct TableSetting {
  TableDialect dialect = TableDialect::general;  // The header decides if this is `general`.
  std::string sheet_name = {};
  // The table is part of a workbook or a document, which may also have tables on other subjects
  // and notes next to a table.
  bool is_embedded = false;
  std::vector<TitleLine> title = {};
  std::vector<ipam::Prefix> networks = {};  // They are already added, and apply without a title.
  KnownRanges* ranges = nullptr;  // It outlives the table.
};

class AddressTable {
 public:
  // The cells of the header are empty if the table has none.
  AddressTable(CsvRecord header, TableSetting setting);

  void add(CsvRecord row, Findings& findings);
  // Returns false if the table is embedded and has another subject.
  bool finish(Findings& findings);

 private:
  void start(Findings& findings);
  bool has_titled_network() const;
  bool has_other_subject() const;
  void read_title(Findings& findings);
  void read(const CsvRecord& row, Findings& findings);
  bool skips_heading(const CsvRecord& row, Findings& findings);
  bool skips_unused(const CsvRecord& row, Findings& findings) const;
  std::optional<std::vector<Field>> fields_of_row(const CsvRecord& row, Findings& findings) const;
  void read_fields(const CsvRecord& row, Findings& findings);
  void hold_lease(const CsvRecord& row, Findings& findings);

  CsvRecord header_;
  TableSetting setting_;
  std::vector<CsvRecord> sample_;
  bool is_started_ = false;
  bool is_skipped_ = false;
  TableColumns columns_;
  bool has_addresses_ = false;  // It has a column for networks, addresses or ranges.
  bool has_hosts_ = false;      // It has addresses or ranges, and no column for their networks.
  bool has_plain_hosts_ = false;  // A sampled address has no prefix length.
  bool may_list_vrfs_ = false;    // A row with only a name is a VRF.
  DialectRows dialect_rows_;
  FreeRows free_rows_;
  RowInterpreter interpreter_;
  // Kea appends a row for each change of a lease, so only the last row of an address counts.
  std::map<std::string, CsvRecord> leases_;
  std::size_t lease_bytes_ = 0;
};

}  // namespace transfer
