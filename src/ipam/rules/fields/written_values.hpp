// Applies the custom fields to what a client writes. The rules surround the client's own commands,
// so the commands that ipam decides as a side effect are never checked. This code does no I/O.
//
// Values are normalized before the decision, and the resulting object is checked after it. The
// check therefore follows the permissions, and sees what the object has inherited.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Decides a client's command, or an operation of its transaction.
Outcome decide_with_fields(Decision& decision, const CommandBody& body);

// Returns a copy of an imported row with the values that its new subnet inherits, if there are any.
std::optional<CommandBody> with_values_of_parent(Decision& decision, const CommandBody& row,
                                                 const RowTerms& terms);

// Returns a copy of an imported row with normalized values, or nullopt if it needs none. `held` is
// the row's object before the import, if it exists.
std::optional<CommandBody> normalized_row(const Catalog& catalog, const CommandBody& row,
                                          const std::optional<PlanObject>& held);
// Returns a copy of a normalized row that is to update `held`, or nullopt if it needs none. The
// copy has the stored value in place of an invalid or disputed one, for which `warnings` gets an
// entry. It also normalizes the cells that repeat the stored value.
std::optional<CommandBody> settled_row(const Decision& decision, const CommandBody& body,
                                       const RowTerms& terms, const std::optional<PlanObject>& held,
                                       std::size_t row, std::vector<RowWarning>& warnings);
// Warns of the invalid or missing values that the row has caused in `written`.
void warn_of_row_values(const Decision& decision, const std::optional<PlanObject>& held,
                        const PlanObject& written, std::size_t row, bool is_strict,
                        ImportReport& report);

}  // namespace ipam
