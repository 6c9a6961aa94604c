// Warns about addresses that appear in table cells but are not imported as objects. This code does
// no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "transfer/rows/fields.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/cell_values.hpp"

namespace transfer {

// Passes all cells of a row that is not imported to the check for skipped addresses.
void note_skipped_row(const CsvRecord& row, Findings& findings);
// Returns how to import a skipped table, with the column in which this row has an address.
std::string mapping_remedy(const CsvRecord& header, const CsvRecord& row);

// Warns about addresses in columns that are not imported as addresses. Each column gets at most one
// warning. SkippedAddresses would miss these addresses, because it checks only inside the file's
// networks, and a list of hosts usually has no networks.
class StrayAddresses {
 public:
  // These two functions record the networks and hosts that the table imports. check() does not warn
  // about their addresses.
  void add_network(const ipam::Prefix& network);
  void add_host(const ipam::Address& address) { hosts_.insert(address); }

  // Warns if the cell contains an address that is not imported. The cell is one that is ignored or
  // stored only as text, and `object` is the object from the same row.
  void check(const Field& cell, const Object& object, std::uint64_t line, Findings& findings);
  const std::set<std::string>& warned_columns() const { return warned_; }

 private:
  bool is_imported(const ipam::Address& address) const;

  std::set<ipam::Prefix> networks_;
  std::set<int> lengths_;
  std::set<ipam::Address> hosts_;
  std::set<std::string> warned_;  // the labels of the columns that have a warning
};

}  // namespace transfer
