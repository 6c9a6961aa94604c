// The export for Kea splits a DHCP pool around the addresses that must not be leased. This joins
// those parts again when such a file is imported. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Replaces the rows inside a stored pool with one row for all of it, provided that they lack only
// addresses which the export would leave out.
void join_split_pools(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

}  // namespace api
