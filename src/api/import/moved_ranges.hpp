// Protects the ranges that a reader has moved to other VRFs, which would otherwise look free in the
// VRF that the user chose. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Adds reservations to the networks around those ranges, and warns about what remains free. `vrf`
// is the ID or name from the request, and is empty for the default VRF.
void reserve_moved_ranges(ImportPlan& plan, const std::string& vrf, const ipam::StateMachine& state,
                          const Caller& caller);

}  // namespace api
