// Decides whether the Location of a host or a range is also its site. A reader sets the site and
// marks it as derived, because it does not know the stored networks. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Removes a derived site if the row's network will have a site of its own. The key `location` keeps
// the value. REQUIRES: `plan` has the rows of all networks that the import creates.
void drop_derived_sites(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
                        ipam::OnConflict on_conflict);

}  // namespace api
