// Finds the rows that give an existing hostname a second address in its network, as a corrected
// address in a repeated import does. This is advice and no part of a decision. It does no I/O.
#pragma once

#include <map>
#include <string>

#include "api/import/import_plan.hpp"

namespace api {

// Returns a warning for each such row, by its index in `plan.rows`.
std::map<std::size_t, std::string> find_doubled_hosts(const ImportPlan& plan,
                                                      ipam::OnConflict on_conflict,
                                                      const ipam::StateMachine& state,
                                                      const Caller& caller);

}  // namespace api
