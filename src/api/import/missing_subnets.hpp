// Finds the rows of an import whose network is in neither the file nor the address plan. This code
// does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// The beginning of the warning to which ImportPlan::container_remedy belongs.
inline constexpr std::string_view hosts_in_container_mark =
    "new hosts go directly into the container";

struct SubnetOptions {
  SubnetLengths lengths;
  ipam::OnConflict on_conflict = ipam::OnConflict::fail;
};

// Adds a row for each missing subnet whose family has a length, and advice about the others. If a
// row names its network, that network is added instead. Also applies the gateways that hosts name,
// and removes the reservations with RowHints::optional_address that are not needed.
// REQUIRES: the rows are arranged.
void add_missing_subnets(ImportPlan& plan, const SubnetOptions& options,
                         const ipam::StateMachine& state, const Caller& caller);

}  // namespace api
