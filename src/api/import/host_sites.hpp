// Decides whether the site, tenant and VLAN in the row of a host or a range are its own, or those
// of its network. A reader only marks such rows, because it does not know the stored networks. This
// code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Gives each subnet that has no row in the file the site and the VLAN that all its hosts have. It
// also gets their tenant, unless its size is only a guess. If the subnet exists with other such
// values, this only warns.
// REQUIRES: `plan` has the rows of all networks that the import creates.
void describe_new_subnets(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller);

// Removes a spreadsheet's values that the row's network will have too. A site that is derived from
// the Location is removed if the network will have any site. REQUIRES: as above.
void drop_values_of_networks(ImportPlan& plan, const ipam::StateMachine& state,
                             const Caller& caller, ipam::OnConflict on_conflict);

}  // namespace api
