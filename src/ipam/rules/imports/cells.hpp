// Compares an imported row with a version of its object, cell by cell. A cell is a field or one
// entry of the metadata, and it is empty if it has its default value. Cells are written to the log
// (RowTerms::seen), so their spelling must not change. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/model/command.hpp"

namespace ipam {

Cells cells_of(const PlanObject& object);
std::string cell_in(const Cells& cells, const std::string& name);

struct CellDifference {
  std::string name;
  std::string held;
  std::string wanted;
};
// Returns the cells that the row would change if it updated `held`.
std::vector<CellDifference> differing_cells(const PlanObject& held, const CommandBody& row,
                                            const RowTerms& terms);

}  // namespace ipam
