// Finds the imported rows that this database has exported. The state machine cannot do that for an
// object that has ended or moved, because no decision reads the history.
#pragma once

#include <cstddef>
#include <map>

#include "api/core/steps/steps.hpp"
#include "ipam/model/command.hpp"

namespace api {

// Sets RowTerms::seen and is_from_here. A row that was copied to another address or VRF is not from
// here, and neither is a row whose write was lost in a restore. For each row from here whose
// allocation has ended, the result has the first allocation of its host.
// REQUIRES: `command` outlives the coroutine.
using HostsOfRows = std::map<std::size_t, ipam::AllocationId>;
Task<HostsOfRows> recognize_own_rows(Steps& steps, ipam::Import& command);

}  // namespace api
