// Compares an imported row with a version of its object, cell by cell. A cell is a field or one
// entry of the metadata, and it is empty if it has its default value. Cells are written to the log
// (RowTerms::seen), so their spelling must not change. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/command.hpp"

namespace ipam {

class Catalog;

// The cell of a metadata entry that exists but has no value.
inline constexpr std::string_view empty_entry_cell = "(empty)";

Cells cells_of(const PlanObject& object);
Cells cells_of_row(const CommandBody& row);
std::string cell_in(const Cells& cells, const std::string& name);

struct CellDifference {
  std::string name;
  std::string held;
  std::string wanted;
};
// Returns the cells that the row would change if it updated `held`.
std::vector<CellDifference> differing_cells(const PlanObject& held, const CommandBody& row,
                                            const RowTerms& terms);

// Returns true if the two values are equal, or mean the same to the cell's custom field.
bool is_respelled(const Catalog& catalog, ObjectKind kind, const CellDifference& cell);
// Returns true if the two values are the same name or the same MAC address.
bool is_same_holder(const CellDifference& cell);
// Returns true if one hostname is the first label of the other. A DHCP server usually has a host's
// short name, and the DNS zone its full name.
bool differs_only_by_domain(const CellDifference& cell);
// Returns true if the cell overwrites a hostname, a MAC address or an owner.
bool replaces_holder(const CellDifference& cell);

// These three return parts of warnings.
std::string subject_of_row(const CommandBody& row);
std::string shown_cell(const std::string& value);
std::string kept_cell_text(const CommandBody& row, const CellDifference& cell);

}  // namespace ipam
