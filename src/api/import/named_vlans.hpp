// Resolves a VLAN's name in the column `vlan`, which otherwise holds a VID. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Links each network and host to the VLAN with that name, in the file or in ipam. The row's VLAN
// group or site chooses among several. A name that is unknown or ambiguous stays as it is.
void link_named_vlans(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
                      bool updates);

}  // namespace api
