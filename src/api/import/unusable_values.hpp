// Keeps an import from replacing a value that ipam uses, such as a MAC address, with a mistyped
// one. This code does no I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Removes such values from the rows of an update, each with a warning.
void withhold_unusable_values(ImportPlan& plan, const ipam::StateMachine& state,
                              const Caller& caller);

}  // namespace api
