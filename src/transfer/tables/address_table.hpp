// Reads one table whose header and title are known. The first rows are held back as a sample, which
// is used to decide what each column contains. This code does no I/O.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "transfer/tables/earlier_tables.hpp"
#include "transfer/tables/free_rows.hpp"
#include "transfer/tables/mentioned_addresses.hpp"
#include "transfer/tables/reserved_columns.hpp"
#include "transfer/tables/table_dialects.hpp"
#include "transfer/tables/table_row.hpp"
#include "transfer/tables/table_title.hpp"

namespace transfer {

struct TableSetting {
  // If this is `general`, the dialect is detected from the header.
  TableDialect dialect = TableDialect::general;
  std::string sheet_name = {};
  // True if the table is part of a workbook or a document. Such a file may also contain unrelated
  // tables, and notes next to a table.
  bool is_embedded = false;
  std::vector<TitleLine> title = {};
  // Networks that the caller has already imported. If the table's title names no network, these
  // networks are used instead.
  std::vector<ipam::Prefix> networks = {};
  // The ranges that have been reserved so far. The object must outlive the table.
  KnownRanges* ranges = nullptr;
  // The tables above this one and on earlier sheets. The object must outlive the table.
  EarlierTables* earlier = nullptr;
  std::size_t first_column = 0;  // within the sheet
  std::vector<UpperRow> above = {};
};

class AddressTable {
 public:
  // If the table has no header, `header` has no cells with text.
  AddressTable(CsvRecord header, TableSetting setting);

  void add(CsvRecord row, Findings& findings);
  // Finishes the table. Returns false if it is embedded in a workbook or a document and is not
  // about addresses.
  bool finish(Findings& findings);

 private:
  void start(Findings& findings);
  void report(const TableSample& sample, Findings& findings);
  bool has_titled_network() const;
  bool has_other_subject() const;
  void read_title(Findings& findings);
  void read_held_rows(Findings& findings);
  void read(CsvRecord& row, Findings& findings);
  void cut_passwords_in(CsvRecord& row, Findings& findings) const;
  void find_late_secrets(const CsvRecord& row, Findings& findings);
  bool skips_heading(const CsvRecord& row, Findings& findings);
  bool skips_unused(const CsvRecord& row, Findings& findings) const;
  std::optional<std::vector<Field>> fields_of_row(const CsvRecord& row, Findings& findings) const;
  std::optional<ipam::RowHints> sheet_hints_of(const CsvRecord& row) const;
  void read_fields(const CsvRecord& row, Findings& findings);
  void hold_lease(const CsvRecord& row, Findings& findings);

  CsvRecord header_;
  TableSetting setting_;
  // After start(), it has the rows that wait for later cells to settle an ambiguous value.
  std::vector<CsvRecord> sample_;
  std::size_t waiting_bytes_ = 0;
  bool is_started_ = false;
  bool is_skipped_ = false;
  TableColumns columns_;
  std::map<std::size_t, ColumnUse> unannounced_secrets_;  // by the index of the column
  bool has_addresses_ = false;  // True if the table has a column for networks, addresses or ranges.
  // True if the table has addresses or ranges, and no column for their networks.
  bool has_hosts_ = false;
  bool has_plain_hosts_ = false;  // True if an address in the sample has no prefix length.
  bool may_list_vrfs_ = false;    // If true, a row that has only a name is imported as a VRF.
  bool is_spreadsheet_ = false;
  std::vector<std::size_t> further_columns_;  // These become metadata, which nobody has chosen.
  DialectRows dialect_rows_;
  FreeRows free_rows_;
  RowMentions mentions_;
  ReservedColumns reserved_;
  RowInterpreter interpreter_;
  // The latest row for each address in a Kea lease file. Kea appends a row for each change of a
  // lease, so only the last row counts.
  std::map<std::string, CsvRecord> leases_;
  std::size_t lease_bytes_ = 0;
};

}  // namespace transfer
