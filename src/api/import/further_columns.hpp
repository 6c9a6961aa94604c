// Finds the columns of a spreadsheet whose addresses the next hosts would get, such as "iLO". Only
// the user knows what they are, so the import stops until they are mapped. This code does no I/O.
#pragma once

#include <vector>

#include "api/import/import_plan.hpp"

namespace api {

// Returns one error for each such column. REQUIRES: `plan` has all rows of the command.
std::vector<transfer::ReadError> find_unmapped_columns(ImportPlan& plan,
                                                       const ipam::StateMachine& state,
                                                       const Caller& caller);

}  // namespace api
