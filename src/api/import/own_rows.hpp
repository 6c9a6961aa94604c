// Finds the imported rows that this database has exported. The state machine cannot do that for an
// object that has ended or moved, because no decision reads the history.
#pragma once

#include "api/core/steps/steps.hpp"
#include "ipam/model/command.hpp"

namespace api {

// Sets RowTerms::seen and is_from_here. A row that was copied to another address or VRF is not from
// here, and neither is a row whose write was lost in a restore.
// REQUIRES: `command` outlives the coroutine.
Task<> recognize_own_rows(Steps& steps, ipam::Import& command);

}  // namespace api
