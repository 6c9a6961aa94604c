// Compares what an imported row asked, what was there and what has resulted. A warning stops a
// strict import if an edit is lost, a protection ends that the row only omits, or a holder is
// replaced that the row does not identify. It applies from command version 7 on, and does no I/O.
#pragma once

#include <vector>

#include "ipam/rules/imports/cells.hpp"

namespace ipam {

// Something that an object would lose to a row without a usable revision.
struct RowLoss {
  CellDifference cell;
  RowConcern concern = RowConcern::replaces;
  bool spares_own_imports = true;  // It is harmless if the actor's import wrote the cell.
};
std::vector<RowLoss> losses_to_row(const Catalog& catalog, const PlanObject& held,
                                   const CommandBody& row, const RowTerms& terms);

struct RowReview {
  const Catalog& catalog;
  bool names_every_loss;  // Rules::imports_name_every_loss
  const CommandBody& row;
  const RowTerms& terms;
  const PlanObject& before;
  bool is_identified;  // The row's revision belongs to `before`.
  std::uint32_t number;
  // The row's warnings are those from `first_warning` on. They may already explain a lost edit.
  std::vector<RowWarning>& warnings;
  std::size_t first_warning;

  void updated(const PlanObject& after) const;
  // The mode `skip` asks to leave differences, so this names only those of another holder.
  void skipped() const;
};

}  // namespace ipam
