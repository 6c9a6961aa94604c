// Warns about what a file says of an existing network that it only implies, as a title or a mask
// does. An import never changes such a network, and these warnings do not stop a strict one. This
// code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// `row` gives the position of the warnings.
void warn_of_unapplied_values(ImportPlan& plan, const transfer::Row& row,
                              const transfer::NetworkRow& wanted, const ipam::Network& existing);
void warn_of_unapplied_length(ImportPlan& plan, const transfer::Row& row,
                              const ipam::Prefix& wanted, const ipam::Network& existing);

}  // namespace api
