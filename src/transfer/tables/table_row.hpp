// Converts the fields of one table row into objects. This handles notations that object_of() does
// not accept: remarks after addresses, last octets without the rest of the address, both address
// families in one row, and DHCP ranges. This code does no I/O.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/rows/known_ranges.hpp"
#include "transfer/tables/field_cells.hpp"
#include "transfer/tables/stray_addresses.hpp"

namespace transfer {

// Returns the first field of this name that has a value, or nullptr.
Field* filled_field(std::vector<Field>& fields, std::string_view name);
// Returns whether the user has mapped the cell's column to the field `name`.
bool is_mapped_to(std::string_view name, const Field& cell, const Findings& findings);
// Returns the network that the fields `cidr` and `mask` name.
std::optional<ipam::Prefix> network_of_row(std::vector<Field>& fields);

// Adds the rows of one table to the findings.
class RowInterpreter {
 public:
  // `ranges` is used to skip repeated ranges. If it is null, a range is added as often as it
  // occurs.
  explicit RowInterpreter(KnownRanges* ranges = nullptr) : ranges_(ranges) {}

  // Sets the networks that the table's title names. They are used to complete addresses such as
  // ".5".
  void set_networks(std::vector<ipam::Prefix> networks);
  const std::vector<ipam::Prefix>& networks() const { return networks_; }
  // Records hosts that the table lists, so that other columns may mention them without a warning.
  void expect_hosts(const std::vector<ipam::Address>& hosts);
  void set_columns_without_mac(std::set<std::string> labels) {
    columns_without_mac_ = std::move(labels);
  }
  const StrayAddresses& strays() const { return strays_; }
  FieldCells& field_cells() { return field_cells_; }
  const FieldCells& field_cells() const { return field_cells_; }

  // Only the row of a spreadsheet has `sheet_hints`, which its objects get.
  void add(std::vector<Field> fields, std::optional<ipam::RowHints> sheet_hints, std::uint64_t line,
           Findings& findings);
  // Adds the row with add_object(), and warns about addresses in cells that are ignored or stored
  // as metadata.
  void add_plain(std::vector<Field> fields, std::uint64_t line, Findings& findings);

 private:
  void add_part(std::vector<Field> fields, std::uint64_t line, Findings& findings);
  bool complete_addresses(std::vector<Field>& fields, std::uint64_t line, Findings& findings) const;
  std::vector<ReservationRow> take_pools(std::vector<Field>& fields, std::uint64_t line,
                                         Findings& findings);

  std::optional<ipam::RowHints> sheet_hints_;  // of the current row
  std::vector<ipam::Prefix> networks_;
  std::set<std::string> columns_without_mac_;
  StrayAddresses strays_;
  FieldCells field_cells_;
  KnownRanges* ranges_;
};

}  // namespace transfer
