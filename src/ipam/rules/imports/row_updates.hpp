// Finds the object that an imported row describes, and turns the row into an edit of that object.
// This code does no I/O.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the object that has the row's first address, VID or name.
std::optional<PlanObject> object_at(const AddressPlan& plan, const CommandBody& row);
// Does the same, but also finds a reservation to which the row gives other bounds.
std::optional<PlanObject> object_of_row(const Decision& decision, const CommandBody& row,
                                        const RowTerms& terms);

// Returns whether the object that was in a row's way covers all of the row's addresses.
bool is_all_there(const AddressPlan& plan, const CommandBody& row);

// Returns the edit that gives the row's values to its object, except for the `newer` cells.
std::optional<CommandBody> update_of(const Decision& decision, const CommandBody& row,
                                     const RowTerms& terms, const Cells& newer = {});

}  // namespace ipam
