// The steps of an import that concern only rows from NetBox. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Removes the NetBox IDs, with a warning, if the caller cannot choose ids.
void withhold_netbox_ids(ImportPlan& plan, const Caller& caller);

// NetBox and phpIPAM give their NAT rules only to new hosts, so that a repeated import overrules no
// later edit. The row of an existing host therefore gets that host's values.
void withhold_nat_rules(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

// Warns about each aggregate that contains a network of another VRF, if the import has one of the
// two. NetBox counts that space as used, but here an aggregate belongs to the default VRF.
void warn_of_shared_aggregates(ImportPlan& plan, const ipam::StateMachine& state,
                               const Caller& caller);

}  // namespace api
