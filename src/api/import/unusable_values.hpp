// Finds the mistyped values of metadata that ipam uses, such as a MAC address. This code does no
// I/O.
#pragma once

#include "api/import/import_plan.hpp"

namespace api {

// Removes such a value from the row of an update if it would replace a valid one, with a warning.
// In a strict import, each other such value that a person has added gets a warning too.
void withhold_unusable_values(ImportPlan& plan, const ipam::StateMachine& state,
                              const Caller& caller, bool updates, bool is_strict);

}  // namespace api
